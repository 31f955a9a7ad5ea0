package io.moldau.broker.partition;

import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The calls of one shard's leaders to followers that may rest. A call travels in the response to any fetch of that
 * follower's broker, and may get lost, so a leader repeats it. Owned by the shard's loop; at most one call waits for each
 * partition and broker.
 */
public final class FollowerCalls {

    /** A replica fetcher that takes calls: the one on the {@code loop}-th of its broker's {@code loops}. */
    public record Listener(int brokerId, int loop, int loops) {}

    private final Map<Integer, Set<TopicPartition>> calls = new HashMap<>();
    private final Map<Integer, FetchWaiters> waiters = new HashMap<>();

    FollowerCalls() {}

    void call(int brokerId, TopicPartition partition) {
        if (calls.computeIfAbsent(brokerId, first -> new LinkedHashSet<>()).add(partition)) {
            waiters(brokerId).wakeAll();
        }
    }

    /** Drops the calls for a partition that is removed. */
    void forget(TopicPartition partition) {
        calls.values().forEach(waiting -> waiting.remove(partition));
    }

    /** The fetches that wait for the next call to a broker. */
    public FetchWaiters waiters(int brokerId) {
        return waiters.computeIfAbsent(brokerId, first -> new FetchWaiters());
    }

    /** Moves the calls for a listener's partitions into a list. */
    public void take(Listener listener, List<TopicPartition> into) {
        Set<TopicPartition> waiting = calls.get(listener.brokerId());
        if (waiting != null) {
            waiting.removeIf(id -> Partitions.indexOfShard(id, listener.loops()) == listener.loop() && into.add(id));
            if (waiting.isEmpty()) {
                calls.remove(listener.brokerId());
            }
        }
    }
}
