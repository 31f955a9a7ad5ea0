package io.moldau.broker.snapshot;

import io.moldau.broker.log.FutureLog;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Role;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.relations.PartitionRow;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One replica on this broker, with its log.
 *
 * @param topicId null if it is unknown
 * @param minInSyncReplicas as configured; a partition with fewer replicas needs all of them
 * @param logDir the log directory, as in {@code log.dirs}
 * @param sizeInBytes of all segments, without their indexes
 * @param lastStableOffset exclusive end of what consumers of committed records may read
 * @param endOffset exclusive
 * @param lag records behind the high watermark in the leader's last response
 * @param producers how many idempotent producers the log remembers
 * @param openSinceMs the earliest last write among the producers with an open transaction; {@link Long#MAX_VALUE}
 *     without open transactions
 * @param isDamaged whether the log is not compacted because of damage
 * @param future the copy in the log directory to which it is moving, or null
 */
public record ReplicaRow(
        TopicPartition partition,
        @Nullable Uuid topicId,
        Role role,
        int minInSyncReplicas,
        String logDir,
        boolean isOnline,
        long sizeInBytes,
        int segments,
        long logStartOffset,
        long highWatermark,
        long lastStableOffset,
        long endOffset,
        long lag,
        int producers,
        long openSinceMs,
        boolean isDamaged,
        @Nullable FutureLog future) {

    /** Stands for the leader where its id does not matter. */
    private static final int ANY_BROKER = 0;

    /** Describes a replica; on its loop. */
    static ReplicaRow of(Partition partition) {
        Log log = partition.log();
        return new ReplicaRow(
                partition.id(),
                log.topicId(),
                partition.role(),
                log.config().minInSyncReplicas(),
                log.dir().name(),
                log.dir().isOnline(),
                log.sizeInBytes(),
                log.segmentCount(),
                log.logStartOffset(),
                log.highWatermark(),
                log.lastStableOffset(),
                log.endOffset(),
                partition.lag(),
                log.producerCount(),
                partition.isResting() ? Long.MAX_VALUE : log.producers().openSinceMs(),
                !partition.isResting() && log.compaction().isDamaged(),
                log.future());
    }

    public boolean isLeader() {
        return role instanceof Role.Leader;
    }

    /** The assigned brokers; empty unless this replica leads. */
    public List<Integer> replicas() {
        return role instanceof Role.Leader leader ? leader.replicas() : List.of();
    }

    /** The brokers in the ISR that the controller has confirmed; empty unless this replica leads. */
    public List<Integer> isr() {
        return role instanceof Role.Leader leader ? leader.isr() : List.of();
    }

    /** Whether this replica leads while a reassignment adds others. */
    public boolean isReassigning() {
        return role instanceof Role.Leader leader && !leader.adding().isEmpty();
    }

    /** Whether replicas are missing in the ISR. */
    public boolean isUnderReplicated() {
        return asPartition(ANY_BROKER).isUnderReplicated();
    }

    /** Whether too few replicas are in sync for producers with acks=all. */
    public boolean isUnderMinIsr() {
        return asPartition(ANY_BROKER).isUnderMinIsr();
    }

    /** Whether the loss of one more in-sync replica would stop producers with acks=all. */
    public boolean isAtMinIsr() {
        return isLeader() && isr().size() == asPartition(ANY_BROKER).minIsr();
    }

    /** The partition as its leader knows it, which is the broker of this replica. */
    public PartitionRow asPartition(int leader) {
        return new PartitionRow(partition, topicId, leader, role.leaderEpoch(), replicas(), isr(), minInSyncReplicas);
    }
}
