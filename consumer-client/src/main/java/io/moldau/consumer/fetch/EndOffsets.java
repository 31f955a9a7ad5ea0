package io.moldau.consumer.fetch;

/**
 * The log start offset, high watermark and last stable offset from a partition's last fetch response. The loop writes,
 * any thread reads. A reader may see offsets from different responses, which only makes the reported lag briefly
 * inexact.
 */
public final class EndOffsets {

    /** Before the first answer. */
    public static final long UNKNOWN = -1;

    private volatile long highWatermark = UNKNOWN;
    private volatile long lastStableOffset = UNKNOWN;
    private volatile long logStartOffset;

    void update(long newLogStartOffset, long newHighWatermark, long newLastStableOffset) {
        logStartOffset = newLogStartOffset;
        highWatermark = newHighWatermark;
        lastStableOffset = newLastStableOffset;
    }

    /** The first offset of the log; 0 while that is unknown. */
    public long start() {
        return Math.max(0, logStartOffset);
    }

    /** The offset after the last record that a consumer may read, or {@link #UNKNOWN}. */
    public long end(boolean readCommitted) {
        long stable = lastStableOffset;
        return readCommitted && stable != UNKNOWN ? stable : highWatermark;
    }
}
