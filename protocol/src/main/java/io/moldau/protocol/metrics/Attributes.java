package io.moldau.protocol.metrics;

import io.moldau.protocol.runtime.Clock;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** An MBean with several attributes, as Kafka has for connections, coordinators and clients. Any thread. */
public final class Attributes {

    private final Clock clock;
    private final Map<String, Supplier<Object>> values = new ConcurrentSkipListMap<>();

    /** Creates an MBean without attributes. */
    public Attributes(Clock clock) {
        this.clock = clock;
    }

    /** Adds an attribute. */
    public Attributes value(String name, Supplier<Object> value) {
        values.put(name, value);
        return this;
    }

    /** Adds a count that begins at 0, and its recent rate in events per second. */
    public Attributes rate(String countName, String rateName, LongSupplier count) {
        return rate(countName, rateName, 1, count);
    }

    /** Adds a count that begins at 0, and its recent rate in events per {@code seconds}. */
    public Attributes rate(String countName, String rateName, int seconds, LongSupplier count) {
        Window window = new Window(clock, () -> new long[] {count.getAsLong()});
        return value(countName, () -> (double) count.getAsLong()).value(rateName, () -> rate(window.added()) * seconds);
    }

    /** Adds a count and its rate as {@code <name>-total} and {@code <name>-rate}. */
    public Attributes rate(String name, LongSupplier count) {
        return rate(name + "-total", name + "-rate", count);
    }

    /** Adds the recent rate per second of a count that may have begun earlier, multiplied by {@code scale}. */
    public Attributes perSecond(String name, LongSupplier count, double scale) {
        long before = count.getAsLong();
        Window window = new Window(clock, () -> new long[] {count.getAsLong() - before});
        return value(name, () -> rate(window.added()) * scale);
    }

    /** Adds the recent growth of a sum divided by that of a count, NaN if the count has not grown. */
    public Attributes quotient(String name, LongSupplier sum, LongSupplier count) {
        Window window = new Window(clock, () -> new long[] {sum.getAsLong(), count.getAsLong()});
        return value(name, () -> {
            long[] added = window.added().counts();
            return added[1] == 0 ? Double.NaN : (double) added[0] / added[1];
        });
    }

    private static double rate(Window.Added added) {
        return added.seconds() <= 0 ? 0 : added.counts()[0] / added.seconds();
    }

    /**
     * Adds the average and the maximum of recent values, NaN if there are none.
     *
     * @param scale the factor applied to the values
     */
    public Attributes recent(String averageName, String maximumName, Distribution all, double scale) {
        Window window = window(all);
        return value(averageName, () -> average(window.added().counts()) * scale)
                .value(maximumName, () -> maximum(window.added().counts(), all.max()) * scale);
    }

    /** Adds the average of recent values, NaN if there are none. */
    public Attributes average(String name, Distribution all, double scale) {
        Window window = window(all);
        return value(name, () -> average(window.added().counts()) * scale);
    }

    private Window window(Distribution all) {
        return new Window(clock, () -> {
            long[] counts = new long[Distribution.BUCKETS + 1];
            all.addTo(counts);
            counts[Distribution.BUCKETS] = all.sum();
            return counts;
        });
    }

    /** Adds the average and the maximum of recent values as {@code <name>-avg} and {@code <name>-max}. */
    public Attributes recent(String name, Distribution all, double scale) {
        return recent(name + "-avg", name + "-max", all, scale);
    }

    private static double average(long[] counts) {
        long events = 0;
        for (int i = 0; i < Distribution.BUCKETS; i++) {
            events += counts[i];
        }
        return events == 0 ? Double.NaN : (double) counts[Distribution.BUCKETS] / events;
    }

    /** The end of the highest bucket: at most a sixteenth too high, and not above the largest value ever. */
    private static double maximum(long[] counts, long largest) {
        for (int i = Distribution.BUCKETS - 1; i >= 0; i--) {
            if (counts[i] > 0) {
                return Math.min(largest, Distribution.lowerBound(i + 1) - 1);
            }
        }
        return Double.NaN;
    }

    /** What reads each attribute, by its name. */
    public Map<String, Supplier<Object>> suppliers() {
        return Collections.unmodifiableMap(values);
    }

    /** The current values by the names of the attributes. */
    public Map<String, Object> values() {
        Map<String, Object> now = new TreeMap<>();
        values.forEach((name, value) -> now.put(name, value.get()));
        return now;
    }
}
