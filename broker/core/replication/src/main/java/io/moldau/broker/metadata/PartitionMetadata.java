package io.moldau.broker.metadata;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import java.util.List;

/** One partition, as in the controller's last request. Only {@link HeldTopics} needs the last three components. */
public record PartitionMetadata(
        int partition,
        int leader,
        int leaderEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> offlineReplicas,
        int partitionEpoch,
        int controllerEpoch,
        Details details) {

    /** The rest of {@link Assignment} and {@link LeaderAndIsr}, which Kafka's controller does not send. */
    public record Details(
            List<Integer> adding,
            List<Integer> removing,
            boolean isRecovering,
            List<Integer> lastInSync,
            int uncleanEpoch,
            int restartEpoch) {

        /** Most partitions share this one. */
        static final Details NONE = new Details(List.of(), List.of(), false, List.of(), -1, -1);

        static Details of(UpdateMetadataPartitionState state) {
            boolean hasNone = state.addingReplicas().isEmpty()
                    && state.removingReplicas().isEmpty()
                    && !state.isRecovering()
                    && state.lastInSync().isEmpty()
                    && state.uncleanEpoch() == -1
                    && state.restartEpoch() == -1;
            return hasNone
                    ? NONE
                    : new Details(
                            List.copyOf(state.addingReplicas()),
                            List.copyOf(state.removingReplicas()),
                            state.isRecovering(),
                            List.copyOf(state.lastInSync()),
                            state.uncleanEpoch(),
                            state.restartEpoch());
        }
    }

    /** A partition of which only what clients see is known. */
    public PartitionMetadata(
            int partition,
            int leader,
            int leaderEpoch,
            List<Integer> replicas,
            List<Integer> isr,
            List<Integer> offlineReplicas) {
        this(partition, leader, leaderEpoch, replicas, isr, offlineReplicas, -1, -1, Details.NONE);
    }

    /** Whether the partition has a leader, alive or not. */
    public boolean hasLeader() {
        return leader >= 0;
    }

    PartitionMetadata ledBy(int newLeader, int newLeaderEpoch, List<Integer> newIsr) {
        return new PartitionMetadata(partition, newLeader, newLeaderEpoch, replicas, newIsr, offlineReplicas);
    }

    /** This partition as the controller has it. */
    public PartitionImage asImage() {
        return new PartitionImage(partition, assignment(), leadership());
    }

    Assignment assignment() {
        return new Assignment(replicas, details.adding(), details.removing());
    }

    LeaderAndIsr leadership() {
        return new LeaderAndIsr(
                leader,
                leaderEpoch,
                isr,
                details.isRecovering() ? LeaderRecoveryState.RECOVERING : LeaderRecoveryState.RECOVERED,
                partitionEpoch,
                controllerEpoch,
                details.lastInSync(),
                details.uncleanEpoch(),
                details.restartEpoch());
    }
}
