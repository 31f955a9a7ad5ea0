package io.moldau.compat.old;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What the clients report with Apache Kafka 3.9.2, in lines of {@code STEP = RESULTS}. It is stored, so that a build
 * needs no second broker. {@link OldClientsOnKafkaIT} checks it, and writes it with {@code -Dmoldau.write.transcripts}.
 */
final class Transcripts {
    private static final Path DIRECTORY = ClassPaths.oracleSource("old-clients/transcripts");

    /** The steps in which Moldau has to do better than Kafka, each after the names of its transcripts. */
    private static final Path BETTER = DIRECTORY.resolveSibling("better.txt");

    /** Of the clients that share a transcript the first writes it, and the others are compared with it. */
    private static final Set<String> WRITTEN = new HashSet<>();

    private Transcripts() {}

    static synchronized void check(BrokerKind broker, String name, List<String> seen) throws IOException {
        Path stored = DIRECTORY.resolve(name + ".txt");
        if (broker == BrokerKind.KAFKA && System.getProperty("moldau.write.transcripts") != null && WRITTEN.add(name)) {
            Files.write(stored, seen);
        }
        List<String> expected = new ArrayList<>(Files.readAllLines(stored));
        if (broker == BrokerKind.MOLDAU) {
            for (String line : Files.readAllLines(BETTER)) {
                String[] namesAndStep = line.split(": ", 2);
                if (!line.startsWith("#") && List.of(namesAndStep[0].split(" ")).contains(name)) {
                    String step = namesAndStep[1].substring(0, namesAndStep[1].indexOf('='));
                    expected.removeIf(kafkas -> kafkas.startsWith(step));
                    expected.add(namesAndStep[1]);
                }
            }
        }
        List<String> differences = new ArrayList<>();
        expected.stream().filter(line -> !seen.contains(line)).forEach(line -> differences.add("expected " + line));
        seen.stream().filter(line -> !expected.contains(line)).forEach(line -> differences.add("but seen " + line));
        assertThat(differences)
                .withFailMessage(() -> String.join("\n", differences))
                .isEmpty();
    }
}
