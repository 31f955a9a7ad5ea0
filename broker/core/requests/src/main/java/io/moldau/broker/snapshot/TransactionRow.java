package io.moldau.broker.snapshot;

import io.moldau.protocol.relations.View;
import org.jspecify.annotations.Nullable;

/** One transactional id; {@link #VIEW} explains the components. A listing of transactions lacks the last five. */
public record TransactionRow(
        String id,
        int coordinator,
        String state,
        long producerId,
        @Nullable Integer producerEpoch,
        @Nullable Integer partitions,
        @Nullable Integer timeoutMs,
        @Nullable Long startMs,
        @Nullable Long updateMs,
        @Nullable Integer version) {
    public static final View<TransactionRow> VIEW = View.<TransactionRow>named(
                    "transactions", "A transactional id with its latest transaction")
            .text("transactional_id", "The transactional.id of the producer", TransactionRow::id)
            .integer("broker", "Its coordinator", TransactionRow::coordinator)
            .text("state", "Such as Empty, Ongoing, PrepareCommit or CompleteAbort", TransactionRow::state)
            .integer("producer_id", "The id of the producer", TransactionRow::producerId)
            .integer("producer_epoch", "Its epoch", TransactionRow::producerEpoch)
            .integer("partitions", "How many partitions the open transaction has", TransactionRow::partitions)
            .integer("timeout_ms", "How long a transaction may last", TransactionRow::timeoutMs)
            .timestamp("started_at", "When the latest transaction began", TransactionRow::startMs)
            .timestamp("updated_at", "When the state last changed", TransactionRow::updateMs)
            .integer(
                    "transaction_version",
                    "2 if the producer may use that version for its open or next transaction, else 0",
                    TransactionRow::version);
}
