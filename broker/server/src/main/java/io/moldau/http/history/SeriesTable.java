package io.moldau.http.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The values of all series at shared times, in bounded memory. When the values reach their bound, neighbouring times
 * are joined, old ones first: the history gets coarser and keeps its length. When the names reach theirs, further series
 * are not kept. A series ends with its topic, group or broker. For one thread.
 */
public final class SeriesTable {

    static final long WINDOW_MS = 6 * 3_600_000L;
    static final int MAX_TIMES = 360;
    static final int MAX_VALUE_BYTES = 16 << 20;
    static final int MAX_NAME_BYTES = 12 << 20;

    /** A series, its entry in the map, and the headers of its array and its names. */
    private static final int SERIES_BYTES = 160;

    /** Before a series began. It adds nothing to a sum, while NaN makes the sum unknown. */
    private static final double ABSENT = -1;

    /** Times up to about this age are equally fine. */
    private static final double RECENT_MS = 600_000;

    private final int maxValues;
    private final int maxNameBytes;
    private final Map<Series, double[]> rows = new HashMap<>();

    /** For each measure, 0 at the times when the table has all of its series, else NaN. */
    private final Map<Measure, double[]> completeness = new EnumMap<>(Measure.class);

    private final List<Long> times = new ArrayList<>();
    private int capacity = MAX_TIMES;
    private long nameBytes;

    SeriesTable(int maxValueBytes, int maxNameBytes) {
        this.maxValues = maxValueBytes / Double.BYTES;
        this.maxNameBytes = maxNameBytes;
        for (Measure measure : Measure.values()) {
            completeness.put(measure, new double[MAX_TIMES]);
        }
    }

    void add(Sample sample) {
        // The wall clock may have been set back.
        while (!times.isEmpty() && times.get(times.size() - 1) >= sample.timeMs()) {
            times.remove(times.size() - 1);
        }
        while (!times.isEmpty() && times.get(0) < sample.timeMs() - WINDOW_MS) {
            remove(0);
        }
        dropEnded(sample);
        List<Series> added = admit(sample);
        // In steps, so that a few new series do not make the table copy all others.
        int fitting = Math.min(MAX_TIMES, Math.max(4, maxValues / Math.max(1, rows.size() + added.size()) / 4 * 4));
        while (times.size() >= fitting) {
            joinFinest(sample.timeMs());
        }
        if (fitting != capacity) {
            capacity = fitting;
            rows.replaceAll((series, values) -> Arrays.copyOf(values, fitting));
        }
        for (Series series : added) {
            double[] values = new double[capacity];
            Arrays.fill(values, ABSENT);
            rows.put(series, values);
        }
        append(sample);
    }

    private void dropEnded(Sample sample) {
        rows.keySet()
                .removeIf(series -> !sample.values().containsKey(series)
                        && (sample.hasAllGroups() || series.measure() != Measure.LAG));
        nameBytes = rows.keySet().stream().mapToLong(SeriesTable::bytesOf).sum();
    }

    private List<Series> admit(Sample sample) {
        List<Series> added = new ArrayList<>();
        for (Series series : sample.values().keySet()) {
            if (!rows.containsKey(series) && nameBytes + bytesOf(series) <= maxNameBytes) {
                nameBytes += bytesOf(series);
                added.add(series);
            }
        }
        return added;
    }

    /** The name of a topic is ASCII; that of a group may take two bytes for each character. */
    private static long bytesOf(Series series) {
        return SERIES_BYTES + series.topic().length() + 2L * series.group().length();
    }

    private void append(Sample sample) {
        int last = times.size();
        times.add(sample.timeMs());
        rows.forEach((series, values) -> values[last] = sample.values().getOrDefault(series, Double.NaN));
        completeness.forEach(
                (measure, values) -> values[last] = measure == Measure.LAG && !sample.hasAllGroups() ? Double.NaN : 0);
        for (Series series : sample.values().keySet()) {
            if (!rows.containsKey(series)) {
                completeness(series.measure())[last] = Double.NaN;
            }
        }
    }

