package io.moldau.consumer.fetch;

import io.moldau.config.ConsumerConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.Ordered;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.ClusterMetadata;
import io.moldau.protocol.transport.client.RpcCallback;
import io.moldau.protocol.transport.client.RpcFailure;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the offsets of partitions by timestamp. Repeats requests, with fresh metadata, until every partition has
 * an offset or a non-retriable error. On the loop only; {@link #cancel} ends it without a result.
 */
public final class OffsetLookup {

    /** Receives each partition's result, once. */
    interface Listener {

        /** {@code found.offset()} is −1 if no record has the timestamp or a later one. */
        void onFound(TopicPartition partition, OffsetAndTimestamp found);

        /** Retrying the request would not help. */
        void onRefused(TopicPartition partition, ErrorCode error);
    }

    /** The first version whose responses hold one offset; version 0 returns a list. */
    private static final int MIN_VERSION = 1;

    private static final int CONSUMER = -1;

    private final ConsumerConfig config;
    private final ClusterClient client;
    private final Backoff backoff;
    private final Listener listener;

    /** Partitions without a result, with their timestamps. */
    private final Map<TopicPartition, Long> pending;

    private int attempts;
    private Loop.@Nullable Timer retry;
    private boolean cancelled;

    OffsetLookup(
            ConsumerConfig config,
            ClusterClient client,
            Backoff backoff,
            Map<TopicPartition, Long> timestamps,
            Listener listener) {
        this.config = config;
        this.client = client;
        this.backoff = backoff;
        this.listener = listener;
        this.pending = new LinkedHashMap<>(timestamps);
    }

    /**
     * Completes {@code result} with the offsets of all partitions, or with an {@link ApiException} about one of them.
     * Cancelling the result ends the look-up.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the dependent future carries nothing that the result does not
    public static void start(
            ConsumerConfig config,
            ClusterClient client,
            Backoff backoff,
            Map<TopicPartition, Long> timestamps,
            CompletableFuture<Map<TopicPartition, OffsetAndTimestamp>> result) {
        Map<TopicPartition, OffsetAndTimestamp> found = new HashMap<>();
        OffsetLookup lookup = new OffsetLookup(config, client, backoff, timestamps, new Listener() {
            @Override
            public void onFound(TopicPartition partition, OffsetAndTimestamp offset) {
                found.put(partition, offset);
                if (found.size() == timestamps.size()) {
                    result.complete(Ordered.copyOf(found));
                }
            }

            @Override
            public void onRefused(TopicPartition partition, ErrorCode error) {
                result.completeExceptionally(new ApiException(error, partition + ": " + error.message()));
            }
        });
        result.whenComplete((offsets, error) -> client.loop().run(lookup::cancel));
        lookup.start();
    }

    void start() {
        client.addTopics(topicsOf(pending.keySet()));
        request();
    }

    void cancel() {
        cancelled = true;
        pending.clear();
        if (retry != null) {
            retry.cancel();
        }
    }

    private static Set<String> topicsOf(Set<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    private void request() {
        retry = null;
        Map<Integer, Map<TopicPartition, Long>> byLeader = new HashMap<>();
        for (Map.Entry<TopicPartition, Long> entry : Ordered.copyOf(pending).entrySet()) {
            TopicPartition partition = entry.getKey();
            ClusterMetadata.Broker leader = client.metadata().leader(partition);
            ErrorCode refusal = refusal(client.metadata().topic(partition.topic()));
            if (refusal != null) {
                refuse(partition, refusal);
            } else if (leader == null) {
                retryLater();
            } else {
                byLeader.computeIfAbsent(leader.id(), id -> new LinkedHashMap<>())
                        .put(partition, entry.getValue());
            }
        }
        byLeader.forEach(this::request);
    }

    /** The topic's error, if it is not retriable. */
    static @Nullable ErrorCode refusal(ClusterMetadata.@Nullable Topic topic) {
        return topic == null || topic.error() == ErrorCode.NONE || topic.error().isRetriable() ? null : topic.error();
    }

    /** The {@code isolation_level} of requests. */
    static byte isolationLevel(ConsumerConfig config) {
        return (byte) (config.readCommitted() ? 1 : 0);
    }

    private void request(int leader, Map<TopicPartition, Long> timestamps) {
        Map<String, List<ListOffsetsPartition>> byTopic = new LinkedHashMap<>();
        timestamps.forEach((partition, timestamp) -> {
            ClusterMetadata.Partition known = client.metadata().partition(partition);
            byTopic.computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                    .add(ListOffsetsPartition.builder()
                            .partitionIndex(partition.partition())
                            .currentLeaderEpoch(known == null ? -1 : known.leaderEpoch())
                            .timestamp(timestamp)
                            .build());
        });
        List<ListOffsetsTopic> topics = new ArrayList<>();
        byTopic.forEach((topic, partitions) -> topics.add(new ListOffsetsTopic(topic, partitions)));
        ListOffsetsRequest request = ListOffsetsRequest.builder()
                .replicaId(CONSUMER)
                .isolationLevel(isolationLevel(config))
                .topics(topics)
                .build();
        Call<ListOffsetsResponse> call =
                Call.of(request, ListOffsetsResponse.class, config.client().requestTimeoutMs(), new Callback());
        client.send(leader, call.withVersions(MIN_VERSION, call.maxVersion()));
    }

    private void retryLater() {
        if (retry == null && !cancelled) {
            attempts++;
            client.refreshMetadata();
            retry = client.loop().schedule(Math.max(1, backoff.delayMs(attempts)), this::request);
        }
    }

    private void receive(TopicPartition partition, ListOffsetsPartitionResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        if (!pending.containsKey(partition)) {
            return;
        }
        if (error == ErrorCode.NONE) {
            pending.remove(partition);
            listener.onFound(
                    partition, new OffsetAndTimestamp(response.offset(), response.timestamp(), response.leaderEpoch()));
        } else if (error.isRetriable()) {
            retryLater();
        } else {
            refuse(partition, error);
        }
    }

    private void refuse(TopicPartition partition, ErrorCode error) {
        if (pending.remove(partition) != null) {
            listener.onRefused(partition, error);
        }
    }

    private final class Callback implements RpcCallback<ListOffsetsResponse> {

        @Override
        public void onResponse(ListOffsetsResponse response, int version) {
            for (ListOffsetsTopicResponse topic : response.topics()) {
                for (ListOffsetsPartitionResponse partition : topic.partitions()) {
                    receive(new TopicPartition(topic.name(), partition.partitionIndex()), partition);
                }
            }
        }

        @Override
        public void onFailure(RpcFailure failure) {
            if (failure.retriable()) {
                retryLater();
            } else {
                List.copyOf(pending.keySet()).forEach(partition -> refuse(partition, ErrorCode.UNSUPPORTED_VERSION));
            }
        }
    }
}
