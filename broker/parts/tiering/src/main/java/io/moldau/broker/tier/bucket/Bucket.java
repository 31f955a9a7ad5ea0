package io.moldau.broker.tier.bucket;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An {@link ObjectStore} as one loop uses it: every future completes on that loop, in a task of its own. */
public record Bucket(ObjectStore store, Loop loop) {
    /** Below it each topic has a directory. */
    public static final String TOPICS = "topics/";

    /** In a topic's directory: the topic was deleted, and what is left of it must not be restored. */
    public static final String DELETED = "deleted.json";

    /** The directory of a topic, with a final slash. Its id tells it from earlier topics of that name. */
    public static String directoryOf(String topic, Uuid topicId) {
        return TOPICS + topic + "-" + topicId + "/";
    }

    public RemotePartition partition(TopicPartition partition, Uuid topicId) {
        return new RemotePartition(this, directoryOf(partition.topic(), topicId) + partition.partition() + "/");
    }

    /** Sends a request to the store. */
    public <T extends @Nullable Object> CompletableFuture<T> call(Function<ObjectStore, CompletableFuture<T>> request) {
        return request.apply(store).whenCompleteAsync((result, failure) -> {}, loop);
    }
}
