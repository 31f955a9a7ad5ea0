package io.moldau.config.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.BrokerConfig;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogDirDefaultTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zookeeper.connect | z:2181   | none                 | /tmp/kafka-logs
            zookeeper.connect | z:2181   | /tmp/kafka-logs      | /tmp/kafka-logs
            zookeeper.connect | z:2181   | data                 | data
            zookeeper.connect | z:2181   | data /tmp/kafka-logs | data
            quorum.voters     | 1@h:9092 | none                 | data
            quorum.voters     | 1@h:9092 | /tmp/kafka-logs      | /tmp/kafka-logs
            quorum.voters     | 1@h:9092 | data /tmp/kafka-logs | data
            num.partitions    | 1        | /tmp/kafka-logs      | data
            log.dir           | /a       | data                 | /a
            log.dirs          | /a       | data                 | /a
            """)
    void aBrokerFindsItsData(String key, String value, String used, String chosen) {
        Map<String, String> properties =
                LogDirDefault.apply(Map.of("broker.id", "1", key, value), List.of(used.split(" ", -1))::contains);

        assertThat(BrokerConfig.of(properties).storage().directories()).containsExactly(chosen);
    }
}
