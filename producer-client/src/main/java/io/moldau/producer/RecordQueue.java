package io.moldau.producer;

import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jctools.queues.atomic.MpscUnboundedAtomicArrayQueue;

/**
 * Carries records from the sending threads to the producer's loop, in each thread's order. The queue has no bound of
 * its own because every record in it holds a part of the {@link MemoryBudget}.
 *
 * <p>Waking a thread costs far more than passing on a record. So the loop is woken at once only when there is about one
 * batch of records; otherwise the first record starts a timer, after which the loop looks into the queue.
 */
final class RecordQueue {
    private static final int CHUNK_RECORDS = 1024;
    /** After this many records the loop serves its sockets before it takes more. */
    private static final int RECORDS_PER_TURN = 1024;
    /** An upper bound for the linger time here: a record of a new topic also has to wait for metadata. */
    private static final long MAX_PICK_UP_MS = 10;
    /** Records are cheaper to take while they are in the processor's cache. */
    private static final int MAX_WAKE_UNITS = 64 * 1024 / MemoryBudget.UNIT_BYTES;

    private final MpscUnboundedAtomicArrayQueue<PendingRecord> queue =
            new MpscUnboundedAtomicArrayQueue<>(CHUNK_RECORDS);
    private final AtomicInteger queuedUnits = new AtomicInteger();
    /** Set while a turn is posted, until it begins. */
    private final AtomicBoolean posted = new AtomicBoolean();
    /** Set while a timer runs; the timer restarts as long as it finds records. */
    private final AtomicBoolean scheduled = new AtomicBoolean();

    private final Loop loop;
    private final long pickUpMs;
    private final int wakeUnits;
    private final Consumer<PendingRecord> sink;
    private final Runnable afterTurn;

    /**
     * @param batchBytes the amount at which the loop does not wait for more
     * @param sink takes each record, on the loop
     * @param afterTurn runs on the loop after the records of a turn
     */
    RecordQueue(Loop loop, long lingerMs, int batchBytes, Consumer<PendingRecord> sink, Runnable afterTurn) {
        this.loop = loop;
        this.pickUpMs = Math.min(lingerMs, MAX_PICK_UP_MS);
        this.wakeUnits = Math.min(MemoryBudget.units(batchBytes), MAX_WAKE_UNITS);
        this.sink = sink;
        this.afterTurn = afterTurn;
    }

    /** Adds a record; any thread. */
    void add(PendingRecord record) {
        queue.offer(record);
        int units = queuedUnits.addAndGet(record.delivery().reservedUnits());
        if (units >= wakeUnits || pickUpMs == 0) {
            wakeNow();
        } else if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
            startTimer();
        }
    }

    /** Makes the loop take all records soon, without waiting for more; any thread. */
    void wakeNow() {
        if (!posted.get() && posted.compareAndSet(false, true)) {
            loop.execute(this::turn);
        }
    }

    /** Takes everything that was added before this call; on the loop. */
    void drainAll() {
        loop.assertOnLoop();
        for (PendingRecord record = queue.poll(); record != null; record = queue.poll()) {
            sink.accept(record);
        }
    }

    private void startTimer() {
        Loop.Timer unused = loop.schedule(pickUpMs, this::onTimer);
    }

    private void onTimer() {
        if (!queue.isEmpty()) {
            turn();
            startTimer();
            return;
        }
        scheduled.set(false);
        // A thread that still saw the timer running may have added a record since.
        if (!queue.isEmpty()) {
            wakeNow();
        }
    }

    private void turn() {
        // Both are cleared before the queue is read, so that a record added after the last poll wakes the loop again.
        posted.set(false);
        queuedUnits.set(0);
        int taken = 0;
        PendingRecord record = queue.poll();
        while (record != null) {
            sink.accept(record);
            taken++;
            record = taken < RECORDS_PER_TURN ? queue.poll() : null;
        }
        if (taken == RECORDS_PER_TURN) {
            wakeNow();
        }
        afterTurn.run();
    }
}
