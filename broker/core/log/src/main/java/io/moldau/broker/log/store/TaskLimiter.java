package io.moldau.broker.log.store;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.IntSupplier;

/** Starts asynchronous tasks in their order, a limited number at a time. For one loop. */
final class TaskLimiter {

    private final IntSupplier limit;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int running;

    TaskLimiter(IntSupplier limit) {
        this.limit = limit;
    }

    /** @param task is followed by {@link #finished}, from a later task of the loop */
    void add(Runnable task) {
        waiting.add(task);
        startTasks();
    }

    /** Ends the turn of a task that has begun. */
    void finished() {
        running--;
        startTasks();
    }

    /** Takes a task out of the queue, or ends its turn if it has begun. */
    void withdraw(Runnable task) {
        if (!waiting.remove(task)) {
            finished();
        }
    }

    private void startTasks() {
        while (running < limit.getAsInt() && !waiting.isEmpty()) {
            running++;
            waiting.remove().run();
        }
    }
}
