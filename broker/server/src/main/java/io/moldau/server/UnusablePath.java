package io.moldau.server;

import io.moldau.broker.startup.StartupException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.Objects;

/** Explains why a broker cannot start with a file or directory. */
public final class UnusablePath {

    private UnusablePath() {}

    /** The failure of the start; {@code setting} says where the path comes from. */
    public static StartupException of(String setting, FileSystemException problem) {
        String reason = problem instanceof AccessDeniedException
                ? "permission denied"
                : Objects.requireNonNullElse(problem.getReason(), "it cannot be created");
        return new StartupException(setting + ", but " + problem.getFile() + " cannot be used: " + reason, problem);
    }
}
