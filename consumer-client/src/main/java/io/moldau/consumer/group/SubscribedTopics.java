package io.moldau.consumer.group;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The names of the topics that a member subscribes to. For a pattern it lists the cluster's topics, at once and then
 * every {@code metadata.max.age.ms}. On the loop only.
 */
final class SubscribedTopics {

    /** The first version in which null, not an empty list, stands for all topics. */
    private static final int METADATA_VERSION = 1;

    private final ClusterClient client;
    private final Backoff backoff;
    private final int requestTimeoutMs;
    private final long maxAgeMs;
    private final boolean excludeInternal;
    private final Runnable onChange;
    private @Nullable TopicSelection selection;

    /** Null until the topics that match a pattern are known. */
    private @Nullable Set<String> names;

    private Loop.@Nullable Timer timer;

    /**
     * Subscribes to nothing yet.
     *
     * @param maxAgeMs how often to list the topics that match a pattern
     * @param onChange runs when the names have changed
     */
    SubscribedTopics(
            ClusterClient client,
            Backoff backoff,
            int requestTimeoutMs,
            long maxAgeMs,
            boolean excludeInternal,
            Runnable onChange) {
        this.client = client;
        this.backoff = backoff;
        this.requestTimeoutMs = requestTimeoutMs;
        this.maxAgeMs = maxAgeMs;
        this.excludeInternal = excludeInternal;
        this.onChange = onChange;
    }

    /** Null while they are unknown. */
    @Nullable
    Set<String> names() {
        return names;
    }

    /** Subscribes to other topics; to none with null. */
    void select(@Nullable TopicSelection newSelection) {
        selection = newSelection;
        if (timer != null) {
            timer.cancel();
        }
        if (newSelection instanceof TopicSelection.Named named) {
            use(named.topics());
        } else if (newSelection instanceof TopicSelection.Matching matching) {
            list(matching, 1);
        } else {
            replace(Set.of());
            names = null;
        }
    }

    private void use(Set<String> newNames) {
        if (!newNames.equals(names)) {
            replace(newNames);
            onChange.run();
        }
    }

    private void replace(Set<String> newNames) {
        Set<String> gone = new HashSet<>(names == null ? Set.of() : names);
        gone.removeAll(newNames);
        // Metadata requests must not name a topic that was deleted: they may create it again.
        client.removeTopics(gone);
        client.addTopics(newNames);
        names = Ordered.copyOf(newNames);
    }

    private void list(TopicSelection.Matching matching, int attempt) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(null)
                .allowAutoTopicCreation(false)
                .build();
        Call<MetadataResponse> call =
                Call.of(request, MetadataResponse.class, requestTimeoutMs, new RpcCallback<MetadataResponse>() {
                    @Override
                    public void onResponse(MetadataResponse response, int version) {
                        if (ClusterMetadata.isKnownTo(response)) {
                            onTopicsListed(matching, ClusterMetadata.of(response));
                        } else {
                            listAgain();
                        }
                    }

                    @Override
                    public void onFailure(RpcFailure failure) {
                        listAgain();
                    }

                    private void listAgain() {
                        listLater(matching, Math.max(1, backoff.delayMs(attempt)), attempt + 1);
                    }
                });
        client.sendToAny(call.withVersions(METADATA_VERSION, call.maxVersion()));
    }

    private void onTopicsListed(TopicSelection.Matching matching, ClusterMetadata metadata) {
        if (isCurrent(matching)) {
            use(metadata.topics().values().stream()
                    .filter(topic -> topic.error() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
                    .filter(topic -> !(excludeInternal && topic.internal()))
                    .map(ClusterMetadata.Topic::name)
                    .filter(matching::includes)
                    .collect(Collectors.collectingAndThen(Collectors.toList(), Ordered::copyOf)));
            listLater(matching, maxAgeMs, 1);
        }
    }

    private void listLater(TopicSelection.Matching matching, long delayMs, int attempt) {
        if (isCurrent(matching)) {
            timer = client.loop().schedule(delayMs, () -> list(matching, attempt));
        }
    }

    private boolean isCurrent(TopicSelection.Matching matching) {
        return matching.equals(selection);
    }
}
