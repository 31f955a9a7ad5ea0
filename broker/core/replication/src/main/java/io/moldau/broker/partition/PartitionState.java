package io.moldau.broker.partition;

import io.moldau.broker.log.store.ReplicaStatus;
import io.moldau.broker.partition.Role.Follower;
import io.moldau.broker.partition.Role.Leader;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * The state of one partition that the controller assigns with LeaderAndIsr.
 *
 * @param leader a broker id, or −1 for none
 * @param partitionEpoch the version of the partition's state in the metadata store
 * @param adding the replicas that a reassignment adds
 * @param unclean whether the leader was elected from outside the ISR
 * @param uncleanEpoch the last leader epoch whose leader may have lacked acknowledged records, or −1 if none is known
 * @param restartEpoch the last leader epoch that began with an in-sync replica whose broker had been killed, or −1
 */
public record PartitionState(
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> isr,
        List<Integer> replicas,
        List<Integer> adding,
        boolean unclean,
        int uncleanEpoch,
        int restartEpoch) {

    public PartitionState {
        uncleanEpoch = unclean ? leaderEpoch : uncleanEpoch;
    }

    static PartitionState of(LeaderAndIsrPartitionState state) {
        return new PartitionState(
                state.leader(),
                state.leaderEpoch(),
                state.partitionEpoch(),
                state.isr(),
                state.replicas(),
                state.addingReplicas(),
                state.leaderRecoveryState() == LeaderRecoveryState.RECOVERING.id(),
                state.uncleanEpoch(),
                state.restartEpoch());
    }

    /**
     * What the controller knows of the replica on a broker. One that is being added counts as new until it is in sync:
     * until then its log may be deleted and created again.
     */
    ReplicaStatus statusOf(int brokerId) {
        if (isr.contains(brokerId)) {
            return ReplicaStatus.IN_SYNC;
        } else if (adding.contains(brokerId)) {
            return ReplicaStatus.NEW;
        }
        if (leader >= 0) {
            return ReplicaStatus.BEHIND;
        }
        return replicas.size() > 1 ? ReplicaStatus.WITHOUT_LEADER : ReplicaStatus.ALONE;
    }

    /** For a leader that has turned out to lack records. */
    PartitionState asUnclean() {
        return new PartitionState(
                leader, leaderEpoch, partitionEpoch, isr, replicas, adding, true, uncleanEpoch, restartEpoch);
    }

    Leader asLeader() {
        return new Leader(leaderEpoch, partitionEpoch, replicas, isr, adding);
    }

    Follower asFollower() {
        return new Follower(leaderEpoch, partitionEpoch, leader);
    }

    /** This state with lists that other partitions share. */
    PartitionState sharing(UnaryOperator<List<Integer>> shared) {
        return new PartitionState(
                leader,
                leaderEpoch,
                partitionEpoch,
                shared.apply(isr),
                shared.apply(replicas),
                shared.apply(adding),
                unclean,
                uncleanEpoch,
                restartEpoch);
    }
}
