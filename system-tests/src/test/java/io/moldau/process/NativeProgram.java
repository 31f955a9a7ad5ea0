package io.moldau.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A running program that is not Java. Closing it kills it. */
public final class NativeProgram implements Program {

    private final String name;
    private final Path output;
    private final Process process;

    private NativeProgram(String name, Path output, Process process) {
        this.name = name;
        this.output = output;
        this.process = process;
        // A build that is cancelled leaves no process behind.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    }

    /** Starts a command, and returns at once. */
    public static NativeProgram start(String name, Path output, List<String> command) {
        return start(name, output, Map.of(), command);
    }

    /** The same, with more variables in its environment. */
    static NativeProgram start(String name, Path output, Map<String, String> environment, List<String> command) {
        try {
            Files.createDirectories(
                    Objects.requireNonNull(output.toAbsolutePath().getParent()));
            return new NativeProgram(
                    name, output, NativeCommand.start(environment, output, command.toArray(String[]::new)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Path outputFile() {
        return output;
    }

    @Override
    public boolean isAlive() {
        return process.isAlive();
    }

    @Override
    public void terminate(Duration limit) {
        process.destroy();
        awaitExit(limit);
    }

    @Override
    public void close() {
        process.destroyForcibly();
        awaitExit(Limits.HANG);
    }

    private void awaitExit(Duration limit) {
        try {
            if (!process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new AssertionError(name + " still ran after " + limit + "\n" + tail());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
