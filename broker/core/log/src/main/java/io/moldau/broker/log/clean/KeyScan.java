package io.moldau.broker.log.clean;

import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.RecordBatch;
import java.nio.ByteBuffer;

/**
 * The first pass: notes the last offset of each key in the dirty part of a log, until the offset map is full.
 *
 * <p>Aborted records are ignored: they do not replace older records of their key.
 */
final class KeyScan implements BatchVisitor {
    private final KeyOffsets keys;
    private final BatchFilter records;
    private final TransactionOutcomes transactions;
    private final long fromOffset;
    private long endOffset;

    /**
     * @param records still owned by the caller
     * @param transactions the caller adds the aborted transactions to it
     * @param fromOffset where the dirty part starts, possibly in the middle of a batch
     */
    KeyScan(KeyOffsets keys, BatchFilter records, TransactionOutcomes transactions, long fromOffset) {
        this.keys = keys;
        this.records = records;
        this.transactions = transactions;
        this.fromOffset = fromOffset;
        this.endOffset = fromOffset;
    }

    /** Exclusive: all keys below it are noted. */
    long endOffset() {
        return endOffset;
    }

    @Override
    public boolean take(RecordBatch batch) {
        if (batch.nextOffset() <= fromOffset) {
            return true;
        }
        if (batch.isControl()) {
            transactions.end(batch);
        } else if (!transactions.isAborted(batch)) {
            for (records.open(batch); records.next(); ) {
                ByteBuffer key = records.offset() < fromOffset ? null : records.key();
                if (key != null && !keys.put(key, records.offset())) {
                    endOffset = records.offset();
                    return false;
                }
            }
        }
        endOffset = batch.nextOffset();
        return true;
    }
}
