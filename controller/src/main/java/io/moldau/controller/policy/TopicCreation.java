package io.moldau.controller.policy;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ClusterChange.ConfigSet;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** Decides on new topics: checks the requests, places replicas and elects the first leaders. */
public final class TopicCreation {

    /** More in one request is probably a mistake, and would block the controller for a long time. */
    static final int MAX_PARTITIONS_PER_REQUEST = 100_000;

    /** Less than a node may have: a reassignment names the old and the new replicas. */
    private static final int MAX_ASSIGNMENT_BYTES = TransactionSize.MAX_NODE_BYTES * 9 / 10;

    /** The names of all topics are one response of the store, of which a broker accepts four megabytes. */
    private static final int MAX_LISTING_BYTES = 4_000_000;

    private final ClusterImage image;
    private final RandomGenerator random;
    private final Decision.Builder builder = new Decision.Builder();
    /** The existing topics by their name in metrics. */
    private final Map<String, String> names = new HashMap<>();

    private int partitionsLeft = MAX_PARTITIONS_PER_REQUEST;
    private int listingBytes;

    private TopicCreation(ClusterImage image, RandomGenerator random) {
        this.image = image;
        this.random = random;
        image.topics().keySet().forEach(name -> names.put(TopicNames.inMetrics(name), name));
        listingBytes = image.topics().keySet().stream()
                .mapToInt(TopicCreation::listedBytes)
                .sum();
    }

    /**
     * Answers each request separately, in order. A result holds the topic as created, or as it would be.
     *
     * @param validateOnly check everything and write nothing
     */
    public static Decision<List<Result<TopicImage>>> decide(
            ClusterImage image, List<NewTopic> topics, boolean validateOnly, RandomGenerator random) {
        TopicCreation creation = new TopicCreation(image, random);
        List<Result<TopicImage>> results = new ArrayList<>(topics.size());
        for (NewTopic topic : topics) {
            results.add(creation.create(topic));
        }
        return validateOnly ? Decision.none(results) : creation.builder.answer(results);
    }

    private Result<TopicImage> create(NewTopic topic) {
        Optional<Rejection> rejection = check(topic);
        if (rejection.isPresent()) {
            return new Result<>(null, rejection.get());
        }
        Map<Integer, Assignment> assignments = assign(topic);
        Uuid id = topic.id() == null ? newTopicId(random) : topic.id();
        byte[] node = new TopicNode(id, assignments).encode();
        Optional<Rejection> tooLarge = checkSize(node, assignments.size());
        // Also for a topic that is too large: its placement has taken as long.
        partitionsLeft -= assignments.size();
        if (tooLarge.isPresent()) {
            return new Result<>(null, tooLarge.get());
        }
        TopicImage created = TopicImage.assigned(topic.name(), id, 0, assignments);
        writeConfig(topic);
        builder.write(StoreOp.create(StorePaths.topic(topic.name()), node))
                .change(new TopicSet(created))
                .write(StoreOp.create(StorePaths.partitions(topic.name()), StoreOp.NO_DATA));
        PartitionWrites.create(
                builder, image, topic.name(), created.partitions().values(), Set.of(), topic.leaderEpoch());
        names.put(TopicNames.inMetrics(topic.name()), topic.name());
        listingBytes += listedBytes(topic.name());
        return Result.of(created);
    }

    private static int listedBytes(String name) {
        return Integer.BYTES + name.length();
    }

    /** Refuses the node of a topic with too many partitions or replicas. */
    static Optional<Rejection> checkSize(byte[] node, int partitions) {
        return TransactionSize.problemOf("the replicas of " + partitions + " partitions", node, MAX_ASSIGNMENT_BYTES)
                .map(problem -> new Rejection(
                        ErrorCode.INVALID_PARTITIONS,
                        problem + ": such a topic has at most about "
                                + (long) partitions * MAX_ASSIGNMENT_BYTES / node.length / 100 * 100 + " partitions"));
    }

