package io.moldau.compat.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Produces {@link #VALUES} to a topic, consumes them in the group of the same name, and commits. */
interface RoundTrip {
    List<String> VALUES = List.of("one", "two", "three");

    /** Returns the values that the consumer has read. */
    List<String> run(String topic, Map<String, String> settings) throws Exception;

    /**
     * Runs once for each file of settings in a directory, on the topic of the file's name. Prints the topic with the
     * values or the error, as the programs {@code clients/*round_trip.*} do.
     */
    default void runAll(String directory) throws IOException {
        try (Stream<Path> files = Files.list(Path.of(directory))) {
            for (Path file : files.sorted().toList()) {
                String topic = file.getFileName().toString();
                Map<String, String> settings = Files.readAllLines(file).stream()
                        .map(line -> line.split("=", 2))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
                try {
                    System.out.println(topic + " read " + String.join(" ", run(topic, settings)));
                } catch (Exception e) {
                    System.out.println(topic + " failed: " + e);
                    e.printStackTrace(System.out);
                }
            }
        }
    }
}
