package io.moldau.broker.api.txn;

import io.moldau.broker.coordinator.CoordinatorCalls;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.txn.TransactionCoordinator;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorLookup;
import io.moldau.broker.partition.Partitions;
import io.moldau.protocol.api.ErrorCode;
import java.util.function.Consumer;

/** Passes requests about a transactional id to its coordinator, on the coordinator's loop. Immutable; any thread. */
public final class TransactionCalls {

    /**
     * Kafka limits an id only by the protocol's maximum string length. Longer ids would serve only to fill the
     * coordinator's memory.
     */
    private static final int MAX_LENGTH = 8_192;

    private final CoordinatorCalls<TransactionCoordinator> calls;

    public TransactionCalls(
            TransactionCoordinatorLookup lookup,
            Partitions partitions,
            Coordinators<TransactionCoordinator> coordinators) {
        this.calls = new CoordinatorCalls<>(lookup::partitionOf, partitions, coordinators);
    }

    /**
     * Calls the coordinator of a transactional id.
     *
     * @param work runs on the coordinator's loop, and replies
     * @param refused receives the reason, on any loop, if no coordinator serves here, or the id is not valid
     */
    public void call(String transactionalId, Consumer<TransactionCoordinator> work, Consumer<ErrorCode> refused) {
        if (transactionalId.isEmpty() || transactionalId.length() > MAX_LENGTH) {
            refused.accept(ErrorCode.INVALID_REQUEST);
        } else {
            calls.call(transactionalId, work, refused);
        }
    }

    /**
     * Maps an error to a code that clients of this version understand.
     *
     * @param knowsFencing the first version in which PRODUCER_FENCED may be answered (KIP-588)
     */
    public static short code(ErrorCode error, int version, int knowsFencing) {
        return (error == ErrorCode.PRODUCER_FENCED && version < knowsFencing ? ErrorCode.INVALID_PRODUCER_EPOCH : error)
                .code();
    }
}
