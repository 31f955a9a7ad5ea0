package io.moldau.broker.api.txn;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AddPartitionsToTxnRequest;
import io.moldau.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
import io.moldau.protocol.message.AddPartitionsToTxnRequest.AddPartitionsToTxnTransaction;
import io.moldau.protocol.message.AddPartitionsToTxnResponse;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnPartitionResult;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnResult;
import io.moldau.protocol.message.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;
import io.moldau.protocol.runtime.Gather;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Adds partitions to transactions. Up to version 3 a producer sends it for its own transaction. In later versions a
 * partition leader sends it to verify many transactions at once (KIP-890).
 */
public final class AddPartitionsToTxnHandler
        implements PermittingHandler<AddPartitionsToTxnRequest, AddPartitionsToTxnHandler.Denied> {

    private static final int KNOWS_FENCING = 2;
    private static final int FIRST_BATCHED_VERSION = 4;

    /** Earlier versions get INVALID_TXN_STATE for a partition that is in no transaction. */
    private static final int KNOWS_ABORTABLE = 5;

    private final TransactionCalls calls;
    private final Supplier<MetadataImage> image;

    /** @param image the current cluster metadata; any thread */
    public AddPartitionsToTxnHandler(TransactionCalls calls, Supplier<MetadataImage> image) {
        this.calls = calls;
        this.image = image;
    }

    /** Whether a client is denied the whole request, or else which topics. */
    record Denied(boolean request, Set<String> topics) {}

    @Override
    public Denied permit(Access access, Request request, AddPartitionsToTxnRequest message) {
        if (request.header().apiVersion() >= FIRST_BATCHED_VERSION) {
            return new Denied(!access.allows(Permission.CLUSTER_ACTION), Set.of());
        } else if (!access.allows(Permission.WRITE_TRANSACTIONAL_ID, message.v3AndBelowTransactionalId())) {
            return new Denied(true, Set.of());
        }
        Set<String> topics = new HashSet<>();
        List<String> references = new ArrayList<>();
        for (AddPartitionsToTxnTopic topic : message.v3AndBelowTopics()) {
            if (InternalTopics.contains(topic.name())) {
                topics.add(topic.name());
            } else {
                // A plug-in is told how many partitions of a topic the request names.
                references.addAll(
                        Collections.nCopies(Math.max(1, topic.partitions().size()), topic.name()));
            }
        }
        topics.addAll(access.denied(Permission.WRITE_TOPIC, references, name -> name));
        return new Denied(false, topics);
    }

    @Override
    public void handle(Request request, AddPartitionsToTxnRequest message, Denied denied) {
        int version = request.header().apiVersion();
        if (version < FIRST_BATCHED_VERSION) {
            answerProducer(
                    denied,
                    single(message),
                    version,
                    result -> request.respond(AddPartitionsToTxnResponse.builder()
                            .resultsByTopicV3AndBelow(result.topicResults())
                            .build()));
        } else if (denied.request()) {
            request.respond(AddPartitionsToTxnResponse.builder()
                    .errorCode(ErrorCode.CLUSTER_AUTHORIZATION_FAILED.code())
                    .build());
        } else {
            // The leader that asks has authorised the producer.
            Gather.<AddPartitionsToTxnTransaction, AddPartitionsToTxnResult>each(
                    request.loop(),
                    message.transactions(),
                    (transaction, reply) -> answer(transaction, version, reply),
                    results -> request.respond(AddPartitionsToTxnResponse.builder()
                            .resultsByTransaction(results)
                            .build()));
        }
    }

    private static AddPartitionsToTxnTransaction single(AddPartitionsToTxnRequest message) {
        return AddPartitionsToTxnTransaction.builder()
                .transactionalId(message.v3AndBelowTransactionalId())
                .producerId(message.v3AndBelowProducerId())
                .producerEpoch(message.v3AndBelowProducerEpoch())
                .topics(message.v3AndBelowTopics())
                .build();
    }

    /**
     * Adds all partitions or none. Partitions of internal topics join through AddOffsetsToTxn, which checks the group.
     */
    private void answerProducer(
            Denied denied, AddPartitionsToTxnTransaction asked, int version, Consumer<AddPartitionsToTxnResult> reply) {
        if (denied.request()) {
            reply.accept(result(asked, version, partition -> ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED));
            return;
        }

        if (denied.topics().isEmpty()) {
            answer(asked, version, reply);
        } else {
            reply.accept(result(
                    asked,
                    version,
                    partition -> denied.topics().contains(partition.topic())
                            ? ErrorCode.TOPIC_AUTHORIZATION_FAILED
                            : notAdded(partition)));
        }
    }

    private void answer(AddPartitionsToTxnTransaction asked, int version, Consumer<AddPartitionsToTxnResult> reply) {
        String id = asked.transactionalId();
        TransactionalProducer producer = new TransactionalProducer(asked.producerId(), asked.producerEpoch());
        Set<TopicPartition> partitions = new TreeSet<>();
        for (AddPartitionsToTxnTopic topic : asked.topics()) {
            topic.partitions().forEach(partition -> partitions.add(new TopicPartition(topic.name(), partition)));
        }
        Consumer<ErrorCode> replyToAll = error -> reply.accept(result(asked, version, partition -> error));
        if (asked.verifyOnly()) {
            calls.call(
                    id,
                    coordinator -> coordinator.verifyPartitions(
                            id,
                            producer,
                            partitions,
                            errors -> reply.accept(result(
                                    asked,
                                    version,
                                    partition -> errors.getOrDefault(partition, ErrorCode.UNKNOWN_SERVER_ERROR)))),
                    replyToAll);
        } else if (partitions.stream().allMatch(this::exists)) {
            calls.call(id, coordinator -> coordinator.addPartitions(id, producer, partitions, replyToAll), replyToAll);
        } else {
            reply.accept(result(asked, version, this::notAdded));
        }
    }

    private ErrorCode notAdded(TopicPartition partition) {
        return exists(partition) ? ErrorCode.OPERATION_NOT_ATTEMPTED : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    }

    private boolean exists(TopicPartition partition) {
        return image.get().partition(partition.topic(), partition.partition()) != null;
    }

    private static AddPartitionsToTxnResult result(
            AddPartitionsToTxnTransaction asked, int version, Function<TopicPartition, ErrorCode> errorOf) {
        List<AddPartitionsToTxnTopicResult> topics = asked.topics().stream()
                .map(topic -> new AddPartitionsToTxnTopicResult(
                        topic.name(),
                        topic.partitions().stream()
                                .map(partition -> new AddPartitionsToTxnPartitionResult(
                                        partition,
                                        code(errorOf.apply(new TopicPartition(topic.name(), partition)), version)))
                                .toList()))
                .toList();
        return new AddPartitionsToTxnResult(asked.transactionalId(), topics);
    }

    private static short code(ErrorCode error, int version) {
        return error == ErrorCode.TRANSACTION_ABORTABLE && version < KNOWS_ABORTABLE
                ? ErrorCode.INVALID_TXN_STATE.code()
                : TransactionCalls.code(error, version, KNOWS_FENCING);
    }
}
