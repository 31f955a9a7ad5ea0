package io.moldau.protocol.relations;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One partition; {@link #VIEW} explains the components.
 *
 * @param leader negative if there is none
 * @param minInSyncReplicas as configured
 */
public record PartitionRow(
        TopicPartition partition,
        @Nullable Uuid topicId,
        int leader,
        int leaderEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        int minInSyncReplicas) {
    public static final View<PartitionRow> VIEW = View.<PartitionRow>named(
                    "partitions", "A partition, as the controller last described it")
            .partition(PartitionRow::partition)
            .text("topic_id", "The id of the topic", PartitionRow::topicId)
            .integer("leader", "The broker that leads it, if one does", row -> row.isOffline() ? null : row.leader)
            .integer("leader_epoch", "Grows with each change of leader", PartitionRow::leaderEpoch)
            .bool(
                    "leader_is_preferred",
                    "Whether the first of its replicas leads",
                    row -> row.replicas.indexOf(row.leader) == 0)
            .integers("replicas", "The assigned brokers, the preferred leader first", PartitionRow::replicas)
            .integers("isr", "The brokers whose replicas are in sync", PartitionRow::isr)
            .integer("replication_factor", "How many replicas are assigned", row -> row.replicas.size())
            .integer("isr_size", "How many replicas are in sync", row -> row.isr.size())
            .integer("min_isr", "How many in-sync replicas a write with acks=all needs", PartitionRow::minIsr)
            .bool("under_replicated", "Whether a replica is not in sync", PartitionRow::isUnderReplicated);

    /** Whether the partition has no leader. */
    public boolean isOffline() {
        return leader < 0;
    }

    /** Whether replicas are missing in the ISR. */
    public boolean isUnderReplicated() {
        return isr.size() < replicas.size();
    }

    /** Whether too few replicas are in sync for producers with acks=all. */
    public boolean isUnderMinIsr() {
        return isr.size() < minIsr();
    }

    /** A partition with fewer replicas than the configured minimum needs all of them. */
    public int minIsr() {
        return Math.min(minInSyncReplicas, replicas.size());
    }
}
