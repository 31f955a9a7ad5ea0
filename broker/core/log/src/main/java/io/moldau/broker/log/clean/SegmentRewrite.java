package io.moldau.broker.log.clean;

import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The second pass: writes what compaction keeps of neighbouring segments into the draft that replaces them.
 *
 * <p>The last batch of a cleaning stays, if necessary without records, so that followers and consumers reach the end
 * of the log. That of any other draft does not: a Kafka broker that takes over the log would send it alone, and some
 * clients never get past such a response. If a restart finds a draft that ends early, it keeps the old segments after
 * that end, which hold only superfluous records.
 */
final class SegmentRewrite implements BatchVisitor {
    private final RecordSelection selection;
    private final TransactionOutcomes transactions;
    private final SegmentDraft draft;

    /** The header of the last batch, if that batch was removed. */
    private @Nullable ByteBuffer lastDropped;

    /** The offsets after the last batch that was read, and after the last one that was written. */
    private long readEnd;

    private long writtenEnd;

    /**
     * @param transactions the caller adds the aborted transactions to it
     * @param draft still owned by the caller
     */
    SegmentRewrite(RecordSelection selection, TransactionOutcomes transactions, SegmentDraft draft) {
        this.selection = selection;
        this.transactions = transactions;
        this.draft = draft;
        this.readEnd = draft.baseOffset();
        this.writtenEnd = draft.baseOffset();
    }

    @Override
    public boolean take(RecordBatch batch) throws IOException {
        ByteBuffer remainder = selection.remainder(batch, isObsolete(batch));
        readEnd = batch.nextOffset();
        if (remainder == null) {
            lastDropped = selection.empty(batch);
        } else {
            lastDropped = null;
            draft.append(remainder);
            // A compressed message of format 0 or 1 ends with the last record that it has kept.
            writtenEnd = batch.isLegacy() ? remainder.getLong(remainder.position()) + 1 : readEnd;
        }
        return true;
    }

    private boolean isObsolete(RecordBatch batch) throws IOException {
        if (!batch.isControl()) {
            return transactions.isAborted(batch);
        }
        TransactionOutcomes.End end = transactions.end(batch);
        if (end.aborted() != null) {
            draft.append(end.aborted());
        }
        return end.isGone();
    }

    /** The outcomes of the transactions up to the last batch. */
    TransactionOutcomes transactions() {
        return transactions;
    }

    /** The offsets of the batches that were removed after the last one of the draft; often none. */
    OffsetRange removedAtEnd() {
        return new OffsetRange(writtenEnd, readEnd);
    }

    /** Called after the last batch of the cleaning. */
    void keepLastBatch() throws IOException {
        if (lastDropped != null) {
            draft.append(lastDropped);
            writtenEnd = readEnd;
            lastDropped = null;
        }
    }
}
