package io.moldau.broker.log.producer;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The transactions that hold back the last stable offset of a partition: those without a marker, and those whose marker
 * is not replicated yet. Identified by their first offsets, which are unique. Owned by {@link ProducerStates}.
 */
final class OpenTransactions {
    static final long NONE = Long.MAX_VALUE;

    // Both are empty and immutable until the first transaction: most partitions never have one.
    private NavigableSet<Long> undecided = Collections.emptyNavigableSet();

    /** From first offset to the offset of the marker. */
    private NavigableMap<Long, Long> unreplicated = Collections.emptyNavigableMap();

    private boolean isUsed;

    void begin(long firstOffset) {
        if (!isUsed) {
            isUsed = true;
            undecided = new TreeSet<>();
            unreplicated = new TreeMap<>();
        }
        undecided.add(firstOffset);
    }

    /**
     * Ends a transaction that has begun.
     *
     * @return the first undecided offset, whether or not the marker is replicated
     */
    long end(long firstOffset, long markerOffset) {
        undecided.remove(firstOffset);
        unreplicated.put(firstOffset, markerOffset);
        return undecided.isEmpty() ? markerOffset + 1 : undecided.first();
    }

    int undecidedCount() {
        return undecided.size();
    }

    /**
     * The first offset of a transaction that may still be undecided, or {@link #NONE}. The high watermark must not
     * decrease.
     */
    long firstUnstableOffset(long highWatermark) {
        if (!unreplicated.isEmpty()) {
            unreplicated.values().removeIf(marker -> marker < highWatermark);
        }
        long first = undecided.isEmpty() ? NONE : undecided.first();
        return unreplicated.isEmpty() ? first : Math.min(first, unreplicated.firstKey());
    }

    void clear() {
        if (isUsed) {
            undecided.clear();
            unreplicated.clear();
        }
    }
}
