package io.moldau.broker.api.topics;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.ReplicaPlacement;
import io.moldau.controller.policy.TopicNames;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.ConfigChangeNode;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Creates a topic by writing its settings and assignment to the store, where the controller finds it. Kafka's brokers
 * auto-create topics this way, so the ACLs of a cluster need not allow its brokers to send CreateTopics.
 */
public final class TopicWriter {

    private final MetadataStore store;
    private final Loop storeLoop;
    private final RandomGenerator random;
    private final @Nullable TopicPolicy policy;

    public TopicWriter(MetadataStore store, Loop storeLoop, RandomGenerator random) {
        this(store, storeLoop, random, null);
    }

    /** Creates only the topics that {@code policy} accepts, if there is one; its loop must be {@code storeLoop}. */
    public TopicWriter(MetadataStore store, Loop storeLoop, RandomGenerator random, @Nullable TopicPolicy policy) {
        this.policy = policy;
        this.store = store;
        this.storeLoop = storeLoop;
        this.random = random;
    }

    /**
     * Creates a topic on the live brokers of {@code image}. Any thread.
     *
     * @param client for whom the policy is asked
     * @param topic has a valid name and no assignment
     * @param done receives NONE, or the error and its explanation; at once or on the store's loop
     */
    void create(String client, NewTopic topic, MetadataImage image, BiConsumer<ErrorCode, String> done) {
        String inMetrics = TopicNames.inMetrics(topic.name());
        if (topic.replicationFactor() > image.brokers().size()) {
            done.accept(ErrorCode.INVALID_REPLICATION_FACTOR, "fewer brokers are alive than it needs replicas");
        } else if (image.topics().keySet().stream()
                .anyMatch(other -> !other.equals(topic.name())
                        && TopicNames.inMetrics(other).equals(inMetrics))) {
            done.accept(ErrorCode.INVALID_TOPIC_EXCEPTION, "it differs from another topic only in '.' and '_'");
        } else {
            Runnable write = () -> write(topic, image, outcome -> done.accept(errorOf(outcome), outcome.toString()));
            if (policy == null) {
                storeLoop.run(write);
            } else {
                policy.checkAutomatic(
                        client,
                        topic,
                        refusal -> refusal.ifPresentOrElse(
                                e -> done.accept(e.error(), String.valueOf(e.getMessage())), write));
            }
        }
    }

    /** Why the policy has refused this topic a moment ago, or null. */
    @Nullable
    ErrorCode lastRefusal(String topic) {
        return policy == null ? null : policy.lastRefusal(topic);
    }

    private void write(NewTopic topic, MetadataImage image, Consumer<Outcome<?>> done) {
        Map<Integer, Assignment> assignments = new TreeMap<>();
        new ReplicaPlacement(image.brokers().values())
                .place(0, topic.partitions(), topic.replicationFactor(), random)
                .forEach(replicas -> assignments.put(assignments.size(), Assignment.of(replicas)));
        TopicNode node = new TopicNode(new Uuid(random.nextLong(), random.nextLong()), assignments);
        ConfigEntity entity = ConfigEntity.topic(topic.name());
        String path = StorePaths.config(entity);
        byte[] settings = ConfigNode.encode(topic.configs());
        String mark = StorePaths.deletion(topic.name());
        BulkRead.nodes(store, List.of(path, mark), leftOver -> {
            if (!leftOver.isDone()) {
                done.accept(leftOver);
                return;
            }
            if (leftOver.value().containsKey(mark)) {
                // A controller removes the mark last. If it fails before that, its successor deletes the new topic.
                done.accept(Outcome.refused(StoreError.NODE_EXISTS, mark));
                return;
            }
            store.commit(
                    List.of(
                            leftOver.value().containsKey(path)
                                    ? StoreOp.set(path, settings, StoreOp.ANY_VERSION)
                                    : StoreOp.create(path, settings),
                            ConfigChangeNode.notification(entity),
                            StoreOp.create(StorePaths.topic(topic.name()), node.encode())),
                    done::accept);
        });
    }

    private static ErrorCode errorOf(Outcome<?> outcome) {
        return outcome.error()
                .map(error -> error == StoreError.NODE_EXISTS
                        ? ErrorCode.TOPIC_ALREADY_EXISTS
                        : ErrorCode.UNKNOWN_SERVER_ERROR)
                .orElse(ErrorCode.NONE);
    }
}
