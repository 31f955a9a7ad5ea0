package io.moldau.admin;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataRequest.MetadataRequestTopic;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Sends requests to the leaders of partitions. */
record LeaderRouter(RequestRouter router) {

    /** Sends a request to every leader at the same time, and retries when leadership has moved in between. */
    <T> CompletableFuture<Map<TopicPartition, T>> send(
            Set<TopicPartition> partitions,
            BiFunction<Integer, Set<TopicPartition>, CompletableFuture<Map<TopicPartition, T>>> request) {
        if (partitions.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        return router.retry(() -> leaders(partitions)
                .thenCompose(leaders -> Futures.all(leaders.entrySet().stream()
                        .map(leader -> request.apply(leader.getKey(), leader.getValue()))
                        .toList()))
                .thenApply(LeaderRouter::union));
    }

    /** Like {@link #send}, but omits the partitions of leaders that do not answer. */
    <T> CompletableFuture<PartialResult<Map<TopicPartition, T>>> sendToAnswering(
            Set<TopicPartition> partitions,
            BiFunction<Integer, Set<TopicPartition>, CompletableFuture<Map<TopicPartition, T>>> request) {
        if (partitions.isEmpty()) {
            return CompletableFuture.completedFuture(PartialResult.complete(Map.of()));
        }
        return router.gather(() -> leaders(partitions).thenApply(leaders -> {
                    Map<Integer, CompletableFuture<Map<TopicPartition, T>>> sent = new TreeMap<>();
                    leaders.forEach((leader, led) -> sent.put(leader, request.apply(leader, led)));
                    return sent;
                }))
                .thenApply(answers -> answers.map(LeaderRouter::union));
    }

    private static <T> Map<TopicPartition, T> union(List<Map<TopicPartition, T>> answers) {
        Map<TopicPartition, T> union = new TreeMap<>();
        answers.forEach(union::putAll);
        return union;
    }

    /** The partitions that have a leader, by leader. */
    private CompletableFuture<Map<Integer, Set<TopicPartition>>> leaders(Set<TopicPartition> partitions) {
        MetadataRequest request = MetadataRequest.builder()
                .topics(partitions.stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .map(topic -> new MetadataRequestTopic(Uuid.ZERO, topic))
                        .toList())
                .allowAutoTopicCreation(false)
                .build();
        return router.sendToAny(request, MetadataResponse.class).thenApply(answer -> {
            Map<Integer, Set<TopicPartition>> leaders = new TreeMap<>();
            answer.topics()
                    .forEach(topic -> topic.partitions().forEach(partition -> {
                        TopicPartition name =
                                new TopicPartition(String.valueOf(topic.name()), partition.partitionIndex());
                        boolean led = partition.leaderId() >= 0 && partition.errorCode() == ErrorCode.NONE.code();
                        if (led && partitions.contains(name)) {
                            leaders.computeIfAbsent(partition.leaderId(), id -> new TreeSet<>())
                                    .add(name);
                        }
                    }));
            return leaders;
        });
    }
}