    private Optional<Rejection> check(NewTopic topic) {
        String name = topic.name();
        Optional<String> badName = TopicNames.problemOf(name);
        if (badName.isPresent()) {
            return reject(ErrorCode.INVALID_TOPIC_EXCEPTION, badName.get());
        } else if (image.deleting().contains(name)) {
            return reject(ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + name + " is still being deleted");
        }
        TopicImage namesake = topic.id() == null ? null : image.topic(topic.id());
        if (namesake != null) {
            return reject(ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + namesake.name() + " has the id " + topic.id());
        }
        String other = names.get(TopicNames.inMetrics(name));
        if (image.topic(name) != null || name.equals(other)) {
            return reject(ErrorCode.TOPIC_ALREADY_EXISTS, "topic " + name + " already exists");
        } else if (other != null) {
            return reject(
                    ErrorCode.INVALID_TOPIC_EXCEPTION,
                    "topic " + name + " differs from " + other
                            + " only in '.' and '_', which are the same in metric names");
        }
        if (Math.max(topic.partitions(), topic.assignments().size()) > partitionsLeft) {
            return reject(
                    ErrorCode.INVALID_PARTITIONS,
                    "one request creates at most " + MAX_PARTITIONS_PER_REQUEST + " partitions");
        }
        if (listingBytes + listedBytes(name) > MAX_LISTING_BYTES) {
            return reject(
                    ErrorCode.POLICY_VIOLATION,
                    "the metadata store cannot list more topics: their names take at most " + MAX_LISTING_BYTES
                            + " bytes together");
        }
        return (topic.assignments().isEmpty() ? checkCounts(topic) : checkAssignments(topic))
                .or(() -> TransactionSize.problemOf("the settings", ConfigNode.encode(topic.configs()))
                        .map(problem -> new Rejection(ErrorCode.INVALID_CONFIG, problem)));
    }

    private Optional<Rejection> checkCounts(NewTopic topic) {
        int liveBrokers = image.brokers().size();
        if (topic.partitions() < 1) {
            return reject(ErrorCode.INVALID_PARTITIONS, "a topic has at least 1 partition, not " + topic.partitions());
        } else if (topic.replicationFactor() < 1) {
            return reject(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "a partition has at least 1 replica, not " + topic.replicationFactor());
        } else if (topic.replicationFactor() > liveBrokers) {
            return reject(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    "replication factor " + topic.replicationFactor() + " needs as many brokers; " + liveBrokers
                            + " are alive");
        }
        return Optional.empty();
    }

    private Optional<Rejection> checkAssignments(NewTopic topic) {
        Map<Integer, List<Integer>> assignments = topic.assignments();
        if (topic.partitions() != -1 || topic.replicationFactor() != -1) {
            return reject(
                    ErrorCode.INVALID_REQUEST,
                    "with an assignment, partition count and replication factor must both be -1");
        }
        for (int partition = 0; partition < assignments.size(); partition++) {
            if (!assignments.containsKey(partition)) {
                return reject(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "partitions are numbered from 0 without gaps; " + partition + " is missing");
            }
        }
        return ReplicaPlacement.problemOf(new TreeMap<>(assignments).values(), image)
                .map(problem -> new Rejection(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem));
    }

    private Map<Integer, Assignment> assign(NewTopic topic) {
        Map<Integer, Assignment> assignments = new TreeMap<>();
        if (!topic.assignments().isEmpty()) {
            topic.assignments().forEach((partition, replicas) -> assignments.put(partition, Assignment.of(replicas)));
            return assignments;
        }
        List<List<Integer>> placed = new ReplicaPlacement(image.brokers().values())
                .place(0, topic.partitions(), topic.replicationFactor(), random);
        for (int partition = 0; partition < placed.size(); partition++) {
            assignments.put(partition, Assignment.of(placed.get(partition)));
        }
        return assignments;
    }

    /** Writes the settings before the topic, so that no broker creates a log without them. */
    private void writeConfig(NewTopic topic) {
        ConfigEntity entity = ConfigEntity.topic(topic.name());
        boolean exists = image.configs().containsKey(entity);
        if (topic.configs().isEmpty() && !exists) {
            return;
        }
        String path = StorePaths.config(entity);
        byte[] data = ConfigNode.encode(topic.configs());
        builder.write(exists ? StoreOp.set(path, data, StoreOp.ANY_VERSION) : StoreOp.create(path, data))
                .write(ConfigChangeNode.notification(entity))
                .change(new ConfigSet(entity, topic.configs()));
    }

    static Uuid newTopicId(RandomGenerator random) {
        return new Uuid(random.nextLong(), random.nextLong());
    }

    private static Optional<Rejection> reject(ErrorCode error, String message) {
        return Optional.of(new Rejection(error, message));
    }
}
