package io.moldau.consumer.fetch;

import io.moldau.config.ConsumerConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.ClusterMetadata.Topic;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Describes one topic, or all, as the cluster knows them now. Repeats the request while no broker can be reached or the
 * topic has no leader yet, and until the result is cancelled. On the loop only.
 */
public final class TopicLookup implements RpcCallback<MetadataResponse> {

    /** The first version in which null, not an empty list, stands for all topics. */
    private static final int MIN_VERSION = 1;

    private final ConsumerConfig config;
    private final ClusterClient client;
    private final Backoff backoff;
    private final @Nullable String topic;
    private final CompletableFuture<Map<String, Topic>> result;
    private int attempts;

    /**
     * Sends nothing yet.
     *
     * @param topic null for all topics
     * @param result fails with {@link ApiException} if the topic cannot be described; lacks a topic that does not exist
     */
    public TopicLookup(
            ConsumerConfig config,
            ClusterClient client,
            Backoff backoff,
            @Nullable String topic,
            CompletableFuture<Map<String, Topic>> result) {
        this.config = config;
        this.client = client;
        this.backoff = backoff;
        this.topic = topic;
        this.result = result;
    }

    /** Sends the first request. */
    public void start() {
        if (result.isDone()) {
            return;
        }
        List<MetadataRequestTopic> topics = topic == null
                ? null
                : List.of(MetadataRequestTopic.builder().name(topic).build());
        MetadataRequest request = MetadataRequest.builder()
                .topics(topics)
                .allowAutoTopicCreation(topic != null && config.autoCreateTopics())
                .build();
        Call<MetadataResponse> call =
                Call.of(request, MetadataResponse.class, config.client().requestTimeoutMs(), this);
        client.sendToAny(call.withVersions(MIN_VERSION, call.maxVersion()));
    }

    @Override
    public void onResponse(MetadataResponse response, int version) {
        if (!ClusterMetadata.isKnownTo(response)) {
            retryLater();
            return;
        }
        Map<String, Topic> topics = new HashMap<>(ClusterMetadata.of(response).topics());
        topics.values().removeIf(one -> one.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        Topic found = topic == null ? null : topics.get(topic);
        if (found == null || found.error() == ErrorCode.NONE) {
            result.complete(Ordered.copyOf(topics));
        } else if (found.error().isRetriable()) {
            retryLater();
        } else {
            result.completeExceptionally(
                    new ApiException(found.error(), topic + ": " + found.error().message()));
        }
    }

    @Override
    public void onFailure(RpcFailure failure) {
        retryLater();
    }

    private void retryLater() {
        client.loop().schedule(Math.max(1, backoff.delayMs(++attempts)), this::start);
    }
}
