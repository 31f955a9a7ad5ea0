package io.moldau.admin;

import io.moldau.admin.ShareDeliveries.Oldest;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition;
import io.moldau.protocol.message.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.AlterShareGroupOffsetsResponse;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DeleteShareGroupOffsetsRequest;
import io.moldau.protocol.message.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
import io.moldau.protocol.message.DeleteShareGroupOffsetsResponse;
import io.moldau.protocol.message.DescribeShareDeliveriesRequest;
import io.moldau.protocol.message.DescribeShareDeliveriesResponse;
import io.moldau.protocol.message.DescribeShareDeliveriesResponse.DeliveredPartition;
import io.moldau.protocol.message.DescribeShareDeliveriesResponse.OldestDelivery;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest;
import io.moldau.protocol.message.DescribeShareGroupOffsetsRequest.DescribeShareGroupOffsetsRequestGroup;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponseGroup;
import io.moldau.protocol.message.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;
import io.moldau.protocol.transport.client.CoordinatorClient.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@link ShareGroupAdmin} over Kafka's protocol, and one API of Moldau's own. */
record ClusterShareGroups(RequestRouter router) implements ShareGroupAdmin {
    @Override
    public CompletableFuture<Map<TopicPartition, ShareOffset>> offsets(String group) {
        return describe(group, each -> new ShareOffset(each.startOffset(), orNull(each.lag())));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Integer>> leaderEpochs(String group) {
        return describe(group, DescribeShareGroupOffsetsResponsePartition::leaderEpoch);
    }

    private <T> CompletableFuture<Map<TopicPartition, T>> describe(
            String group, Function<DescribeShareGroupOffsetsResponsePartition, T> value) {
        var request =
                new DescribeShareGroupOffsetsRequest(List.of(new DescribeShareGroupOffsetsRequestGroup(group, null)));
        return sendToCoordinator(
                        group,
                        request,
                        DescribeShareGroupOffsetsResponse.class,
                        answer -> List.of(known(answer.groups().get(0), value)))
                // A share group is still listed while its feature is off, and must not fail a report on all groups.
                .exceptionally(Futures::nothingIfUnsupported)
                .thenApply(found -> found.isEmpty() ? Map.of() : found.get(0));
    }

    private static <T> Map<TopicPartition, T> known(
            DescribeShareGroupOffsetsResponseGroup group,
            Function<DescribeShareGroupOffsetsResponsePartition, T> value) {
        Map<TopicPartition, T> offsets = new TreeMap<>();
        if (group.errorCode() != ErrorCode.GROUP_ID_NOT_FOUND.code()) {
            ResponseErrors.check(group.errorCode(), group.errorMessage());
        }
        for (var topic : group.topics()) {
            for (var each : topic.partitions()) {
                // An error beside a start offset means that the leader has not reported the end of its log.
                if (each.startOffset() >= 0) {
                    offsets.put(new TopicPartition(topic.topicName(), each.partitionIndex()), value.apply(each));
                } else {
                    ResponseErrors.check(each.errorCode(), each.errorMessage());
                }
            }
        }
        return offsets;
    }

    @Override
    public CompletableFuture<Void> alterOffsets(String group, Map<TopicPartition, Long> startOffsets) {
        Map<String, List<AlterShareGroupOffsetsRequestPartition>> topics = new TreeMap<>();
        startOffsets.forEach((id, offset) -> topics.computeIfAbsent(id.topic(), any -> new ArrayList<>())
                .add(new AlterShareGroupOffsetsRequestPartition(id.partition(), offset)));
        var request = new AlterShareGroupOffsetsRequest(
                group,
                topics.entrySet().stream()
                        .map(topic -> new AlterShareGroupOffsetsRequestTopic(topic.getKey(), topic.getValue()))
                        .toList());
        return sendToCoordinator(group, request, AlterShareGroupOffsetsResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                    answer.responses().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(each -> ResponseErrors.check(each.errorCode(), each.errorMessage()));
                    return answer;
                })
                .thenAccept(done -> {});
    }

    @Override
    public CompletableFuture<Map<String, ApiException>> deleteOffsets(String group, Collection<String> topics) {
        var request = new DeleteShareGroupOffsetsRequest(
                group,
                topics.stream()
                        .distinct()
                        .map(DeleteShareGroupOffsetsRequestTopic::new)
                        .toList());
        return sendToCoordinator(group, request, DeleteShareGroupOffsetsResponse.class, answer -> {
            ResponseErrors.check(answer.errorCode(), answer.errorMessage());
            Map<String, ApiException> refused = new TreeMap<>();
            for (var topic : answer.responses()) {
                try {
                    ResponseErrors.check(topic.errorCode(), topic.errorMessage());
                } catch (ApiException e) {
                    refused.put(topic.topicName(), e);
                }
            }
            return refused;
        });
    }

    @Override
    public CompletableFuture<PartialResult<Map<TopicPartition, ShareDeliveries>>> deliveries(
            String group, Set<TopicPartition> partitions) {
        var request = new DescribeShareDeliveriesRequest(group);
        return new LeaderRouter(router)
                .sendToAnswering(
                        partitions,
                        (leader, led) -> router.sendToBroker(
                                        leader,
                                        request,
                                        request.apiKey().highestVersion(),
                                        DescribeShareDeliveriesResponse.class,
                                        answer -> {
                                            ResponseErrors.check(answer.errorCode(), answer.errorMessage());
                                            return answer.partitions();
                                        })
                                .exceptionally(Futures::nothingIfUnsupported)
                                .thenApply(found -> deliveries(found, led)));
    }

    private static Map<TopicPartition, ShareDeliveries> deliveries(
            List<DeliveredPartition> found, Set<TopicPartition> led) {
        Map<TopicPartition, ShareDeliveries> all = new TreeMap<>();
        found.forEach(each -> all.put(
                new TopicPartition(each.topic(), each.partition()),
                new ShareDeliveries(each.locks(), each.lockLimit(), oldest(each.oldest()))));
        all.keySet().retainAll(led);
        return all;
    }

    private static @Nullable Oldest oldest(@Nullable OldestDelivery of) {
        return of == null
                ? null
                : new Oldest(
                        of.offset(), of.state(), of.deliveryCount(), of.memberId(), of.forMs(), orNull(of.leftMs()));
    }

    private static @Nullable Long orNull(long number) {
        return number < 0 ? null : Long.valueOf(number);
    }

    private <R extends ApiMessage, T> CompletableFuture<T> sendToCoordinator(
            String group, ApiMessage request, Class<R> type, Function<R, T> read) {
        return router.retry(() -> router.coordinator(Kind.GROUP, group)
                .thenCompose(broker ->
                        router.sendToBroker(broker, request, request.apiKey().highestVersion(), type, read)));
    }
}
