package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Consumer;

/**
 * What the partitions of one shard need from their broker.
 *
 * @param loop owns the shard
 * @param fetchers the replica fetchers of that loop
 * @param observer notified of every role that a partition takes
 * @param metrics counts for all partitions of the broker
 * @param onParked runs when a reply waits, so that its deadline is checked
 * @param onLeading runs when a partition leads followers, so that their lag is checked
 */
record PartitionPorts(
        int brokerId,
        Loop loop,
        Clock clock,
        Replication replication,
        ReplicaFetchers fetchers,
        RoleObserver observer,
        PartitionMetrics metrics,
        Consumer<Partition> onParked,
        Consumer<Partition> onLeading) {

    /** The prefix of log lines about a change of a partition: the broker, the leader epoch and offset. */
    String position(Log log, int leaderEpoch) {
        return "[Broker id=" + brokerId + "] " + log.partition() + " epoch " + leaderEpoch + " offset "
                + log.endOffset();
    }

    long nowMs() {
        return clock.monotonicMs();
    }

    long deadlineMs(int timeoutMs) {
        return nowMs() + Math.max(0, timeoutMs);
    }
}
