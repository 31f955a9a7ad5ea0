package io.moldau.protocol.metrics;

import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A count since the start for each constant of an enum. Any thread counts and reads, without waiting and without
 * allocating.
 */
@SuppressWarnings("EnumOrdinal") // indexes an array that lives as long as the enum
public final class Counters<K extends Enum<K>> {

    private final LongAdder[] counts;
    private final @Nullable Counters<K> total;

    /** Counters that begin at 0. */
    public Counters(Class<K> keys) {
        this(keys, null);
    }

    /** Counters that also add every amount to {@code total}. */
    public Counters(Class<K> keys, @Nullable Counters<K> total) {
        this.counts = Stream.generate(LongAdder::new)
                .limit(keys.getEnumConstants().length)
                .toArray(LongAdder[]::new);
        this.total = total;
    }

    /** Counts one event. */
    public void increment(K key) {
        add(key, 1);
    }

    /** Counts {@code amount} events, or bytes. */
    public void add(K key, long amount) {
        counts[key.ordinal()].add(amount);
        if (total != null) {
            total.add(key, amount);
        }
    }

    /** The count; events that happen meanwhile may be missing. */
    public long get(K key) {
        return counts[key.ordinal()].sum();
    }
}
