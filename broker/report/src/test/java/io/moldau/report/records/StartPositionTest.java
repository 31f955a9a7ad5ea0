package io.moldau.report.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.report.records.StartPosition.AtOffset;
import io.moldau.report.records.StartPosition.AtTime;
import io.moldau.report.records.StartPosition.Beginning;
import io.moldau.report.records.StartPosition.End;
import io.moldau.report.records.StartPosition.Tail;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;

class StartPositionTest {

    @Test
    void parsesPositions() {
        assertThat(parse("beginning")).isEqualTo(new Beginning());
        assertThat(parse("end")).isEqualTo(new End());
        assertThat(parse("end-5")).isEqualTo(new Tail(5));
        assertThat(parse("42")).isEqualTo(new AtOffset(42));
        assertThat(parse("now")).isEqualTo(new AtTime(7_000));
        assertThat(parse("2026-11-01")).isEqualTo(at("2026-10-31T22:00:00Z"));
        assertThat(parse("2026-11-01T10:00")).isEqualTo(at("2026-11-01T08:00:00Z"));
        assertThat(parse("2026-11-01T10:00:00Z")).isEqualTo(at("2026-11-01T10:00:00Z"));
        assertThat(parse("2026-11-01T10:00:00+01:00")).isEqualTo(at("2026-11-01T09:00:00Z"));
    }

    @Test
    void aTimeBefore1970IsNotTakenForTheEnd() {
        assertThat(parse("1969-12-31T23:59:59.999Z")).isEqualTo(new AtTime(0));
    }

    @Test
    void refusesAnythingElse() {
        for (String bad : new String[] {"", "-1", "end-", "soon", "2026-13-01", "2026-11-01T", "9999999999999999999"}) {
            assertThatThrownBy(() -> parse(bad)).as(bad).isInstanceOf(IllegalArgumentException.class);
        }
    }

    private static AtTime at(String instant) {
        return new AtTime(Instant.parse(instant).toEpochMilli());
    }

    private static StartPosition parse(String text) {
        return StartPosition.parse(text, Instant.ofEpochMilli(7_000), ZoneOffset.ofHours(2));
    }
}
