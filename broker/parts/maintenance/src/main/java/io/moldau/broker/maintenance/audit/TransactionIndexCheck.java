package io.moldau.broker.maintenance.audit;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.TransactionIndex;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Compares the {@code .txnindex} of a segment with its batches, which it receives in order. Correct indexes differ with
 * log starts and compaction, so it checks what a {@code read_committed} consumer relies on. For one thread at a time.
 */
final class TransactionIndexCheck {
    private final TransactionIndex index;
    private final TransactionReplay replay;
    private final OffsetRange served;
    private final boolean knowsFirstOffsets;
    private final long logStartOffset;
    private int nextEntry;
    private long lastStableOffset;
    private boolean valid;

    /** @param knowsFirstOffsets whether the replay sees the first batch of each transaction that begins in the log */
    TransactionIndexCheck(Segment segment, TransactionReplay replay, long logStartOffset, boolean knowsFirstOffsets)
            throws IOException {
        this.index = segment.transactions();
        this.replay = replay;
        this.served = new OffsetRange(segment.baseOffset(), segment.endOffset()).from(logStartOffset);
        this.logStartOffset = logStartOffset;
        this.knowsFirstOffsets = knowsFirstOffsets;
        index.check();
        this.valid = index.isComplete();
    }

    void add(RecordBatch batch) throws IOException {
        AbortedTransaction derived = replay.add(batch);
        if (valid && batch.isControl() && batch.baseOffset() >= served.start()) {
            AbortedTransaction stored = peek();
            if (stored != null && stored.lastOffset() == batch.baseOffset()) {
                nextEntry++;
                lastStableOffset = Math.max(lastStableOffset, stored.lastStableOffset());
                valid = stored.producerId() == batch.producerId() && (derived == null || beginsAlike(stored, derived));
            } else {
                valid = derived == null;
            }
        }
        // A search ends at an entry whose last stable offset is beyond the records that it is for.
        valid &= lastStableOffset <= Math.max(logStartOffset, Math.min(replay.firstOpenOffset(), served.end()));
    }

    /** A later first offset shows aborted records, and an earlier one hides committed records. */
    private boolean beginsAlike(AbortedTransaction stored, AbortedTransaction derived) {
        return stored.firstOffset() < derived.firstOffset()
                ? !knowsFirstOffsets || stored.firstOffset() < logStartOffset
                : stored.firstOffset() == derived.firstOffset() || derived.firstOffset() < logStartOffset;
    }

    /** The next entry that matters to a consumer, or null. */
    private @Nullable AbortedTransaction peek() throws IOException {
        for (; nextEntry < index.entries(); nextEntry++) {
            AbortedTransaction entry = index.entry(nextEntry);
            if (entry == null || entry.lastOffset() >= served.start()) {
                return entry;
            }
        }
        return null;
    }

    /** Whether the index agrees with the batches, after the last one. */
    boolean isValid() throws IOException {
        return valid && peek() == null;
    }
}
