package io.moldau.consumer;

import io.moldau.protocol.message.FetchResponse.AbortedTransaction;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordReader;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Finds the batches of aborted transactions in one fetch response (KIP-98): those of a producer from the first offset
 * of its aborted transaction to the abort marker. Takes the batches in their order. User's thread only.
 */
final class AbortedRecords {

    /** Transactions whose first offset is after the batches seen so far. */
    private final Queue<AbortedTransaction> ahead =
            new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));

    private final Set<Long> abortedProducers = new HashSet<>();

    AbortedRecords(List<AbortedTransaction> transactions) {
        ahead.addAll(transactions);
    }

    /** Whether a read_committed consumer skips a batch; it skips every control batch. */
    boolean hides(RecordBatch batch, RecordReader reader) {
        while (!ahead.isEmpty() && ahead.element().firstOffset() <= batch.lastOffset()) {
            abortedProducers.add(ahead.remove().producerId());
        }
        if (!batch.isControl()) {
            return batch.isTransactional() && abortedProducers.contains(batch.producerId());
        }
        if (abortedProducers.contains(batch.producerId())
                && ControlRecord.read(batch, reader).type() == ControlRecord.Type.ABORT) {
            abortedProducers.remove(batch.producerId());
        }
        return true;
    }
}
