package io.moldau.broker.api.tier;

import io.moldau.broker.api.topics.TopicPolicy;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.broker.tier.restore.TopicRestore;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.Result;
import io.moldau.controller.store.RemoteDeletionNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * This broker's controller, as a restore uses it. On the controller loop.
 *
 * @param inForce whether the cluster may have tiered topics
 * @param policy null without such a plug-in
 */
public record RestoringCluster(
        String id,
        Supplier<BrokerConfig> settings,
        BooleanSupplier inForce,
        Controller controller,
        @Nullable TopicPolicy policy,
        MetadataCache metadata,
        BucketUse use)
        implements TopicRestore.Cluster {

    /** How long the answer waits until this broker knows the new leaders. */
    private static final int LEADERS_MS = 5_000;

    @Override
    public BrokerConfig config() {
        return settings.get();
    }

    @Override
    public ClusterImage image() {
        ClusterImage image = controller.image().orElseThrow(() -> new ApiException(ErrorCode.NOT_CONTROLLER));
        if (!inForce.getAsBoolean()) {
            throw new ApiException(
                    ErrorCode.INVALID_REQUEST,
                    "tiered storage is not in force: every broker needs the same bucket; see moldau feature list");
        }
        return image;
    }

    @Override
    public CompletableFuture<Boolean> hasDeleted(Uuid topicId) {
        CompletableFuture<Boolean> found = new CompletableFuture<>();
        use.store().read(RemoteDeletionNode.path(topicId), read -> {
            if (read.isDone()) {
                found.complete(read.value().isPresent());
            } else {
                found.completeExceptionally(new ApiException(ErrorCode.NOT_CONTROLLER));
            }
        });
        return found;
    }

    @Override
    public CompletableFuture<Boolean> noteUse(Uuid topicId, int partitions) {
        return use.note(topicId, IntStream.range(0, partitions).boxed().toList());
    }

    @Override
    public CompletableFuture<Boolean> create(String client, NewTopic topic, boolean validateOnly) {
        TopicPolicy.Creation real = (topics, done) -> controller.createTopics(topics, validateOnly, done);
        TopicPolicy.Creation creation = policy != null && validateOnly ? policy.guard(client, real, real) : real;
        CompletableFuture<Boolean> created = new CompletableFuture<>();
        creation.accept(List.of(topic), answer -> {
            Result<TopicImage> result = answer.map(results -> results.get(0))
                    .orElseGet(() -> Result.rejected(ErrorCode.NOT_CONTROLLER, ErrorCode.NOT_CONTROLLER.message()));
            if (result.value() == null) {
                created.completeExceptionally(new ApiException(result.error(), String.valueOf(result.message())));
            } else if (validateOnly) {
                created.complete(true);
            } else {
                metadata.await(image -> isLed(image, topic), LEADERS_MS, shown -> created.complete(true));
            }
        });
        return created;
    }

    private static boolean isLed(MetadataImage image, NewTopic topic) {
        TopicMetadata known = image.topic(topic.name());
        return known != null && known.isLed(topic.partitions());
    }
}
