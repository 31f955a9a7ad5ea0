package io.moldau.broker.network;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * An exact count of bytes that all loops change with each request, and compare with a limit. One counter would move
 * between their cores each time. So each thread counts in a stripe, and writes to the shared counter only when its
 * stripe passes a multiple of a step. The stripes are added up only near the limit.
 *
 * <p>Safe from any thread. The thread that adds bytes should subtract them, or each subtraction adds up the stripes.
 */
final class UsedBytes {
    private static final int STRIPES = 64;

    /** Longs from one stripe to the next: two cache lines, as processors fetch them in pairs. */
    private static final int SPACING = 16;

    private final long stepBytes;
    private final AtomicLongArray stripes = new AtomicLongArray((STRIPES + 1) * SPACING);

    /** The whole steps in all stripes. */
    private final AtomicLong steps = new AtomicLong();

    /** @param limitBytes the lowest limit; below half of it, {@link #isBelow} reads no stripe */
    UsedBytes(long limitBytes) {
        this.stepBytes = Math.max(1, limitBytes / 2 / STRIPES);
    }

    /**
     * Changes the count.
     *
     * @param bytes negative to subtract
     * @throws IllegalStateException if more is subtracted than was added
     */
    void add(long bytes) {
        long after = stripes.addAndGet(at((int) (Thread.currentThread().getId() % STRIPES)), bytes);
        if (after < 0 && sum() < 0) {
            throw new IllegalStateException("more request memory released than reserved");
        }
        long passed = after / stepBytes - (after - bytes) / stepBytes;
        if (passed != 0) {
            steps.addAndGet(passed);
        }
    }

    boolean isBelow(long limitBytes) {
        return (steps.get() + STRIPES) * stepBytes < limitBytes || sum() < limitBytes;
    }

    long sum() {
        long sum = 0;
        for (int stripe = 0; stripe < STRIPES; stripe++) {
            sum += stripes.get(at(stripe));
        }
        return sum;
    }

    /** The first stripe keeps its distance from the array's length, which every access reads. */
    private static int at(int stripe) {
        return (stripe + 1) * SPACING;
    }
}
