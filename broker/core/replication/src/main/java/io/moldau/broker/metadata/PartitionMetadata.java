package io.moldau.broker.metadata;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicDigest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import java.util.List;

/**
 * One partition, as in the controller's last request. Only {@link HeldTopics} needs the last four components.
 *
 * @param checksum for the {@link TopicDigest}. It is computed on arrival, so that no take-over waits for it
 */
public record PartitionMetadata(
        int partition,
        int leader,
        int leaderEpoch,
        List<Integer> replicas,
        List<Integer> isr,
        List<Integer> offlineReplicas,
        int partitionEpoch,
        int controllerEpoch,
        Details details,
        long checksum) {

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
        this(partition, leader, leaderEpoch, replicas, isr, offlineReplicas, -1, -1, Details.NONE, 0);
    }

    /** @param replicas the state's, as an immutable list that other partitions may share; likewise {@code isr} */
    static PartitionMetadata of(UpdateMetadataPartitionState state, List<Integer> replicas, List<Integer> isr) {
        return new PartitionMetadata(
                        state.partitionIndex(),
                        state.leader(),
                        state.leaderEpoch(),
                        replicas,
                        isr,
                        List.copyOf(state.offlineReplicas()),
                        state.zkVersion(),
                        state.controllerEpoch(),
                        Details.of(state),
                        0)
                .withChecksum();
    }

    private PartitionMetadata withChecksum() {
        return new PartitionMetadata(
                partition,
                leader,
                leaderEpoch,
                replicas,
                isr,
                offlineReplicas,
                partitionEpoch,
                controllerEpoch,
                details,
                TopicDigest.checksumOf(asImage()));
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
