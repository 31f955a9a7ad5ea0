package io.moldau.admin;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeProducersRequest;
import io.moldau.protocol.message.DescribeProducersRequest.TopicRequest;
import io.moldau.protocol.message.DescribeProducersResponse;
import io.moldau.protocol.message.DescribeProducersResponse.ProducerState;
import io.moldau.protocol.message.DescribeTransactionsRequest;
import io.moldau.protocol.message.DescribeTransactionsResponse;
import io.moldau.protocol.message.DescribeTransactionsResponse.TransactionState;
import io.moldau.protocol.message.ListTransactionsRequest;
import io.moldau.protocol.message.ListTransactionsResponse;
import io.moldau.protocol.message.WriteTxnMarkersRequest;
import io.moldau.protocol.message.WriteTxnMarkersRequest.WritableTxnMarker;
import io.moldau.protocol.message.WriteTxnMarkersRequest.WritableTxnMarkerTopic;
import io.moldau.protocol.message.WriteTxnMarkersResponse;
import io.moldau.protocol.transport.client.CoordinatorClient.Kind;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** {@link TransactionAdmin} over Kafka's protocol: finds coordinators and leaders, and sends them the requests. */
final class ClusterTransactions implements TransactionAdmin {

    private final RequestRouter router;
    private final LeaderRouter leaders;

    ClusterTransactions(RequestRouter router) {
        this.router = router;
        this.leaders = new LeaderRouter(router);
    }

    @Override
    public CompletableFuture<PartialResult<List<TransactionListing>>> list() {
        return router.sendToEach(this::list)
                .thenApply(answers -> answers.map(all -> all.stream()
                        .sorted(Comparator.comparing(TransactionListing::transactionalId))
                        .toList()));
    }

    private CompletableFuture<List<TransactionListing>> list(int broker) {
        ListTransactionsRequest request = ListTransactionsRequest.builder().build();
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), ListTransactionsResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode());
                    return answer.transactionStates().stream()
                            .map(each -> new TransactionListing(
                                    each.transactionalId(), each.producerId(), each.transactionState(), broker))
                            .toList();
                });
    }

    @Override
    public CompletableFuture<TransactionDescription> describe(String transactionalId) {
        DescribeTransactionsRequest request = new DescribeTransactionsRequest(List.of(transactionalId));
        return router.retry(() -> router.coordinator(Kind.TRANSACTION, transactionalId)
                .thenCompose(broker -> router.sendToBroker(
                        broker,
                        request,
                        request.apiKey().highestVersion(),
                        DescribeTransactionsResponse.class,
                        answer -> description(answer.transactionStates().get(0), broker))));
    }

    private static TransactionDescription description(TransactionState state, int coordinator) {
        ResponseErrors.check(state.errorCode());
        return new TransactionDescription(
                new TransactionListing(
                        state.transactionalId(), state.producerId(), state.transactionState(), coordinator),
                state.producerEpoch(),
                state.transactionTimeoutMs(),
                state.transactionStartTimeMs(),
                state.topics().stream()
                        .flatMap(topic ->
                                topic.partitions().stream().map(number -> new TopicPartition(topic.topic(), number)))
                        .sorted()
                        .toList());
    }

    @Override
    public CompletableFuture<Map<TopicPartition, List<ProducerDescription>>> producers(
            Collection<TopicPartition> partitions) {
        return leaders.send(Set.copyOf(partitions), this::producers);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, List<ProducerDescription>>> producers(
            int broker, Collection<TopicPartition> partitions) {
        Map<String, List<Integer>> topics = TopicPartition.byTopic(partitions, TopicPartition::partition);
        DescribeProducersRequest request = new DescribeProducersRequest(topics.entrySet().stream()
                .map(topic -> new TopicRequest(topic.getKey(), topic.getValue()))
                .toList());
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), DescribeProducersResponse.class, answer -> {
                    Map<TopicPartition, List<ProducerDescription>> found = new TreeMap<>();
                    answer.topics()
                            .forEach(topic -> topic.partitions().forEach(each -> {
                                ResponseErrors.check(each.errorCode(), each.errorMessage());
                                found.put(
                                        new TopicPartition(topic.name(), each.partitionIndex()),
                                        each.activeProducers().stream()
                                                .map(ClusterTransactions::description)
                                                .toList());
                            }));
                    return found;
                });
    }

    private static ProducerDescription description(ProducerState producer) {
        return new ProducerDescription(
                producer.producerId(),
                producer.producerEpoch(),
                producer.lastSequence(),
                producer.coordinatorEpoch(),
                producer.lastTimestamp(),
                producer.currentTxnStartOffset());
    }

    @Override
    public CompletableFuture<Void> abort(TopicPartition partition, ProducerDescription producer) {
        WriteTxnMarkersRequest request = new WriteTxnMarkersRequest(List.of(WritableTxnMarker.builder()
                .producerId(producer.producerId())
                .producerEpoch((short) producer.producerEpoch())
                .transactionResult(false)
                .topics(List.of(new WritableTxnMarkerTopic(partition.topic(), List.of(partition.partition()))))
                .coordinatorEpoch(Math.max(0, producer.coordinatorEpoch()))
                .build()));
        return leaders.<Boolean>send(
                        Set.of(partition),
                        (leader, led) -> router.sendToBroker(
                                leader,
                                request,
                                request.apiKey().highestVersion(),
                                WriteTxnMarkersResponse.class,
                                answer -> {
                                    answer.markers().stream()
                                            .flatMap(marker -> marker.topics().stream())
                                            .flatMap(topic -> topic.partitions().stream())
                                            .forEach(each -> ResponseErrors.check(each.errorCode()));
                                    return Map.of(partition, true);
                                }))
                .thenAccept(done -> {});
    }
}
