package io.moldau.http.history;

import static io.moldau.http.history.Measure.DISK_BYTES;
import static io.moldau.http.history.Measure.LAG;
import static io.moldau.http.history.Measure.RECORDS_PER_SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SeriesTableTest {

    private static final Series ORDERS = Series.ofTopic(DISK_BYTES, "orders");
    private static final Series CLICKS = Series.ofTopic(DISK_BYTES, "clicks");
    private static final Series BILLING = Series.ofGroup("billing", "orders");

    private final SeriesTable table = new SeriesTable(SeriesTable.MAX_VALUE_BYTES, SeriesTable.MAX_NAME_BYTES);

    @Test
    void aSumLacksWhatDidNotExistAndIsUnknownWithOneOfItsParts() {
        table.add(new Sample(1, Map.of(ORDERS, 5.0), true));
        table.add(new Sample(2, Map.of(ORDERS, 5.0, CLICKS, 2.0), true));
        table.add(new Sample(3, Map.of(ORDERS, 6.0, CLICKS, Double.NaN), true));

        assertThat(table.sum(DISK_BYTES, any -> true)).containsExactly(5.0, 7.0, null);
        assertThat(table.sum(DISK_BYTES, ORDERS::equals)).containsExactly(5.0, 5.0, 6.0);
        assertThat(table.of(DISK_BYTES, "clicks", -1)).containsExactly(null, 2.0, null);
    }

    @Test
    void aGroupOutlivesTheSilenceOfItsCoordinatorButNotItsDeletion() {
        table.add(new Sample(1, Map.of(), true));
        table.add(new Sample(2, Map.of(BILLING, 9.0), true));
        table.add(new Sample(3, Map.of(), false));
        assertThat(table.lagOf("billing", Set.of("orders"))).containsExactly(null, 9.0, null);
        assertThat(table.sum(LAG, any -> true)).containsExactly(0.0, 9.0, null);

        table.add(new Sample(4, Map.of(), true));
        assertThat(table.series()).isEmpty();
    }

    @Test
    void aFullTableGetsCoarserAndKeepsItsHoursAndItsRecords() {
        SeriesTable small = new SeriesTable(40 * Double.BYTES, 1000);
        Series rate = Series.ofTopic(RECORDS_PER_SECOND, "orders");
        long written = 0;
        for (int step = 0; step <= 4320; step++) {
            small.add(new Sample(step * 5000L, Map.of(rate, (double) (step % 7)), true));
            written += 5L * (step % 7);
        }

        List<Long> times = small.times();
        assertThat(times).hasSize(40).isSorted().startsWith(0L).endsWith(SeriesTable.WINDOW_MS);
        assertThat(times.get(39) - times.get(38)).isLessThan(times.get(2) - times.get(1));
        var rates = small.of(RECORDS_PER_SECOND, "orders", -1);
        double shown = 0;
        for (int at = 1; at < times.size(); at++) {
            shown += Objects.requireNonNull(rates.get(at)) * (times.get(at) - times.get(at - 1)) / 1000;
        }
        assertThat(shown).isCloseTo((double) written, within(0.01));

        small.add(new Sample(SeriesTable.WINDOW_MS + 5000, Map.of(rate, 0.0), true));
        assertThat(small.times()).doesNotContain(0L);
    }

    @Test
    void tenThousandTopicsWithThreeGroupsEachFit() {
        Map<Series, Double> values = new LinkedHashMap<>();
        for (int topic = 0; topic < 10_000; topic++) {
            for (Measure each : List.of(Measure.values()).subList(0, 3)) {
                values.put(Series.ofTopic(each, "department.topic-" + topic), 1.0);
                values.put(Series.ofGroup("application-" + each, "department.topic-" + topic), 1.0);
            }
        }
        for (int step = 0; step < 35; step++) {
            table.add(new Sample(step, values, true));
        }
        assertThat(table.sum(LAG, any -> true)).hasSize(32).containsOnly(30_000.0);
    }

    @Test
    void withoutRoomForASeriesTheSumsOfItsMeasureAreUnknown() {
        SeriesTable small = new SeriesTable(1000, 400);
        small.add(new Sample(1, Map.of(ORDERS, 5.0, BILLING, 1.0), true));
        small.add(new Sample(2, Map.of(ORDERS, 5.0, BILLING, 2.0, Series.ofGroup("late", "orders"), 1.0), true));

        assertThat(small.sum(LAG, any -> true)).containsExactly(1.0, null);
        assertThat(small.lagOf("billing", Set.of("orders"))).containsExactly(1.0, 2.0);
        assertThat(small.lagOf("late", Set.of("orders"))).containsOnlyNulls();
        assertThat(small.sum(DISK_BYTES, any -> true)).containsExactly(5.0, 5.0);
    }

    @Test
    void timesRiseAlsoWhenTheClockIsSetBack() {
        for (long time : new long[] {10, 20, 30, 15}) {
            table.add(new Sample(time, Map.of(ORDERS, (double) time), true));
        }
        assertThat(table.times()).containsExactly(10L, 15L);
        assertThat(table.of(DISK_BYTES, "orders", -1)).containsExactly(10.0, 15.0);
    }
}
