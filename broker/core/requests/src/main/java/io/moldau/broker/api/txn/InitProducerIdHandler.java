package io.moldau.broker.api.txn;

import io.moldau.broker.api.PermittingHandler;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metadata.ProducerIds;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.broker.security.acl.Permission;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.InitProducerIdRequest;
import io.moldau.protocol.message.InitProducerIdResponse;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives producers their id and epoch: a transactional producer gets them from its coordinator, any other a new id with
 * epoch 0 from any broker.
 */
public final class InitProducerIdHandler implements PermittingHandler<InitProducerIdRequest, Optional<String>> {

    private static final int KNOWS_FENCING = 4;

    /** Producers that know transaction version 2 ask in this version, or a later one. */
    private static final int KNOWS_ABORTABLE = 5;

    private static final int NONE = -1;

    private final ProducerIds producerIds;
    private final TransactionCalls calls;
    private final Supplier<FinalizedFeatures> features;

    public InitProducerIdHandler(
            ProducerIds producerIds, TransactionCalls calls, Supplier<FinalizedFeatures> features) {
        this.producerIds = producerIds;
        this.calls = calls;
        this.features = features;
    }

    @Override
    public Optional<String> permit(Access access, Request request, InitProducerIdRequest message) {
        String transactionalId = message.transactionalId();
        if (transactionalId != null) {
            access.require(Permission.WRITE_TRANSACTIONAL_ID, transactionalId);
        } else if (!access.allowsQuietly(Permission.IDEMPOTENT_WRITE) && !access.allowsAny(Permission.WRITE_TOPIC)) {
            throw new ApiException(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
        }
        return Optional.ofNullable(transactionalId);
    }

    @Override
    public void handle(Request request, InitProducerIdRequest message, Optional<String> allowedId) {
        String transactionalId = allowedId.orElse(null);
        if ((message.producerId() == NONE) != (message.producerEpoch() == NONE)) {
            throw new ApiException(ErrorCode.INVALID_REQUEST);
        }

        if (transactionalId == null) {
            producerIds.take(id -> request.respond(
                    id.isPresent()
                            ? initialized(new TransactionalProducer(id.getAsLong(), (short) 0))
                            : failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS.code())));
            return;
        }
        int version = request.header().apiVersion();
        TransactionalProducer expected = message.producerId() == NONE
                ? null
                : new TransactionalProducer(message.producerId(), message.producerEpoch());
        calls.call(
                transactionalId,
                coordinator -> coordinator.initProducerId(
                        transactionalId,
                        message.transactionTimeoutMs(),
                        expected,
                        version >= KNOWS_ABORTABLE && features.get().hasEpochPerTransaction(),
                        result -> request.respond(
                                result.error() == ErrorCode.NONE
                                        ? initialized(result.producer())
                                        : failed(TransactionCalls.code(result.error(), version, KNOWS_FENCING)))),
                error -> request.respond(failed(error.code())));
    }

    private static InitProducerIdResponse initialized(TransactionalProducer producer) {
        return InitProducerIdResponse.builder()
                .producerId(producer.id())
                .producerEpoch(producer.epoch())
                .build();
    }

    private static InitProducerIdResponse failed(short error) {
        return InitProducerIdResponse.builder()
                .errorCode(error)
                .producerEpoch((short) NONE)
                .build();
    }

    @Override
    public ApiMessage failure(InitProducerIdRequest message, ApiException error) {
        return failed(error.error().code());
    }
}
