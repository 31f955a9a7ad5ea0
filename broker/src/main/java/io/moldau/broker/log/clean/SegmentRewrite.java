package io.moldau.broker.log.clean;

import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The second pass: writes what compaction keeps of neighbouring segments into the draft that replaces them.
 *
 * <p>The last batch always stays, if necessary without records. So the draft itself shows up to which offset it
 * replaces the old segments, and a follower that copies the log reaches its end.
 */
final class SegmentRewrite implements BatchVisitor {
    private final RecordSelection selection;
    private final TransactionOutcomes transactions;
    private final SegmentDraft draft;

    /** The header of the last batch, if that batch was removed. */
    private @Nullable ByteBuffer lastDropped;

    /**
     * @param transactions the caller adds the aborted transactions to it
     * @param draft still owned by the caller
     */
    SegmentRewrite(RecordSelection selection, TransactionOutcomes transactions, SegmentDraft draft) {
        this.selection = selection;
        this.transactions = transactions;
        this.draft = draft;
    }

    @Override
    public boolean take(RecordBatch batch) throws IOException {
        ByteBuffer remainder = selection.remainder(batch, isObsolete(batch));
        if (remainder == null) {
            lastDropped = selection.empty(batch);
        } else {
            lastDropped = null;
            draft.append(remainder);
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

    /** Called after the last batch of all. */
    void end() throws IOException {
        if (lastDropped != null) {
            draft.append(lastDropped);
            lastDropped = null;
        }
    }
}
