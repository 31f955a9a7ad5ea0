package io.moldau.controller.policy;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterChange.AssignmentStored;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterChange.ReplicasRemoved;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Optional;

/**
 * An operator's order that sets the replicas and the leader of one partition, whatever its ISR says.
 *
 * @param topicId the order fails if the topic has another
 * @param expectedLeaderEpoch the order fails if the partition has another; −1 for any
 * @param replicas the preferred leader first; empty to keep them. One that is left out deletes its log, which is
 *     allowed only with a leader
 * @param leader becomes the only in-sync replica; −1 suspends the partition: it has no leader until an operator
 *     elects one
 * @param minLeaderEpoch the new leader epoch is higher than this one, and than the current one
 */
public record PartitionOverride(
        TopicPartition partition,
        Uuid topicId,
        int expectedLeaderEpoch,
        List<Integer> replicas,
        int leader,
        int minLeaderEpoch) {

    public PartitionOverride {
        replicas = List.copyOf(replicas);
    }

    /** The result holds the new leader epoch. */
    public Decision<Result<Integer>> decide(ClusterImage image) {
        TopicImage topic = image.topic(partition.topic());
        PartitionImage before = Reassignment.find(image, partition);
        LeaderAndIsr now = before == null ? null : before.leadership();
        if (topic == null || before == null) {
            return reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no such partition");
        } else if (!topic.id().equals(topicId)) {
            return reject(ErrorCode.INCONSISTENT_TOPIC_ID, "the topic has the id " + topic.id() + ", not " + topicId);
        } else if (now == null) {
            return reject(ErrorCode.LEADER_NOT_AVAILABLE, "the partition never had a leader");
        } else if (expectedLeaderEpoch >= 0 && expectedLeaderEpoch != now.leaderEpoch()) {
            return reject(
                    ErrorCode.FENCED_LEADER_EPOCH,
                    "the leader epoch is " + now.leaderEpoch() + ", not " + expectedLeaderEpoch);
        } else if (!before.assignment().isSettled()) {
            return reject(ErrorCode.REASSIGNMENT_IN_PROGRESS, "the partition is being reassigned");
        } else if (minLeaderEpoch > LogEnd.MAX_EPOCH) {
            return reject(ErrorCode.INVALID_REQUEST, "leader epoch " + minLeaderEpoch + " leaves too few higher ones");
        }
        List<Integer> target = replicas.isEmpty() ? before.replicas() : replicas;
        List<Integer> dropped =
                before.replicas().stream().filter(id -> !target.contains(id)).toList();
        boolean suspends = leader == LeaderAndIsr.NO_LEADER;
        Optional<String> problem = Reassignment.problemOf(image, target, before.assignment());
        if (problem.isPresent()) {
            return reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem.get());
        } else if (suspends && !dropped.isEmpty()) {
            return reject(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "a partition without a leader keeps its replicas on " + dropped);
        } else if (!suspends && !target.contains(leader)) {
            return reject(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT, "broker " + leader + " is not among the replicas " + target);
        } else if (!suspends && !image.isLive(leader)) {
            return reject(ErrorCode.BROKER_NOT_AVAILABLE, "broker " + leader + " is not alive");
        }
        int by = image.controllerEpoch();
        LeaderAndIsr next = (suspends ? now.suspended(by) : now.uncleanly(leader, by)).above(minLeaderEpoch);
        List<PartitionImage> after = List.of(new PartitionImage(partition.partition(), Assignment.of(target), next));
        Decision.Builder builder = new Decision.Builder();
        if (!target.equals(before.replicas())) {
            byte[] node = new TopicNode(topicId, topic.with(after).assignments()).encode();
            builder.write(StoreOp.set(StorePaths.topic(topic.name()), node, topic.znodeVersion()))
                    .change(new AssignmentStored(topic.name(), topic.znodeVersion() + 1));
        }
        builder.write(PartitionWrites.update(topic.name(), partition.partition(), next));
        if (!suspends && image.offlineOn(leader).contains(partition)) {
            // It may have its log by now; if not, it answers LeaderAndIsr with a storage error again.
            builder.change(new ClusterChange.ReplicasReported(leader, List.of(partition), true));
        }
        builder.change(new PartitionsSet(topic.name(), after, false));
        if (!dropped.isEmpty()) {
            builder.change(new ReplicasRemoved(topic.name(), partition.partition(), dropped));
        }
        return builder.answer(Result.of(next.leaderEpoch()));
    }

    private static Decision<Result<Integer>> reject(ErrorCode error, String message) {
        return Decision.none(Result.rejected(error, message));
    }
}
