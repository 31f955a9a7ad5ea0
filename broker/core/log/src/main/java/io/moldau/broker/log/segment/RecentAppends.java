package io.moldau.broker.log.segment;

/**
 * Which records of a log are so new that the page cache presumably has them: those of the last 8 to 16 MiB that were
 * appended in the last 30 to 60 seconds. The kernel keeps written pages about that long in any case. Two marks take
 * turns, so no timer is needed. Owned by the {@link SegmentList}.
 */
final class RecentAppends {
    private static final int MARK_BYTES = 8 << 20;
    private static final int MARK_MS = 30_000;

    /** The records from this offset on were appended at {@link #olderMs} or later. */
    private long olderOffset = Long.MAX_VALUE;

    private long olderMs;
    private long newerOffset = Long.MAX_VALUE;
    private long newerMs;
    private long bytesSinceNewer;

    /** @param offset the end of the log before the append; it falls after a truncation */
    void add(long offset, int bytes, long nowMs) {
        if (offset < newerOffset || bytesSinceNewer >= MARK_BYTES || Math.abs(nowMs - newerMs) >= MARK_MS) {
            olderOffset = newerOffset;
            olderMs = newerMs;
            newerOffset = offset;
            newerMs = nowMs;
            bytesSinceNewer = 0;
        }
        bytesSinceNewer += bytes;
    }

    /** Whether all records from an offset on are recent. */
    boolean cover(long offset, long nowMs) {
        return offset >= Math.min(olderOffset, newerOffset)
                && Math.abs(nowMs - (offset >= newerOffset ? newerMs : olderMs)) < 2 * MARK_MS;
    }
}
