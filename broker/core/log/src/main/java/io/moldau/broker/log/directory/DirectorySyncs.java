package io.moldau.broker.log.directory;

import io.moldau.broker.log.disk.Disk;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Loop;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The syncs that follow the first records of the logs in one log directory. Any number of logs may get theirs at once,
 * and nobody waits for these syncs: so they take turns, and leave the background's queue and most of its threads to
 * other work. The logs share the syncs of the log directory itself. Any thread.
 */
public final class DirectorySyncs {
    private static final int MAX_TASKS = 2;

    private final Disk disk;

    /** The syncs of the log directory are numbered from 1 as they begin. */
    private final AtomicLong lastBegun = new AtomicLong();

    private final AtomicLong lastCompleted = new AtomicLong();

    /** Starts of tasks; at most one for each log. */
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    /** Only ever tried, so nothing blocks. */
    private final Semaphore turns = new Semaphore(MAX_TASKS);

    DirectorySyncs(Disk disk) {
        this.disk = disk;
    }

    /** Stands for the names that the log directory has now. */
    public long mark() {
        return lastBegun.get();
    }

    /** Makes the names of a {@link #mark} durable, unless a sync has done so. Blocks. */
    public void syncNames(long mark) throws IOException {
        if (lastCompleted.get() <= mark) {
            long number = lastBegun.incrementAndGet();
            disk.syncDirectory("");
            lastCompleted.accumulateAndGet(number, Math::max);
        }
    }

    /** The given threads, for tasks that wait for their turn. */
    public Background inTurn(Background threads) {
        return new Background() {
            @Override
            public <T> void run(Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
                waiting.add(() -> start(threads, work, replyTo, done));
                startNext();
            }
        };
    }

    private void startNext() {
        while (!waiting.isEmpty() && turns.tryAcquire()) {
            Runnable next = waiting.poll();
            if (next == null) {
                turns.release();
            } else {
                next.run();
            }
        }
    }

    /** Work that succeeds passes its turn on by itself, because a busy loop would leave the disk idle meanwhile. */
    private <T> void start(
            Background threads, Callable<T> work, Loop replyTo, BiConsumer<@Nullable T, @Nullable Throwable> done) {
        var hasTurn = new AtomicBoolean(true);
        Runnable passOn = () -> {
            if (hasTurn.getAndSet(false)) {
                turns.release();
                startNext();
            }
        };
        Callable<T> inTurn = () -> {
            T result = work.call();
            passOn.run();
            return result;
        };
        threads.run(inTurn, replyTo, (result, error) -> {
            passOn.run();
            done.accept(result, error);
        });
    }
}
