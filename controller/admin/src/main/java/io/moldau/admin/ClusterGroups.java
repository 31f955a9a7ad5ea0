package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DeleteGroupsRequest;
import io.moldau.protocol.message.DeleteGroupsResponse;
import io.moldau.protocol.message.ListGroupsRequest;
import io.moldau.protocol.message.ListGroupsResponse;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.OffsetDeleteRequest;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestPartition;
import io.moldau.protocol.message.OffsetDeleteRequest.OffsetDeleteRequestTopic;
import io.moldau.protocol.message.OffsetDeleteResponse;
import io.moldau.protocol.message.OffsetFetchRequest;
import io.moldau.protocol.message.OffsetFetchRequest.OffsetFetchRequestGroup;
import io.moldau.protocol.message.OffsetFetchResponse;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponseGroup;
import io.moldau.protocol.message.OffsetFetchResponse.OffsetFetchResponsePartition;
import io.moldau.protocol.transport.client.CoordinatorClient.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/** {@link GroupAdmin} over Kafka's protocol: finds the coordinator of a group, and sends it the request. */
final class ClusterGroups implements GroupAdmin {

    /** Later versions name many groups at once, in other fields. */
    private static final int LAST_FETCH_OF_ONE = 7;

    /** Later versions name topics by id. */
    private static final int LAST_FETCH_BY_NAME = 9;

    /** Bounds the size of a response. */
    private static final int GROUPS_PER_FETCH = 500;

    private final RequestRouter router;