    /** Removes the time whose neighbours are closest for its age. The first stays, as it begins the next one's mean. */
    private void joinFinest(long nowMs) {
        int finest = 1;
        double least = Double.MAX_VALUE;
        for (int at = 1; at < times.size() - 1; at++) {
            double coarseness = (times.get(at + 1) - times.get(at - 1)) / (nowMs - times.get(at) + RECENT_MS);
            if (coarseness < least) {
                least = coarseness;
                finest = at;
            }
        }
        int at = finest;
        double share = (double) (times.get(at) - times.get(at - 1)) / (times.get(at + 1) - times.get(at - 1));
        rows.forEach((series, values) -> join(series.measure(), values, at, share));
        completeness.forEach((measure, values) -> join(measure, values, at, share));
        remove(at);
    }

    private static void join(Measure measure, double[] values, int at, double share) {
        if (measure.isRate() && values[at + 1] != ABSENT) {
            values[at + 1] = Math.max(0, values[at]) * share + values[at + 1] * (1 - share);
        }
    }

    private void remove(int at) {
        times.remove(at);
        int following = times.size() - at;
        rows.values().forEach(values -> System.arraycopy(values, at + 1, values, at, following));
        completeness.values().forEach(values -> System.arraycopy(values, at + 1, values, at, following));
    }

    private double[] completeness(Measure measure) {
        return Objects.requireNonNull(completeness.get(measure));
    }

    /** The times of the values, in epoch milliseconds and rising. Their distances differ. */
    public List<Long> times() {
        return List.copyOf(times);
    }

    /** The values of one topic or broker at each time; null for what is unknown, and before the series began. */
    public List<@Nullable Double> of(Measure measure, String topic, int broker) {
        double[] values = rows.get(new Series(measure, topic, "", broker));
        return shown(values == null ? filled(ABSENT) : values);
    }

    /** The sum of some series at each time; null if one of them is unknown, or if one may be missing. */
    public List<@Nullable Double> sum(Measure measure, Predicate<Series> included) {
        double[] sums = Arrays.copyOf(completeness(measure), times.size());
        rows.forEach((series, values) -> {
            if (series.measure() == measure && series.broker() < 0 && included.test(series)) {
                for (int at = 0; at < sums.length; at++) {
                    sums[at] += Math.max(0, values[at]);
                }
            }
        });
        return shown(sums);
    }

    /** The lag of a group in some topics at each time; null also before the group had offsets in any of them. */
    public List<@Nullable Double> lagOf(String group, Set<String> topics) {
        double[] sums = filled(ABSENT);
        for (String topic : topics) {
            double[] values = rows.get(Series.ofGroup(group, topic));
            for (int at = 0; at < sums.length; at++) {
                if (values == null) {
                    // Either the table had no room for it, or it is newer than the last sample.
                    sums[at] += completeness(Measure.LAG)[at];
                } else if (values[at] != ABSENT) {
                    sums[at] = Math.max(0, sums[at]) + values[at];
                }
            }
        }
        return shown(sums);
    }

    /** The latest value of a topic, or null. */
    public @Nullable Double latest(Measure measure, String topic) {
        double[] values = rows.get(Series.ofTopic(measure, topic));
        return values == null ? null : known(values[times.size() - 1]);
    }

    /** The series that the table has. */
    public List<Series> series() {
        return List.copyOf(rows.keySet());
    }

    private double[] filled(double value) {
        double[] values = new double[times.size()];
        Arrays.fill(values, value);
        return values;
    }

    private List<@Nullable Double> shown(double[] values) {
        List<@Nullable Double> shown = new ArrayList<>(times.size());
        for (int at = 0; at < times.size(); at++) {
            shown.add(known(values[at]));
        }
        return shown;
    }

    private static @Nullable Double known(double value) {
        return value >= 0 ? Double.valueOf(value) : null;
    }
}
