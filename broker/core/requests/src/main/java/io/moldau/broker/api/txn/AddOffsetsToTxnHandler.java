package io.moldau.broker.api.txn;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.group.GroupCoordinatorLookup;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AddOffsetsToTxnRequest;
import io.moldau.protocol.message.AddOffsetsToTxnResponse;
import java.util.Set;
import java.util.function.Consumer;

/** Adds the partition in which a group's offsets are kept to a producer's transaction. */
public final class AddOffsetsToTxnHandler implements ApiHandler<AddOffsetsToTxnRequest> {

    private static final int KNOWS_FENCING = 2;

    private final TransactionCalls calls;
    private final GroupCoordinatorLookup groups;
    private final AutoCreation creation;

    public AddOffsetsToTxnHandler(TransactionCalls calls, GroupCoordinatorLookup groups, AutoCreation creation) {
        this.calls = calls;
        this.groups = groups;
        this.creation = creation;
    }

    @Override
    public void handle(Request request, AddOffsetsToTxnRequest message) {
        Consumer<ErrorCode> reply = error -> request.respond(AddOffsetsToTxnResponse.builder()
                .errorCode(TransactionCalls.code(error, request.header().apiVersion(), KNOWS_FENCING))
                .build());
        TopicPartition offsets = groups.partitionOf(message.groupId());
        if (offsets == null) {
            creation.requestOffsets();
            reply.accept(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            return;
        }
        calls.call(
                message.transactionalId(),
                coordinator -> coordinator.addPartitions(
                        message.transactionalId(),
                        new TransactionalProducer(message.producerId(), message.producerEpoch()),
                        Set.of(offsets),
                        reply),
                reply);
    }
}
