package io.moldau.controller.policy;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ClusterChange.AssignmentStored;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/** Decides on requests for more partitions of topics. */
public final class PartitionCreation {

    private final ClusterImage image;
    private final RandomGenerator random;
    private final Decision.Builder builder = new Decision.Builder();
    private int partitionsLeft = TopicCreation.MAX_PARTITIONS_PER_REQUEST;

    private PartitionCreation(ClusterImage image, RandomGenerator random) {
        this.image = image;
        this.random = random;
    }

    /**
     * Answers each request separately, in order. A result holds the topic's name.
     *
     * @param validateOnly check everything and write nothing
     */
    public static Decision<List<Result<String>>> decide(
            ClusterImage image, List<NewPartitions> requests, boolean validateOnly, RandomGenerator random) {
        PartitionCreation creation = new PartitionCreation(image, random);
        List<Result<String>> results = new ArrayList<>(requests.size());
        for (NewPartitions request : requests) {
            results.add(creation.grow(request));
        }
        return validateOnly ? Decision.none(results) : creation.builder.answer(results);
    }

    private Result<String> grow(NewPartitions request) {
        TopicImage topic = image.topic(request.topic());
        if (topic == null) {
            return Result.rejected(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic of this name");
        } else if (image.deleting().contains(request.topic())) {
            return Result.rejected(ErrorCode.INVALID_TOPIC_EXCEPTION, "the topic is being deleted");
        }
        Optional<Rejection> rejection = check(topic, request);
        if (rejection.isPresent()) {
            return new Result<>(null, rejection.get());
        }
        int before = topic.partitions().size();
        List<List<Integer>> placed = request.assignments().isEmpty()
                ? new ReplicaPlacement(image.brokers().values())
                        .place(before, request.count() - before, replicationFactor(topic), random)
                : request.assignments();
        Map<Integer, Assignment> assignments = topic.assignments();
        List<PartitionImage> added = new ArrayList<>(placed.size());
        for (List<Integer> replicas : placed) {
            int partition = before + added.size();
            assignments.put(partition, Assignment.of(replicas));
            added.add(new PartitionImage(partition, Assignment.of(replicas), null));
        }
        byte[] node = new TopicNode(topic.id(), assignments).encode();
        Optional<Rejection> tooLarge = TopicCreation.checkSize(node, assignments.size());
        partitionsLeft -= added.size();
        if (tooLarge.isPresent()) {
            return new Result<>(null, tooLarge.get());
        }
        builder.write(StoreOp.set(StorePaths.topic(topic.name()), node, topic.znodeVersion()))
                .change(new AssignmentStored(topic.name(), topic.znodeVersion() + 1))
                .change(new PartitionsSet(topic.name(), added, true));
        PartitionWrites.create(builder, image, topic.name(), added, Set.of());
        return Result.of(topic.name());
    }

    private Optional<Rejection> check(TopicImage topic, NewPartitions request) {
        int before = topic.partitions().size();
        int added = request.count() - before;
        boolean reassigning = topic.partitions().values().stream()
                .anyMatch(partition -> !partition.assignment().isSettled());
        if (added <= 0) {
            return reject(
                    ErrorCode.INVALID_PARTITIONS,
                    "the topic has " + before + " partitions already, and " + request.count() + " were requested");
        } else if (added > partitionsLeft) {
            return reject(
                    ErrorCode.INVALID_PARTITIONS,
                    "one request adds at most " + TopicCreation.MAX_PARTITIONS_PER_REQUEST + " partitions");
        } else if (reassigning) {
            return reject(ErrorCode.REASSIGNMENT_IN_PROGRESS, "partitions of the topic are being reassigned");
        } else if (!request.isAssigned()) {
            return replicationFactor(topic) <= image.brokers().size()
                    ? Optional.empty()
                    : reject(
                            ErrorCode.INVALID_REPLICATION_FACTOR,
                            "replication factor " + replicationFactor(topic) + " needs as many brokers; "
                                    + image.brokers().size() + " are alive");
        } else if (request.assignments().size() != added) {
            return reject(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    added + " new partitions need as many assignments, not "
                            + request.assignments().size());
        } else if (request.assignments().get(0).size() != replicationFactor(topic)) {
            return reject(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "the partitions of this topic have " + replicationFactor(topic) + " replicas each");
        }
        return ReplicaPlacement.problemOf(request.assignments(), image)
                .map(problem -> new Rejection(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem));
    }

    private static int replicationFactor(TopicImage topic) {
        return topic.partitions().values().iterator().next().replicas().size();
    }

    private static Optional<Rejection> reject(ErrorCode error, String message) {
        return Optional.of(new Rejection(error, message));
    }
}
