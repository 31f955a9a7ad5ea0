package com.example.plugins;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.stream.Collectors;

/** Writes the calls of a plug-in to a file in the directory of its broker, where a test reads them. Any thread. */
public final class Recorder {

    private final String name;

    /** A recorder for the file {@code NAME.calls}. */
    public Recorder(String name) {
        this.name = name;
    }

    /** Appends one line: the parts, with a blank between them. */
    public void record(Object... parts) {
        String line = Arrays.stream(parts).map(String::valueOf).collect(Collectors.joining(" "));
        try {
            // One write to a file that is open for appending does not mix with another.
            Files.writeString(
                    Path.of(System.getenv("LOG_DIR"), name + ".calls"),
                    line.replace('\n', ' ') + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
