package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Moves replicas and leadership between brokers. Futures fail as described in {@link Admin}. */
public interface PartitionAdmin {

    /**
     * A reassignment in progress.
     *
     * @param replicas the current replicas, including the adding and the removing ones; the preferred leader first
     * @param adding brokers whose new replica is still copying
     * @param removing brokers that lose their replica when all new ones are in sync
     */
    record Reassignment(List<Integer> replicas, List<Integer> adding, List<Integer> removing) {

        /** The replicas before the reassignment. */
        public List<Integer> source() {
            return replicas.stream().filter(id -> !adding.contains(id)).toList();
        }

        /** The replicas after the reassignment. */
        public List<Integer> target() {
            return replicas.stream().filter(id -> !removing.contains(id)).toList();
        }
    }

    /** Every reassignment in progress, by partition. */
    CompletableFuture<Map<TopicPartition, Reassignment>> reassignments();

    /**
     * Begins to move partitions to other brokers; a partition that is moving already changes its target.
     *
     * @param targets the brokers of each partition, the preferred leader first
     * @return the partitions that the controller refused, with the reason; empty if it accepted all
     */
    CompletableFuture<Map<TopicPartition, ApiException>> reassign(Map<TopicPartition, List<Integer>> targets);

    /**
     * Cancels reassignments: the partitions return to the replicas that they had before.
     *
     * @return the partitions that the controller refused, with the reason, such as that they were not moving
     */
    CompletableFuture<Map<TopicPartition, ApiException>> cancel(Collection<TopicPartition> partitions);

    /**
     * Elects leaders.
     *
     * @param unclean whether a replica outside the ISR may lead a partition without a leader, and lose records;
     *     otherwise the preferred leader takes over
     * @return the partitions without a new leader, with the reason, which may be that none was needed
     */
    CompletableFuture<Map<TopicPartition, ApiException>> elect(Collection<TopicPartition> partitions, boolean unclean);

    /**
     * Says what an unclean election would do with each partition, and changes nothing. Needs ALTER on the cluster, like
     * the election. Fails with UNSUPPORTED_VERSION if the controller is Kafka or of a release that compares no logs.
     */
    default CompletableFuture<Map<TopicPartition, ElectionPlan>> planUncleanElection(
            Collection<TopicPartition> partitions) {
        return CompletableFuture.failedFuture(new ApiException(ErrorCode.UNSUPPORTED_VERSION));
    }
}
