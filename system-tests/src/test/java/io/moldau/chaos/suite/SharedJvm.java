package io.moldau.chaos.suite;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that runs one test class after another, so that the simulations share the minutes in which it compiles the
 * broker. One thread at a time.
 */
final class SharedJvm {

    private static final String SEPARATOR = "\t";
    private static final String ENDED = "The class has ended: ";

    private final Process process;

    /** {@code process} runs {@link #main}, and merges its errors into its output. */
    SharedJvm(Process process) {
        this.process = process;
    }

    /**
     * Returns how the class has ended, or nothing if the JVM was killed at {@code limit}.
     *
     * @param properties as {@code -Dkey=value}, for this class alone
     */
    Optional<Outcome> run(String className, List<String> properties, Path report, Path log, Duration limit)
            throws IOException {
        // The handle leaves the output open until it is read.
        var kill = CompletableFuture.runAsync(
                process.toHandle()::destroyForcibly,
                CompletableFuture.delayedExecutor(limit.toMillis(), TimeUnit.MILLISECONDS));
        long startNs = System.nanoTime();
        new PrintStream(process.getOutputStream(), true, UTF_8)
                .println(String.join(SEPARATOR, className, report.toString(), String.join(SEPARATOR, properties))
                        .strip());
        BufferedReader output = process.inputReader(UTF_8);
        try (PrintStream copy = new PrintStream(log.toFile(), UTF_8)) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                if (line.startsWith(ENDED)) {
                    return Optional.of(Outcome.valueOf(line.substring(ENDED.length())));
                }
                copy.println(line);
            }
        } finally {
            kill.cancel(false);
        }
        return System.nanoTime() - startNs < limit.toNanos() ? Optional.of(Outcome.FAILED) : Optional.empty();
    }

    void kill() {
        process.destroyForcibly();
    }

    /** Runs the class of each line of the input. */
    public static void main(String[] args) throws IOException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            try {
                failure.printStackTrace(System.out);
            } finally {
                System.exit(1); // a test's threads would keep the JVM alive
            }
        });
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> words = List.of(line.split(SEPARATOR, -1));
            Properties before = (Properties) System.getProperties().clone();
            for (String option : words.subList(2, words.size())) {
                if (!option.startsWith("-D")) {
                    throw new IllegalArgumentException("a class in a shared JVM takes only properties, not " + option);
                }
                String[] property = option.substring(2).split("=", 2);
                System.setProperty(property[0], property.length > 1 ? property[1] : "");
            }
            Outcome outcome = ClassRun.run(words.get(0), words.get(1));
            System.setProperties(before);
            System.out.println(System.lineSeparator() + ENDED + outcome);
        }
        System.exit(0);
    }
}
