package io.moldau.broker.coordinator.txn;

import org.jspecify.annotations.Nullable;

/**
 * A record of the transaction log.
 *
 * @param metadata null if the transactional id is no longer known
 */
public record TransactionRecord(
        String transactionalId, @Nullable TransactionMetadata metadata) {}
