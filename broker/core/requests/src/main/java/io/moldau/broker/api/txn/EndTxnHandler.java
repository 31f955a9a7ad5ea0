package io.moldau.broker.api.txn;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.broker.coordinator.txn.InitProducerIdResult;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.EndTxnRequest;
import io.moldau.protocol.message.EndTxnResponse;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Commits or aborts a producer's transaction. */
public final class EndTxnHandler implements ApiHandler<EndTxnRequest> {

    private static final int KNOWS_FENCING = 2;

    private final TransactionCalls calls;
    private final Supplier<FinalizedFeatures> features;

    /** @param features the cluster's finalized features; any thread */
    public EndTxnHandler(TransactionCalls calls, Supplier<FinalizedFeatures> features) {
        this.calls = calls;
        this.features = features;
    }

    @Override
    public void handle(Request request, EndTxnRequest message) {
        String id = message.transactionalId();
        TransactionalProducer producer = new TransactionalProducer(message.producerId(), message.producerEpoch());
        Consumer<ErrorCode> reply = error -> {
            request.respond(EndTxnResponse.builder()
                    .errorCode(TransactionCalls.code(error, request.header().apiVersion(), KNOWS_FENCING))
                    .build());
            endIfOutdated(request);
        };
        calls.call(
                id,
                coordinator -> {
                    if (request.header().apiVersion() < EndTxnResponse.PRODUCER_EPOCH_SINCE) {
                        coordinator.endTransaction(id, producer, message.committed(), reply);
                    } else {
                        coordinator.endWithNextEpoch(
                                id, producer, message.committed(), result -> answer(request, result));
                    }
                },
                reply);
    }

    private void answer(Request request, InitProducerIdResult result) {
        request.respond(EndTxnResponse.builder()
                .errorCode(result.error().code())
                .producerId(result.producer().id())
                .producerEpoch(result.producer().epoch())
                .build());
        endIfOutdated(request);
    }

    /**
     * Ends the connection of a producer that uses transaction version 2 although that is no longer in force: producers ask for features only when they connect.
     */
    private void endIfOutdated(Request request) {
        if (request.header().apiVersion() >= EndTxnResponse.PRODUCER_EPOCH_SINCE
                && !features.get().hasEpochPerTransaction()) {
            request.endConnection();
        }
    }
}
