package io.moldau.broker.api.group;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.txn.TransactionVerifier;
import io.moldau.broker.network.Request;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.TransactionCheck;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.OffsetCommitRequest;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestPartition;
import io.moldau.protocol.message.OffsetCommitRequest.OffsetCommitRequestTopic;
import io.moldau.protocol.message.OffsetCommitResponse;
import io.moldau.protocol.message.TxnOffsetCommitRequest;
import io.moldau.protocol.message.TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic;
import io.moldau.protocol.message.TxnOffsetCommitResponse;
import io.moldau.protocol.message.TxnOffsetCommitResponse.TxnOffsetCommitResponsePartition;
import io.moldau.protocol.message.TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic;

/**
 * Commits a group's offsets within a producer's transaction (KIP-98). The transaction coordinator, on a Kafka or a
 * Moldau broker, ends the transaction with a marker in the group's log.
 */
public final class TxnOffsetCommitHandler
        implements PermittingHandler<TxnOffsetCommitRequest, OffsetCommitHandler.Topics> {

    /** Older producers fail permanently on COORDINATOR_LOAD_IN_PROGRESS (KAFKA-7296). */
    private static final int KNOWS_LOADING_SINCE = 2;

    /** From this version on, producers know TRANSACTION_ABORTABLE, after which they need not close (KIP-890). */
    private static final int KNOWS_ABORTABLE_SINCE = 4;

    /** From this version on, the group's log becomes part of the transaction with its first offsets (KIP-890). */
    private static final int ADDS_PARTITIONS_SINCE = 5;

    private final OffsetCommitHandler commits;
    private final GroupCoordinatorLookup lookup;
    private final Partitions partitions;
    private final TransactionVerifier transactions;

    /**
     * @param commits refuses partitions that do not exist
     * @param transactions knows whether the group's log is part of a producer's transaction (KIP-890)
     */
    public TxnOffsetCommitHandler(
            OffsetCommitHandler commits,
            GroupCoordinatorLookup lookup,
            Partitions partitions,
            TransactionVerifier transactions) {
        this.commits = commits;
        this.lookup = lookup;
        this.partitions = partitions;
        this.transactions = transactions;
    }

    @Override
    public OffsetCommitHandler.Topics permit(Access access, Request request, TxnOffsetCommitRequest message) {
        return commits.permit(
                access, plain(message), request.header().apiVersion() >= TxnOffsetCommitRequestTopic.TOPIC_ID_SINCE);
    }

    @Override
    public void handle(Request request, TxnOffsetCommitRequest message, OffsetCommitHandler.Topics topics) {
        int version = request.header().apiVersion();
        TopicPartition log = lookup.partitionOf(message.groupId());
        if (log == null) {
            request.respond(refused(message, ErrorCode.NOT_COORDINATOR));
            return;
        }
        PartitionShard shard = partitions.shardOf(log);
        TransactionCheck check = transactions.check(
                message.transactionalId(), version >= ADDS_PARTITIONS_SINCE, version >= KNOWS_ABORTABLE_SINCE, log);
        shard.loop().run(() -> {
            try {
                shard.require(log)
                        .appends()
                        .verifyOffsets(message.producerId(), message.producerEpoch(), check, error -> {
                            if (error == ErrorCode.NONE) {
                                commit(request, message, topics, version);
                            } else {
                                request.respond(refused(message, error));
                            }
                        });
            } catch (ApiException e) {
                request.respond(refused(message, ErrorCode.NOT_COORDINATOR));
            }
        });
    }

    private void commit(
            Request request, TxnOffsetCommitRequest message, OffsetCommitHandler.Topics topics, int version) {
        var producer = new TransactionalProducer(message.producerId(), message.producerEpoch());
        commits.commit(
                topics,
                plain(message),
                (shard, offsets, answer) -> shard.commitOffsets(offsets, version, producer, answer),
                answer -> request.respond(response(answer, version)));
    }

    private static TxnOffsetCommitResponse refused(TxnOffsetCommitRequest message, ErrorCode error) {
        ErrorCode known = switch (error) {
            case NOT_ENOUGH_REPLICAS -> ErrorCode.COORDINATOR_NOT_AVAILABLE;
            case NOT_LEADER_OR_FOLLOWER -> ErrorCode.NOT_COORDINATOR;
            default -> error;
        };
        return TxnOffsetCommitResponse.builder()
                .topics(message.topics().stream()
                        .map(topic -> new TxnOffsetCommitResponseTopic(
                                topic.name(),
                                topic.topicId(),
                                topic.partitions().stream()
                                        .map(partition -> new TxnOffsetCommitResponsePartition(
                                                partition.partitionIndex(), known.code()))
                                        .toList()))
                        .toList())
                .build();
    }

    private static OffsetCommitRequest plain(TxnOffsetCommitRequest message) {
        return OffsetCommitRequest.builder()
                .groupId(message.groupId())
                .generationIdOrMemberEpoch(message.generationId())
                .memberId(message.memberId())
                .groupInstanceId(message.groupInstanceId())
                .retentionTimeMs(-1)
                .topics(message.topics().stream()
                        .map(TxnOffsetCommitHandler::plain)
                        .toList())
                .build();
    }

    private static OffsetCommitRequestTopic plain(TxnOffsetCommitRequestTopic topic) {
        return new OffsetCommitRequestTopic(
                topic.name(),
                topic.topicId(),
                topic.partitions().stream()
                        .map(partition -> OffsetCommitRequestPartition.builder()
                                .partitionIndex(partition.partitionIndex())
                                .committedOffset(partition.committedOffset())
                                .committedLeaderEpoch(partition.committedLeaderEpoch())
                                .commitTimestamp(-1)
                                .committedMetadata(partition.committedMetadata())
                                .build())
                        .toList());
    }

    private static TxnOffsetCommitResponse response(OffsetCommitResponse answer, int version) {
        return TxnOffsetCommitResponse.builder()
                .topics(answer.topics().stream()
                        .map(topic -> new TxnOffsetCommitResponseTopic(
                                topic.name(),
                                topic.topicId(),
                                topic.partitions().stream()
                                        .map(partition -> new TxnOffsetCommitResponsePartition(
                                                partition.partitionIndex(), error(partition.errorCode(), version)))
                                        .toList()))
                        .toList())
                .build();
    }

    private static short error(short code, int version) {
        return version < KNOWS_LOADING_SINCE && code == ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code()
                ? ErrorCode.COORDINATOR_NOT_AVAILABLE.code()
                : code;
    }

    @Override
    public ApiMessage failure(TxnOffsetCommitRequest message, ApiException error) {
        return refused(message, error.error());
    }
}
