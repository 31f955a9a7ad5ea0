package io.moldau.broker.log.clean;

import java.util.concurrent.atomic.AtomicLong;

/** Limits all cleaners of a broker together, or its audits, to a number of bytes per second. Safe from any thread. */
public final class CleanerThrottle {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final long NANOS_PER_MS = 1_000_000;
    private static final double UNLIMITED = 1e15;

    /** When the bytes moved so far would be done at the permitted rate. */
    private final AtomicLong busyUntilNanos;

    private volatile double bytesPerSecond;

    public CleanerThrottle(double bytesPerSecond, long nowNanos) {
        this.bytesPerSecond = bytesPerSecond;
        this.busyUntilNanos = new AtomicLong(nowNanos);
    }

    public void limitTo(double newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** How long the caller has to pause after it has moved these bytes, in milliseconds. */
    public long pauseMs(long bytes, long nowNanos) {
        double rate = Math.max(1, bytesPerSecond);
        if (rate >= UNLIMITED) {
            return 0;
        }
        long costNanos = (long) (bytes / rate * NANOS_PER_SECOND);
        long until =
                busyUntilNanos.updateAndGet(busyUntil -> (busyUntil - nowNanos > 0 ? busyUntil : nowNanos) + costNanos);
        return (until - nowNanos) / NANOS_PER_MS;
    }
}
