package io.moldau.broker.coordinator.txn;

import io.moldau.broker.coordinator.TransactionalProducer;
import io.moldau.protocol.api.ErrorCode;

/**
 * The answer to a producer that asks for its id and epoch, or that ends a transaction and receives the next epoch.
 *
 * @param producer its id and epoch are −1 on error
 */
public record InitProducerIdResult(ErrorCode error, TransactionalProducer producer) {

    private static final TransactionalProducer NONE = new TransactionalProducer(-1, (short) -1);

    static InitProducerIdResult failed(ErrorCode error) {
        return new InitProducerIdResult(error, NONE);
    }
}
