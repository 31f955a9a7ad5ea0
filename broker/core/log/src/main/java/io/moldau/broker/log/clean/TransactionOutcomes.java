package io.moldau.broker.log.clean;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The outcomes of the transactions whose batches a pass reads (KIP-98). It receives the aborted transactions of each
 * segment, then the batches of that segment in the order of the log. For one thread at a time.
 */
public final class TransactionOutcomes {
    private final PriorityQueue<AbortedTransaction> upcoming =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

    /** By producer id, the aborted transactions that have begun and whose marker has not been read yet. */
    private final Map<Long, AbortedTransaction> abortedByProducer = new HashMap<>();

    /** The producers whose current transaction still has a batch in the log. */
    private final Set<Long> withBatches = new HashSet<>();

    /**
     * A transaction that has ended.
     *
     * @param isGone whether the log has no batch of it left, so that its marker is superfluous
     * @param aborted the entry that readers need if the transaction was aborted, or null
     */
    record End(boolean isGone, @Nullable AbortedTransaction aborted) {}

    /** A copy, from which the next segments can be read again. */
    TransactionOutcomes copy() {
        var copy = new TransactionOutcomes();
        copy.upcoming.addAll(upcoming);
        copy.abortedByProducer.putAll(abortedByProducer);
        copy.withBatches.addAll(withBatches);
        return copy;
    }

    /** Adds the aborted transactions that have records in the next segment; some may have been added before. */
    public void expect(List<AbortedTransaction> transactions) {
        upcoming.addAll(transactions);
    }

    /** Takes the next batch of records, and returns whether it was aborted. */
    public boolean isAborted(RecordBatch batch) {
        if (!batch.isTransactional()) {
            return false;
        }
        beginUpTo(batch.lastOffset());
        withBatches.add(batch.producerId());
        AbortedTransaction open = abortedByProducer.get(batch.producerId());
        // Retention may have deleted the marker: the batches after its offset are of a later transaction.
        return open != null && batch.lastOffset() < open.lastOffset();
    }

    /** Takes the next control batch. */
    End end(RecordBatch batch) {
        beginUpTo(batch.lastOffset());
        ControlRecord marker = ControlRecord.of(batch);
        if (marker == null) {
            return new End(true, null);
        }
        boolean isGone = !withBatches.remove(batch.producerId());
        AbortedTransaction aborted =
                marker.type() == ControlRecord.Type.ABORT ? abortedByProducer.remove(batch.producerId()) : null;
        return new End(isGone, isGone ? null : aborted);
    }

    private void beginUpTo(long offset) {
        while (!upcoming.isEmpty() && upcoming.element().firstOffset() <= offset) {
            AbortedTransaction transaction = upcoming.remove();
            abortedByProducer.merge(
                    transaction.producerId(),
                    transaction,
                    (old, next) -> next.lastOffset() > old.lastOffset() ? next : old);
        }
    }
}
