package io.moldau.broker.metadata;

import java.util.List;

/** One partition, as in the controller's last request. */
public record PartitionMetadata(
        int partition,
        int leader,
        int leaderEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> offlineReplicas) {

    /** Whether the partition has a leader, alive or not. */
    public boolean hasLeader() {
        return leader >= 0;
    }

    PartitionMetadata ledBy(int newLeader, int newLeaderEpoch, List<Integer> newIsr) {
        return new PartitionMetadata(partition, newLeader, newLeaderEpoch, replicas, newIsr, offlineReplicas);
    }
}
