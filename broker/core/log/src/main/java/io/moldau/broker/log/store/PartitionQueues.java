package io.moldau.broker.log.store;

import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs asynchronous tasks one after the other per partition: the creation of a log waits for the deletion of its
 * predecessor. Bounded by the pending requests. For one loop.
 */
final class PartitionQueues {
    /** The tasks that wait, for each partition that has a task running. */
    private final Map<TopicPartition, ArrayDeque<Runnable>> waiting = new HashMap<>();

    private long finishedTasks;

    /** Runs the task now, or once the tasks before it have {@link #finished}. */
    void enqueue(TopicPartition partition, Runnable task) {
        ArrayDeque<Runnable> queue = waiting.get(partition);
        if (queue != null) {
            queue.add(task);
            return;
        }
        waiting.put(partition, new ArrayDeque<>());
        task.run();
    }

    long finishedTasks() {
        return finishedTasks;
    }

    /** Whether a task of the partition is running. */
    boolean isBusy(TopicPartition partition) {
        return waiting.containsKey(partition);
    }

    /** The running task of the partition has ended. */
    void finished(TopicPartition partition) {
        finishedTasks++;
        ArrayDeque<Runnable> queue = waiting.remove(partition);
        if (queue != null && !queue.isEmpty()) {
            Runnable next = queue.remove();
            waiting.put(partition, queue);
            next.run();
        }
    }
}
