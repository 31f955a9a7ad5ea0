package io.moldau.broker.log.move;

import io.moldau.broker.log.clean.CleanerThrottle;

/**
 * Limits all moves of a broker together to a number of bytes per second. Their steps shrink with the rate, so that no
 * pause is long and a new rate takes effect soon. Safe from any thread.
 */
public final class MoveThrottle {

    /** A step occupies a background thread, for which flushes may wait. */
    public static final int MAX_STEP_BYTES = 4 << 20;

    private static final int STEPS_PER_SECOND = 10;

    private final CleanerThrottle throttle;
    private volatile long bytesPerSecond = Long.MAX_VALUE;

    /** Begins without a limit. */
    public MoveThrottle(long nowNanos) {
        this.throttle = new CleanerThrottle((double) bytesPerSecond, nowNanos);
    }

    /** A rate of 0 counts as 1. */
    public void limitTo(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        throttle.limitTo((double) newBytesPerSecond);
    }

    /** How many bytes the next step may copy. */
    public long stepBytes() {
        return Math.max(1, Math.min(MAX_STEP_BYTES, bytesPerSecond / STEPS_PER_SECOND));
    }

    /** How long a move has to pause after it has copied these bytes, in milliseconds. */
    public long pauseMs(long bytes, long nowNanos) {
        return throttle.pauseMs(bytes, nowNanos);
    }
}
