package io.moldau.broker.coordinator;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Runs the checkpoints of one loop one after the other, because each holds the whole state of a coordinator in memory.
 * Owned by the loop; holds one task per replica at most.
 */
final class CheckpointQueue {

    private final Deque<Runnable> queue = new ArrayDeque<>();
    private boolean isRunning;

    /** Starts a task now, or when the tasks before it are complete. The task calls {@link #complete} at its end. */
    void submit(Runnable task) {
        if (isRunning) {
            queue.addLast(task);
        } else {
            isRunning = true;
            task.run();
        }
    }

    /** Starts the next task. */
    void complete() {
        Runnable next = queue.pollFirst();
        if (next == null) {
            isRunning = false;
        } else {
            next.run();
        }
    }
}
