package io.moldau.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A program that a test starts: in a JVM of its own, or in the JVM of the test. Closing it ends it. */
public interface Program extends AutoCloseable {

    /** For messages. */
    String name();

    /** The file that its output, standard and error together, is appended to. */
    Path outputFile();

    boolean isAlive();

    /** Asks the program to end, as SIGTERM does, and waits until it has. */
    void terminate(Duration limit);

    @Override
    void close();

    /** The output so far, of this program and of earlier ones with the same file. */
    default String output() {
        try {
            // Unlike Files.readString this accepts a letter that the program has half written.
            return new String(Files.readAllBytes(outputFile()), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The last lines of the output, to be quoted in a failure. */
    default String tail() {
        List<String> lines = output().lines().toList();
        return name() + " (" + outputFile() + ") ended with:\n"
                + String.join("\n", lines.subList(Math.max(0, lines.size() - 40), lines.size()));
    }
}
