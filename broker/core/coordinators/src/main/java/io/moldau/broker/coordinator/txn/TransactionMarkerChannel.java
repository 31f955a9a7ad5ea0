package io.moldau.broker.coordinator.txn;

import io.moldau.broker.partition.TransactionMarker;
import io.moldau.protocol.api.TopicPartition;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Writes the markers that end transactions. */
@FunctionalInterface
public interface TransactionMarkerChannel {

    /**
     * Writes a marker to partitions, and tries again until each has it or no longer exists. Any thread.
     *
     * @param isObsolete whether the coordinator has resigned, so that another coordinator sends the marker; called on
     *     any thread
     * @param onComplete runs on any thread, once, when all partitions have the marker; never if it became obsolete
     */
    void send(
            TransactionMarker marker, Set<TopicPartition> partitions, BooleanSupplier isObsolete, Runnable onComplete);
}
