package io.moldau.producer;

import io.moldau.config.ProducerConfig;
import io.moldau.producer.Cluster.Assigned;
import io.moldau.producer.Cluster.IdOutcome;
import io.moldau.producer.Cluster.NotAssigned;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ConsumerGroupMetadata;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AddOffsetsToTxnRequest;
import io.moldau.protocol.message.AddOffsetsToTxnResponse;
import io.moldau.protocol.message.AddPartitionsToTxnRequest;
import io.moldau.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.moldau.protocol.message.AddPartitionsToTxnResponse;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.EndTxnRequest;
import io.moldau.protocol.message.EndTxnResponse;
import io.moldau.protocol.message.InitProducerIdRequest;
import io.moldau.protocol.message.InitProducerIdResponse;
import io.moldau.protocol.message.TxnOffsetCommitRequest;
import io.moldau.protocol.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestPartition;
import io.moldau.protocol.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import io.moldau.protocol.message.TxnOffsetCommitResponse;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.transport.client.ClusterClient;
import io.moldau.protocol.transport.client.CoordinatorClient;
import io.moldau.protocol.transport.client.CoordinatorClient.Kind;
import io.moldau.protocol.transport.client.CoordinatorClient.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The coordinators of transactions and groups through the producer's client; translates to and from Kafka's messages.
 */
final class ClientTransactionCoordinator implements TransactionCoordinator {

    /** Later versions of AddPartitionsToTxn are for brokers. */
    private static final int MAX_ADD_PARTITIONS = 3;

    /** The first version that can renew the epoch of a producer id (KIP-360). */
    private static final int RENEWS_EPOCH_FROM = 3;

    /** The first version with the member of the group (KIP-447). */
    private static final int MEMBER_FROM = 3;

    /**
     * From this version on, TxnOffsetCommit implicitly adds the group's offsets partition, for transactions with their
     * own epoch.
     */
    private static final int OFFSETS_JOIN_FROM = 5;

    /** From this version on, the answer has the epoch of the next transaction (KIP-890). */
    private static final int NEXT_EPOCH_FROM = 5;

    private final String transactionalId;
    private final int transactionTimeoutMs;
    private final ClusterClient client;
    private final Backoff backoff;
    private final int requestTimeoutMs;
    private final CoordinatorClient coordinator;
    private final Map<String, CoordinatorClient> groups = new HashMap<>();
    private boolean hasEpochPerTransaction;

    ClientTransactionCoordinator(String transactionalId, ProducerConfig config, ClusterClient client, Backoff backoff) {
        this.transactionalId = transactionalId;
        this.transactionTimeoutMs = config.transactionTimeoutMs();
        this.client = client;
        this.backoff = backoff;
        this.requestTimeoutMs = config.client().requestTimeoutMs();
        this.coordinator = new CoordinatorClient(Kind.TRANSACTION, transactionalId, client, backoff, requestTimeoutMs);
    }

    @Override
    public boolean begin() {
        hasEpochPerTransaction = client.features().hasEpochPerTransaction();
        return hasEpochPerTransaction;
    }

    /** Whether the current transaction has its own epoch, and partitions join it with their first records (KIP-890). */
    boolean hasEpochPerTransaction() {
        return hasEpochPerTransaction;
    }

    @Override
    public void initProducerId(@Nullable Assigned current, Consumer<IdOutcome> done) {
        InitProducerIdRequest.Builder request = InitProducerIdRequest.builder()
                .transactionalId(transactionalId)
                .transactionTimeoutMs(transactionTimeoutMs);
        if (current != null) {
            request.producerId(current.producerId()).producerEpoch(current.epoch());
        }
        send(
                coordinator,
                request.build(),
                current == null ? 0 : RENEWS_EPOCH_FROM,
                ApiKey.INIT_PRODUCER_ID.highestVersion(),
                InitProducerIdResponse.class,
                new Reply<InitProducerIdResponse>() {
                    @Override
                    public void onResponse(InitProducerIdResponse response, int version) {
                        done.accept(outcome(
                                response.errorCode(), new Assigned(response.producerId(), response.producerEpoch())));
                    }

                    @Override
                    public void onFailure(ErrorCode error) {
                        done.accept(new NotAssigned(error));
                    }
                });
    }

    @Override
    public void addPartitions(Assigned id, Set<TopicPartition> partitions, Consumer<ErrorCode> done) {
        List<AddPartitionsToTxnTopic> topics = new ArrayList<>();
        TopicPartition.byTopic(partitions, TopicPartition::partition)
                .forEach((topic, numbers) -> topics.add(new AddPartitionsToTxnTopic(topic, numbers)));
        AddPartitionsToTxnRequest request = AddPartitionsToTxnRequest.builder()
                .v3AndBelowTransactionalId(transactionalId)
                .v3AndBelowProducerId(id.producerId())
                .v3AndBelowProducerEpoch(id.epoch())
                .v3AndBelowTopics(topics)
                .build();
        send(
                coordinator,
                request,
                0,
                MAX_ADD_PARTITIONS,
                AddPartitionsToTxnResponse.class,
                reply(
                        coordinator,
                        response -> worst(response.resultsByTopicV3AndBelow().stream()
                                .flatMap(topic -> topic.resultsByPartition().stream())
                                .map(partition -> ErrorCode.of(partition.partitionErrorCode()))),
                        done));
    }

