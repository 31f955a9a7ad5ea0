package io.moldau.cli.perf;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/** When each record is due: at a fixed rate, or as soon as the one before it was sent. One thread. */
public final class Schedule {

    private static final double NANOS = 1e9;

    private final double perSecond;
    private final LongSupplier nanos;
    private final LongConsumer park;
    private final long startNanos;
    private long next;

    /**
     * @param perSecond 0 for no limit
     * @param nanos a monotonic clock
     * @param park waits for at most this many nanoseconds
     */
    Schedule(double perSecond, LongSupplier nanos, LongConsumer park) {
        this.perSecond = perSecond;
        this.nanos = nanos;
        this.park = park;
        this.startNanos = nanos.getAsLong();
    }

    /** A schedule on the system's clock. */
    public static Schedule of(double perSecond) {
        return new Schedule(perSecond, System::nanoTime, LockSupport::parkNanos);
    }

    /** Waits until the next record is due, and returns its due time, which may be long past. */
    public long awaitNext() {
        long now = nanos.getAsLong();
        if (perSecond == 0) {
            return now;
        }
        long due = startNanos + (long) (next++ * NANOS / perSecond);
        while (now < due) {
            park.accept(due - now);
            now = nanos.getAsLong();
        }
        return due;
    }
}
