package io.moldau.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs programs that are not Java. */
public final class NativeCommand {
    private NativeCommand() {}

    /**
     * Runs a command to its end.
     *
     * @param environment in addition to that of this process
     * @return its output, standard and error together
     * @throws IllegalStateException if it is not installed, fails or hangs
     */
    public static String output(Map<String, String> environment, String... command) {
        try {
            Path file = Files.createTempFile("command", ".out");
            try {
                Process process = start(environment, file, command);
                boolean hasEnded = process.waitFor(Limits.HANG_MS, TimeUnit.MILLISECONDS);
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
                String output = Files.readString(file);
                if (!hasEnded || process.exitValue() != 0) {
                    throw new IllegalStateException(String.join(" ", command) + ": " + output);
                }
                return output;
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Whether a command is installed and ends with status 0. */
    public static boolean succeeds(String... command) {
        try {
            output(Map.of(), command);
            return true;
        } catch (IllegalStateException e) {
            return false;
        }
    }

    /** Starts a command that appends its output to a file. The caller ends the process. */
    public static Process start(Map<String, String> environment, Path output, String... command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().putAll(environment);
        return builder.start();
    }
}
