package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.controller.cluster.StateChanges;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * What the partitions of one shard need from their broker.
 *
 * @param loop owns the shard
 * @param fetchers the replica fetchers of that loop
 * @param observer notified of every role that a partition takes
 * @param metrics counts for all partitions of the broker
 * @param onParked runs when a reply waits, so that its deadline is checked
 * @param onLagPossible runs when a leader has followers that may fall behind, so that their lag is checked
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
        Consumer<Partition> onLagPossible,
        ShardRest rest) {

    /** The prefix of log lines about a change of a partition: the broker, the leader epoch and offset. */
    String position(Log log, int leaderEpoch) {
        return position(log.partition(), leaderEpoch, log.endOffset());
    }

    private String position(TopicPartition partition, int leaderEpoch, long offset) {
        return "[Broker id=" + brokerId + "] " + partition + " epoch " + leaderEpoch + " offset " + offset;
    }

    /** Logs such a line as {@link StateChanges#info} does. */
    void info(Logger logger, Log log, int leaderEpoch, Supplier<String> event) {
        TopicPartition partition = log.partition();
        long offset = log.endOffset();
        StateChanges.info(logger, () -> position(partition, leaderEpoch, offset) + ": " + event.get());
    }

    long nowMs() {
        return clock.monotonicMs();
    }

    long deadlineMs(int timeoutMs) {
        return nowMs() + Math.max(0, timeoutMs);
    }
}
