package io.moldau.cli.perf;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.cli.FakeConsole;
import io.moldau.report.Format;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScheduleTest {

    private static final long MS = 1_000_000;

    private final FakeConsole console = new FakeConsole();
    private long now = 5_000 * MS;

    /** A broker that answers after 1 ms, but stalls for 500 ms at the tenth record. */
    private Measurement measure(double rate) {
        Schedule schedule = new Schedule(rate, () -> now, nanos -> now += nanos);
        Meter meter = new Meter(now);
        for (int i = 0; i < 100; i++) {
            long due = schedule.awaitNext();
            now += i == 9 ? 500 * MS : MS;
            meter.add(now - due, 100);
        }
        return meter.total(now);
    }

    /** At 100 a second, 50 more records are due during the stall. */
    @Test
    void aStallDelaysAllRecordsThatWereDueMeanwhile() {
        Measurement measured = measure(100);

        assertThat(measured.latencies().getCountBetweenValues(10 * MS, 600 * MS))
                .isBetween(50L, 60L);
        assertThat(measured.latencies().getMaxValue()).isBetween(499 * MS, 501 * MS);
        assertThat(measured.durationNanos()).isBetween(990 * MS, 1_000 * MS);
    }

    @Test
    void withoutARateARecordIsDueWhenItIsSent() {
        assertThat(measure(0).latencies().getCountBetweenValues(10 * MS, 600 * MS))
                .isEqualTo(1);
    }

    @Test
    void recordsAreDueAtTheirRate() {
        Schedule schedule = new Schedule(4, () -> now, nanos -> now += nanos);
        List<Long> due = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            due.add(schedule.awaitNext() / MS);
        }

        assertThat(due).containsExactly(5_000L, 5_250L, 5_500L);
    }

    @Test
    void jsonHasNumbers() {
        Meter meter = new Meter(0);
        meter.add(2 * MS, 1_000);
        PrintStream out = console.console().out();
        meter.total(1_000 * MS).print(true, Format.JSON, out);
        out.flush();

        assertThat(console.out())
                .startsWith(
                        "{\"records\":1,\"seconds\":1.0,\"records_per_second\":1,\"mb_per_second\":0.001,\"mean_ms\":2")
                .contains("\"p99.9_ms\":2");
    }
}
