package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnitsTest {

    @ParameterizedTest
    @CsvSource({
        "500ms, 500",
        "0s, 0",
        "1h30m, 5400000",
        "1H30M, 5400000",
        "1.5h, 5400000",
        "pt1h30m, 5400000",
        "2 d 3 h, 183600000",
        "7 Days, 604800000",
        "1w, 604800000",
        "4 min, 240000"
    })
    void readsDurations(String text, long ms) {
        assertThat(Units.duration(text)).contains(Duration.ofMillis(ms));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "5",
                "1M",
                "P1M",
                "1y",
                "-5m",
                "PT-5M",
                "1h30",
                "1h30h",
                "30m1h",
                "0.5ms",
                "1,5h",
                "99999999999999w"
            })
    void refusesWhatIsNoCertainDuration(String text) {
        assertThat(Units.duration(text)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4096      | 4096
            12 bytes  | 12
            1k        | 1024
            1.1K      | 1126
            50MiB     | 52428800
            1.5G      | 1610612736
            1 GB      | 1073741824
            1Gi       | 1073741824
            1,000,000 | 1000000
            """)
    void readsSizes(String text, long bytes) {
        assertThat(Units.bytes(text)).contains(bytes);
        assertThat(Units.bytesPerSecond(text + "/s")).contains(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "G", "-1G", "1,5G", "1,500G", "1.000", "1,00", "1GG", "9000P", "1e9", "1M/s"})
    void refusesWhatIsNoCertainSize(String text) {
        assertThat(Units.bytes(text)).isEmpty();
    }

    @Test
    void longTextIsNotRead() {
        assertThat(Units.bytes("1" + ",000".repeat(100_000))).isEmpty();
        assertThat(Units.duration("0".repeat(101) + "1s")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.ms, 7d, 604800000",
        "log.retention.ms, -1, -1",
        "log.retention.ms, 1G, 1G",
        "log.retention.hours, 7d, 168",
        "log.retention.hours, 90m, 90m",
        "offsets.retention.minutes, 1h30m, 90",
        "log.segment.bytes, 1m, 1048576",
        "log.segment.bytes, 7d, 7d",
        "leader.replication.throttled.rate, 10MB/s, 10485760",
        "log.cleaner.dedupe.buffer.size, 1G, 1073741824",
        "group.max.size, 1k, 1k",
        "broker.rack, 1d, 1d",
        "plugin.timeout.ms, 5s, 5s"
    })
    void aSettingIsConvertedToTheUnitOfItsKey(String key, String typed, String plain) {
        assertThat(Units.plain(KeyTable.broker(), Map.of(key, typed))).isEqualTo(Map.of(key, plain));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.retention.bytes | 1 GB           | write 1073741824,
            log.retention.ms    | 7d             | write 604800000,
            message.max.bytes   | 1,000,000      | write 1000000,
            log.segment.bytes   | 4G             | the most is 2147483647
            log.segment.bytes   | 4294967296     | the most is 2147483647
            log.retention.hours | 168 # one week | a comment needs a line of its own
            """)
    void aBrokerRefusesUnitsAndGivesTheNumber(String key, String value, String advice) {
        assertThatThrownBy(() -> KeyTable.broker().get(key).parse(value)).hasMessageContaining(advice);
    }
}