    @Override
    public void addOffsets(Assigned id, String groupId, Consumer<ErrorCode> done) {
        AddOffsetsToTxnRequest request = AddOffsetsToTxnRequest.builder()
                .transactionalId(transactionalId)
                .producerId(id.producerId())
                .producerEpoch(id.epoch())
                .groupId(groupId)
                .build();
        send(
                coordinator,
                request,
                0,
                ApiKey.ADD_OFFSETS_TO_TXN.highestVersion(),
                AddOffsetsToTxnResponse.class,
                reply(coordinator, response -> ErrorCode.of(response.errorCode()), done));
    }

    @Override
    public void commitOffsets(
            Assigned id, ConsumerGroupMetadata group, Map<TopicPartition, Long> offsets, Consumer<ErrorCode> done) {
        List<TxnOffsetCommitRequestTopic> topics = new ArrayList<>();
        TopicPartition.byTopic(
                        offsets.keySet(),
                        partition -> TxnOffsetCommitRequestPartition.builder()
                                .partitionIndex(partition.partition())
                                .committedOffset(offsets.getOrDefault(partition, 0L))
                                .committedMetadata("")
                                .build())
                .forEach((topic, partitions) -> topics.add(new TxnOffsetCommitRequestTopic(topic, partitions)));
        TxnOffsetCommitRequest request = TxnOffsetCommitRequest.builder()
                .transactionalId(transactionalId)
                .groupId(group.groupId())
                .producerId(id.producerId())
                .producerEpoch(id.epoch())
                .generationId(group.generationId())
                .memberId(group.memberId())
                .groupInstanceId(group.groupInstanceId())
                .topics(topics)
                .build();
        CoordinatorClient groupCoordinator = groups.computeIfAbsent(
                group.groupId(), name -> new CoordinatorClient(Kind.GROUP, name, client, backoff, requestTimeoutMs));
        int lowest = group.memberId().isEmpty() ? 0 : MEMBER_FROM;
        send(
                groupCoordinator,
                request,
                hasEpochPerTransaction ? OFFSETS_JOIN_FROM : lowest,
                hasEpochPerTransaction ? OFFSETS_JOIN_FROM : OFFSETS_JOIN_FROM - 1,
                TxnOffsetCommitResponse.class,
                reply(
                        groupCoordinator,
                        response -> worst(response.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .map(partition -> ErrorCode.of(partition.errorCode()))),
                        done));
    }

    @Override
    public void end(Assigned id, boolean commit, Consumer<IdOutcome> done) {
        EndTxnRequest request = EndTxnRequest.builder()
                .transactionalId(transactionalId)
                .producerId(id.producerId())
                .producerEpoch(id.epoch())
                .committed(commit)
                .build();
        send(
                coordinator,
                request,
                0,
                hasEpochPerTransaction ? NEXT_EPOCH_FROM : NEXT_EPOCH_FROM - 1,
                EndTxnResponse.class,
                new Reply<EndTxnResponse>() {
                    @Override
                    public void onResponse(EndTxnResponse response, int version) {
                        if (hasEpochPerTransaction && version < NEXT_EPOCH_FROM) {
                            client.features().withdraw();
                        }
                        Assigned next = version < NEXT_EPOCH_FROM
                                ? id
                                : new Assigned(response.producerId(), response.producerEpoch());
                        done.accept(outcome(response.errorCode(), next));
                    }

                    @Override
                    public void onFailure(ErrorCode error) {
                        done.accept(new NotAssigned(error));
                    }
                });
    }

    private IdOutcome outcome(short errorCode, Assigned assigned) {
        ErrorCode error = ErrorCode.of(errorCode);
        coordinator.onError(error);
        return error == ErrorCode.NONE ? assigned : new NotAssigned(error);
    }

    private <R extends ApiMessage> void send(
            CoordinatorClient to, ApiMessage request, int minVersion, int maxVersion, Class<R> type, Reply<R> reply) {
        to.send(new CoordinatorClient.Request<>(
                request.apiKey(),
                Math.max(minVersion, request.apiKey().lowestVersion()),
                maxVersion,
                version -> request,
                type,
                requestTimeoutMs,
                reply));
    }

    private <R> Reply<R> reply(CoordinatorClient from, Function<R, ErrorCode> read, Consumer<ErrorCode> done) {
        return new Reply<>() {
            @Override
            public void onResponse(R response, int version) {
                ErrorCode error = read.apply(response);
                from.onError(error);
                done.accept(error);
            }

            @Override
            public void onFailure(ErrorCode error) {
                if (hasEpochPerTransaction && error == ErrorCode.UNSUPPORTED_VERSION) {
                    client.features().withdraw();
                }
                done.accept(error);
            }
        };
    }

    /** An error that is not retriable if there is one, otherwise any error. */
    private static ErrorCode worst(Stream<ErrorCode> errors) {
        return errors.filter(error -> error != ErrorCode.NONE && error != ErrorCode.OPERATION_NOT_ATTEMPTED)
                .reduce((one, other) -> one.isRetriable() ? other : one)
                .orElse(ErrorCode.NONE);
    }
}
