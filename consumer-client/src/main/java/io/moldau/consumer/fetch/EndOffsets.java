package io.moldau.consumer.fetch;

/**
 * How far the log of one partition reaches, by its leader's last answer. The loop writes, any thread reads. A reader
 * may see the two offsets of different answers; what it computes from them is only the lag of a moment.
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
