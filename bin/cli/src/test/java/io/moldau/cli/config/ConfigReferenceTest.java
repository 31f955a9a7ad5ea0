package io.moldau.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.config.ConfigKey;
import io.moldau.config.KeyTable;
import io.moldau.protocol.api.GeneratedPage;
import io.moldau.report.Quantity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the page of keys, and the table of the defaults that differ from Kafka's. */
class ConfigReferenceTest {

    private static final Path KAFKAS = Path.of("../../config/keys/src/test/resources/io/moldau/config/kafka-3.9.txt");
    private static final Pattern NOTE = Pattern.compile("\\(Kafka(?: 3\\.9)?: ([^)]*)\\)");
    private static final String NO_LIMIT = "no limit";
    private static final Map<String, KeyTable> TABLES = Map.of(
            "broker", KeyTable.broker(),
            "topic", KeyTable.topic(),
            "producer", KeyTable.producer(),
            "consumer", KeyTable.consumer());

    /** The default of one key in both products. */
    private record Defaults(String kind, ConfigKey key, String kafkas) {

        /** Reads a line of Kafka's table: kind, key, type and default. */
        static Defaults of(String line) {
            String[] words = line.split(" ", 4);
            String value = words.length < 4 ? "" : words[3];
            return new Defaults(
                    words[0], Objects.requireNonNull(TABLES.get(words[0])).get(words[1]), inWords(value));
        }

        String ours() {
            return inWords(String.valueOf(key.defaultValue()).replace(", ", ","));
        }

        boolean differ() {
            // Kafka names the same two assignors by their classes.
            return !ours().equals(kafkas.replace("org.apache.kafka.clients.consumer.", "")
                    .replace("RangeAssignor,CooperativeStickyAssignor", "range,cooperative-sticky"));
        }

        private static String inWords(String value) {
            return value.equals(Long.toString(Long.MAX_VALUE)) ? NO_LIMIT : value;
        }
    }

    private static List<Defaults> defaults() throws IOException {
        return Files.readAllLines(KAFKAS).stream()
                .filter(line -> !line.startsWith("#"))
                .map(Defaults::of)
                .toList();
    }

    @Test
    void thePageInTheRepositoryIsUpToDate() throws IOException {
        FakeConsole console = new FakeConsole();
        assertThat(console.run(ConfigReference::new)).isZero();
        GeneratedPage.check(Path.of("../../docs/reference/keys.md"), console.out());
    }

    /** The note is part of the meaning, so that {@code config explain} shows it too. */
    @Test
    void aKeyNamesKafkasDefaultExactlyWhereItDiffers() throws IOException {
        assertThat(defaults())
                .isNotEmpty()
                .allSatisfy(each -> assertThat(NOTE.matcher(each.key().doc())
                                .results()
                                .map(note -> note.group(1))
                                .toList())
                        .as("the note (Kafka: VALUE) of %s", each.key().name())
                        .isEqualTo(each.differ() ? List.of(each.kafkas()) : List.of()));
    }

    @Test
    void theTableOfDifferentDefaultsIsUpToDate() throws IOException {
        StringBuilder table = new StringBuilder(GeneratedPage.header("key", "of", "Moldau", "Kafka 3.9.2"));
        for (Defaults each : defaults()) {
            if (each.differ()) {
                String name = each.key().name();
                table.append(GeneratedPage.row(
                        "`" + name + "`", each.kind(), shown(name, each.ours()), shown(name, each.kafkas())));
            }
        }
        GeneratedPage.checkPart(Path.of("../../docs/compatibility.md"), table.toString());
    }

    private static String shown(String name, String value) {
        if (value.equals(NO_LIMIT)) {
            return value;
        }
        String readable = Quantity.ofSetting(name, value);
        return "`" + value + "`" + (readable.isEmpty() ? "" : " (" + readable + ")");
    }
}
