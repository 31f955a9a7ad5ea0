package io.moldau.admin;

import io.moldau.protocol.wire.Uuid;
import java.util.List;

/**
 * A topic according to the cluster's metadata.
 *
 * @param id {@link Uuid#ZERO} from a cluster without topic ids
 * @param internal whether it is an internal topic
 * @param partitions by number, at least one
 */
public record TopicDescription(String name, Uuid id, boolean internal, List<PartitionDescription> partitions) {

    /**
     * One partition.
     *
     * @param leader the id of the leader; -1 when there is none
     * @param leaderEpoch -1 when the cluster does not report it
     * @param replicas the brokers with replicas, the preferred leader first
     * @param inSync the in-sync replicas
     */
    public record PartitionDescription(
            int partition, int leader, int leaderEpoch, List<Integer> replicas, List<Integer> inSync) {

        /** Whether the partition has no leader. */
        public boolean isOffline() {
            return leader < 0;
        }

        /** Whether a replica is not in sync. */
        public boolean isUnderReplicated() {
            return inSync.size() < replicas.size();
        }
    }

    /** The number of replicas of each partition. */
    public int replicationFactor() {
        return partitions.get(0).replicas().size();
    }
}
