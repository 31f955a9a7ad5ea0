package io.moldau.broker.log.segment;

import java.util.ArrayDeque;

/** The latest cold reads of one log, for what they have loaded ahead. Owned by the {@link SegmentList}. */
final class LoadedRanges {
    private static final int MOST_READS = 16;

    /** More readers than ranges would otherwise each load ahead with every fetch, and push out the others' ranges. */
    private static final long LEAST_AGE_NS = 250_000_000;

    private final ArrayDeque<ColdRead> reads = new ArrayDeque<>(2);

    /** Lets a read load ahead if there is room to remember it. */
    void offer(ColdRead read) {
        if (reads.size() == MOST_READS && reads.element().ageNs() >= LEAST_AGE_NS) {
            reads.remove();
        }
        if (reads.size() < MOST_READS) {
            read.allowLoadingAhead();
            reads.add(read);
        }
    }

    boolean cover(long offset, int maxBytes) {
        for (ColdRead read : reads) {
            if (read.covers(offset, maxBytes)) {
                return true;
            }
        }
        return false;
    }

    /** Whether even the latest range is too old to count. */
    boolean isObsolete() {
        return reads.getLast().ageNs() >= ColdRead.KEPT_NS;
    }
}
