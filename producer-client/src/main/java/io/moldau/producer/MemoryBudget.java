package io.moldau.producer;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the bytes of all records that have not completed ({@code buffer.memory}). When the budget is used up, threads
 * wait in the order in which they came, so that small records do not starve a large one. Safe for all threads.
 *
 * <p>Charges in units, so that small records pay for their bookkeeping; batches under construction and their compressed
 * form may briefly take as much again.
 */
final class MemoryBudget {
    /** The unit of accounting, about the size of the bookkeeping for the smallest record. */
    static final int UNIT_BYTES = 64;

    private final int totalUnits;
    private final Semaphore free;
    private final AtomicInteger contenders = new AtomicInteger();

    // Used by the producer's loop only.
    private boolean withholding;
    private int withheldUnits;

    MemoryBudget(long bytes) {
        this.totalUnits = (int) Math.min(Integer.MAX_VALUE, bytes / UNIT_BYTES);
        this.free = new Semaphore(totalUnits, true);
    }

    /** The units that are charged for this many bytes. */
    static int units(int bytes) {
        return (int) (((long) bytes + UNIT_BYTES - 1) / UNIT_BYTES);
    }

    /** Whether the whole budget has this many units. */
    boolean couldHold(int units) {
        return units <= totalUnits;
    }

    /** Takes units from the budget if they are free and no thread waits for memory; returns whether it did. */
    boolean tryAcquire(int units) throws InterruptedException {
        // Without a timeout, the semaphore would ignore its queue.
        return free.tryAcquire(units, 0, TimeUnit.MILLISECONDS);
    }

    /**
     * Takes units from the budget, and waits until other records return theirs if necessary.
     *
     * @param maxWaitMs 0 to not wait
     * @param onContended runs before the wait, when {@link #isContended} is already true
     * @return whether the units were taken
     */
    boolean acquire(int units, long maxWaitMs, Runnable onContended) throws InterruptedException {
        contenders.incrementAndGet();
        try {
            onContended.run();
            return free.tryAcquire(units, maxWaitMs, TimeUnit.MILLISECONDS);
        } finally {
            contenders.decrementAndGet();
        }
    }

    /** Returns what {@link #acquire} took; on the producer's loop. */
    void release(int units) {
        if (withholding) {
            withheldUnits += units;
        } else {
            free.release(units);
        }
    }

    /** Runs a task on the producer's loop, and wakes a waiting thread once for all that the task releases. */
    void releaseTogether(Runnable task) {
        withholding = isContended();
        try {
            task.run();
        } finally {
            withholding = false;
            free.release(withheldUnits);
            withheldUnits = 0;
        }
    }

    /** Whether a thread waits for memory: a reason to send batches that are not full. */
    boolean isContended() {
        return contenders.get() > 0;
    }

    /** How many threads wait for memory. */
    int waitingThreads() {
        return free.getQueueLength();
    }

    /** The bytes of the whole budget. */
    long totalBytes() {
        return (long) totalUnits * UNIT_BYTES;
    }

    /** The bytes that are available now. */
    long freeBytes() {
        return (long) free.availablePermits() * UNIT_BYTES;
    }
}
