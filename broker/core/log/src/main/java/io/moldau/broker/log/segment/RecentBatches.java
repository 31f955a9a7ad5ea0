package io.moldau.broker.log.segment;

/**
 * Where the last batches of an active segment begin. Followers and consumers that keep up fetch from these, so their
 * reads need neither the sparse index nor headers from the file. Owned by the segment.
 */
final class RecentBatches {

    static final int UNKNOWN = -1;

    /** Three producers' requests in flight. */
    static final int CAPACITY = 16;

    private final long[] baseOffsets = new long[CAPACITY];
    private final int[] positions = new int[CAPACITY];
    private long added;

    /** Notes the next batch in place of the oldest. */
    void add(long baseOffset, int position) {
        int slot = (int) (added++ % CAPACITY);
        baseOffsets[slot] = baseOffset;
        positions[slot] = position;
    }

    /** The position of the batch that begins with exactly this offset, or {@link #UNKNOWN}. */
    int positionOf(long offset) {
        for (long i = added - 1; i >= Math.max(0, added - CAPACITY); i--) {
            int slot = (int) (i % CAPACITY);
            if (baseOffsets[slot] <= offset) {
                return baseOffsets[slot] == offset ? positions[slot] : UNKNOWN;
            }
        }
        return UNKNOWN;
    }
}
