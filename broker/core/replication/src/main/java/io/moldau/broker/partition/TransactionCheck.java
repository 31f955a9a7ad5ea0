package io.moldau.broker.partition;

import io.moldau.protocol.api.ErrorCode;
import java.util.function.Consumer;

/** Asks a transaction coordinator to confirm that a producer's current transaction includes a partition. */
@FunctionalInterface
public interface TransactionCheck {

    /**
     * Asks the coordinator.
     *
     * @param callback runs on any thread, once: NONE if the transaction includes the partition, otherwise the error for
     *     the producer
     */
    void verify(long producerId, short producerEpoch, Consumer<ErrorCode> callback);

    /**
     * Whether each of the producer's transactions has an epoch of its own, so that the answer cannot be about another
     * one.
     */
    default boolean hasEpochPerTransaction() {
        return false;
    }
}
