package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.FileReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The properties files in config/ are short, have a comment for each key, and contain only keys with an effect. */
class ShippedFilesTest {

    @ParameterizedTest
    @ValueSource(strings = {"server.properties"})
    void startsWithoutAWarning(String file) throws IOException {
        assertThat(BrokerConfig.of(load(file), List.of()).warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"server.properties"})
    void hasFewKeysEachWithAComment(String file) throws IOException {
        List<String> lines = lines(file);
        List<String> keys =
                lines.stream().filter(line -> line.matches("#?[a-z.]+=.*")).toList();

        assertThat(keys).hasSizeLessThanOrEqualTo(16);
        for (String key : keys) {
            assertThat(lines.get(lines.indexOf(key) - 1)).as("above " + key).startsWith("# ");
            assertThat(KeyTable.broker().find(key.replaceAll("^#|=.*", "")))
                    .as(key)
                    .isNotNull();
        }
    }

    @Test
    void serverPropertiesContainsTheDefaultsAndSaferValues() throws IOException {
        Properties shown = load("server.properties");
        shown.keySet().removeAll(List.of("broker.id", "advertised.listeners", "log.dirs"));
        assertThat(shown.remove("auto.create.topics.enable")).isEqualTo("false");
        assertThat(shown.remove("log.message.timestamp.after.max.ms")).isEqualTo("3600000");
        assertThat(shown.remove("replica.lag.time.max.ms")).isEqualTo("10000");
        assertThat(shown.remove(TopicCreationConfig.GROW)).isEqualTo("true");

        for (String name : shown.stringPropertyNames()) {
            assertThat(shown.getProperty(name))
                    .as(name)
                    .isEqualTo(KeyTable.broker().get(name).defaultValue());
        }
    }

    private static Properties load(String file) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(String.join("\n", lines(file))));
        return properties;
    }

    /** Tests run in the module's directory; its parent contains the files. */
    private static List<String> lines(String file) throws IOException {
        try (BufferedReader reader = new BufferedReader(new FileReader("../" + file, StandardCharsets.UTF_8))) {
            return reader.lines().collect(Collectors.toList());
        }
    }
}
