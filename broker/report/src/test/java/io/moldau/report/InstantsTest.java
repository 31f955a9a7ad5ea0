package io.moldau.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InstantsTest {

    private static final Instant NOW = Instant.parse("2026-12-26T12:00:00Z");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-25                      | 2026-12-24T22:00:00Z
            2026-12-25 10:00                | 2026-12-25T08:00:00Z
            2026-12-25 9:05 utc             | 2026-12-25T09:05:00Z
            2026-12-25 10:00:01,250         | 2026-12-25T08:00:01.250Z
            2026-12-25T10:00:00+0100        | 2026-12-25T09:00:00Z
            2026-12-25 10:00:00 -05         | 2026-12-25T15:00:00Z
            2026-12-25t10:00z               | 2026-12-25T10:00:00Z
            2026-07-25 10:00 Europe/Lisbon  | 2026-07-25T09:00:00Z
            epoch-ms:1798192800001          | 2026-12-25T10:00:00.001Z
            epoch-s:1798192800              | 2026-12-25T10:00:00Z
            Now                             | 2026-12-26T12:00:00Z
            1h30m                           | 2026-12-26T10:30:00Z
            2 days ago                      | 2026-12-24T12:00:00Z
            """)
    void readsTimes(String text, String instant) {
        assertThat(parse(text)).isEqualTo(Instant.parse(instant));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "20261225",
                "1798192800000",
                "01/02/2026",
                "2026-02-30",
                "2026-12-25 25:00",
                "2026-12-25 10:00 CST",
                "2026-12-25 10:00 Mars/Base",
                "2026-12-25T10:00 01:00",
                "10:00"
            })
    void refusesWhatIsNoCertainTime(String text) {
        assertThatThrownBy(() -> parse(text)).isInstanceOf(DateTimeException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "20261225, 2026-12-25",
        "202612251000, 2026-12-25T10:00",
        "20261225100001, 2026-12-25T10:00:01",
        "1798192800, epoch-s:1798192800",
        "1798192800000, epoch-ms:1798192800000",
        "20261325, ''",
        "1000000000, ''",
        "9999999999999, ''"
    })
    void tellsHowToWriteTheTimeThatANumberLooksLike(String number, String form) {
        assertThat(Instants.explicitForm(number).orElse("")).isEqualTo(form);
    }

    private static Instant parse(String text) {
        return Instants.parse(text, NOW, ZoneOffset.ofHours(2));
    }
}