    ClusterGroups(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<PartialResult<List<GroupListing>>> list() {
        return router.sendToEach(this::list)
                .thenApply(answers -> answers.map(groups -> groups.stream()
                        .sorted(Comparator.comparing(GroupListing::group))
                        .toList()));
    }

    @Override
    public CompletableFuture<List<GroupListing>> list(int broker) {
        ListGroupsRequest request = ListGroupsRequest.builder().build();
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), ListGroupsResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode());
                    return answer.groups().stream()
                            .map(g -> new GroupListing(
                                    g.groupId(), g.groupState(), g.protocolType(), g.groupType(), broker))
                            .toList();
                });
    }

    @Override
    public CompletableFuture<GroupDescription> describe(String group) {
        return router.retry(
                () -> coordinator(group).thenCompose(broker -> new GroupLookup(router, broker, group).describe()));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> committed(String group) {
        return fetch(group, OffsetFetchResponsePartition::committedOffset);
    }

    @Override
    public CompletableFuture<Map<String, Map<TopicPartition, Long>>> committedBy(Collection<GroupListing> groups) {
        List<CompletableFuture<Map<String, Map<TopicPartition, Long>>>> requests = new ArrayList<>();
        requests.add(GroupAdmin.super.committedBy(
                groups.stream().filter(GroupListing::isShare).toList()));
        groups.stream()
                .filter(group -> !group.isShare())
                .collect(Collectors.groupingBy(GroupListing::coordinator))
                .forEach((broker, own) -> {
                    for (int from = 0; from < own.size(); from += GROUPS_PER_FETCH) {
                        List<GroupListing> some = own.subList(from, Math.min(own.size(), from + GROUPS_PER_FETCH));
                        // A coordinator may have moved since the listing; the lookup of a single group follows it.
                        requests.add(fetchTogether(broker, some)
                                .exceptionallyCompose(failure -> GroupAdmin.super.committedBy(some)));
                    }
                });
        return Futures.union(requests);
    }

    private CompletableFuture<Map<String, Map<TopicPartition, Long>>> fetchTogether(
            int broker, List<GroupListing> groups) {
        OffsetFetchRequest request = OffsetFetchRequest.builder()
                .groups(groups.stream()
                        .map(listed -> OffsetFetchRequestGroup.builder()
                                .groupId(listed.group())
                                .topics(null)
                                .build())
                        .toList())
                .build();
        return router.sendToBroker(
                broker,
                request,
                LAST_FETCH_BY_NAME,
                OffsetFetchResponse.class,
                answer -> answer.groups().stream()
                        .filter(group -> !ErrorCode.of(group.errorCode()).isDenial())
                        .collect(Collectors.toMap(OffsetFetchResponseGroup::groupId, ClusterGroups::offsets)));
    }

    private static Map<TopicPartition, Long> offsets(OffsetFetchResponseGroup group) {
        ResponseErrors.check(group.errorCode());
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        group.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    ResponseErrors.check(partition.errorCode());
                    if (partition.committedOffset() >= 0) {
                        offsets.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                partition.committedOffset());
                    }
                }));
        return offsets;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Integer>> committedLeaderEpochs(String group) {
        return fetch(group, OffsetFetchResponsePartition::committedLeaderEpoch);
    }

    private <T extends Number> CompletableFuture<Map<TopicPartition, T>> fetch(
            String group, Function<OffsetFetchResponsePartition, T> value) {
        OffsetFetchRequest request =
                OffsetFetchRequest.builder().groupId(group).topics(null).build();
        return sendToCoordinator(
                group, request, LAST_FETCH_OF_ONE, OffsetFetchResponse.class, answer -> known(answer, value));
    }

    /** Leaves out the negative values, which stand for none. */
    private static <T extends Number> Map<TopicPartition, T> known(
            OffsetFetchResponse answer, Function<OffsetFetchResponsePartition, T> value) {
        ResponseErrors.check(answer.errorCode());
        Map<TopicPartition, T> values = new TreeMap<>();
        answer.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    ResponseErrors.check(partition.errorCode());
                    T each = value.apply(partition);
                    if (each.longValue() >= 0) {
                        values.put(new TopicPartition(topic.name(), partition.partitionIndex()), each);
                    }
                }));
        return values;
    }

    @Override
    public CompletableFuture<Void> commit(String group, Map<TopicPartition, Long> offsets) {
        Map<String, List<OffsetCommitRequestPartition>> topics = offsets.entrySet().stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.getKey().topic(),
                        Collectors.mapping(
                                entry -> partition(entry.getKey().partition(), entry.getValue()),
                                Collectors.toList())));
        OffsetCommitRequest request = OffsetCommitRequest.builder()
                .groupId(group)
                .topics(topics.entrySet().stream()
                        .map(topic -> new OffsetCommitRequestTopic(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
        return sendToCoordinator(
                        group, request, request.apiKey().highestVersion(), OffsetCommitResponse.class, answer -> {
                            answer.topics().stream()
                                    .flatMap(topic -> topic.partitions().stream())
                                    .forEach(partition -> ResponseErrors.check(partition.errorCode()));
                            return answer;
                        })
                .thenAccept(done -> {});
    }

    private static OffsetCommitRequestPartition partition(int partition, long offset) {
        return OffsetCommitRequestPartition.builder()
                .partitionIndex(partition)
                .committedOffset(offset)
                .committedMetadata("")
                .build();
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> deleteOffsets(
            String group, Collection<TopicPartition> partitions) {
        OffsetDeleteRequest request = new OffsetDeleteRequest(
                group,
                TopicPartition.byTopic(partitions, name -> new OffsetDeleteRequestPartition(name.partition()))
                        .entrySet()
                        .stream()
                        .map(topic -> new OffsetDeleteRequestTopic(topic.getKey(), topic.getValue()))
                        .toList());
        return sendToCoordinator(
                group, request, request.apiKey().highestVersion(), OffsetDeleteResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode());
                    Map<TopicPartition, ApiException> refused = new TreeMap<>();
                    answer.topics()
                            .forEach(topic -> topic.partitions().forEach(each -> {
                                if (each.errorCode() != ErrorCode.NONE.code()) {
                                    refused.put(
                                            new TopicPartition(topic.name(), each.partitionIndex()),
                                            new ApiException(ErrorCode.of(each.errorCode())));
                                }
                            }));
                    return refused;
                });
    }

    @Override
    public CompletableFuture<Void> delete(String group) {
        DeleteGroupsRequest request =
                DeleteGroupsRequest.builder().groupsNames(List.of(group)).build();
        return sendToCoordinator(
                        group, request, request.apiKey().highestVersion(), DeleteGroupsResponse.class, answer -> {
                            answer.results().forEach(result -> ResponseErrors.check(result.errorCode()));
                            return answer;
                        })
                .thenAccept(done -> {});
    }

    @Override
    public ShareGroupAdmin shares() {
        return new ClusterShareGroups(router);
    }

    private <R extends ApiMessage, T> CompletableFuture<T> sendToCoordinator(
            String group, ApiMessage request, int maxVersion, Class<R> type, Function<R, T> read) {
        return router.retry(() ->
                coordinator(group).thenCompose(broker -> router.sendToBroker(broker, request, maxVersion, type, read)));
    }

    private CompletableFuture<Integer> coordinator(String group) {
        return router.coordinator(Kind.GROUP, group);
    }
}
