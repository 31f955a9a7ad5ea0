package io.moldau.broker.maintenance.audit;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The segments that a repair writes beside the old ones, with all their indexes. One begins where each old one does,
 * and another whenever one is full: the offsets of a missing segment count as part of the segment before it. Created on
 * the partition's loop; the methods block, and are for one thread at a time.
 */
final class RepairDrafts {
    private static final int WRITE_BUFFER_BYTES = 64 << 10;

    /** A repair leaves this much of the volume to appends, for which a full disk is a failed one. */
    private static final long RESERVED_BYTES = 64 << 20;

    private final LogContext context;
    private final TopicConfig.Segments limits;
    private final TransactionReplay transactions;
    private final long endOffset;
    private final long logStartOffset;

    /** The time of the last append to each old segment that has no draft yet, by base offset. */
    private final TreeMap<Long, Long> pending = new TreeMap<>();

    private final List<SegmentDraft> drafts = new ArrayList<>();
    private final List<OffsetRange> gaps = new ArrayList<>();
    private long nextOffset;
    private long lastAppendMs;

    /** @param transactions has seen the batches before the old segments */
    RepairDrafts(Log log, List<Sealed> old, TransactionReplay transactions) {
        this.context = log.integrity().context();
        this.limits = log.config().segments();
        this.transactions = transactions;
        this.nextOffset = old.get(0).offsets().start();
        this.endOffset = old.get(old.size() - 1).offsets().end();
        this.logStartOffset = log.localStartOffset();
        old.forEach(each -> pending.put(each.offsets().start(), each.segment().lastAppendMs()));
    }

    /** Adds the next batches, and returns their chunk. Throws a {@link ReadFailure} if they overlap those before. */
    VerifiedChunk append(VerifiedChunk chunk) throws IOException {
        if (context.disk().usableBytes() < RESERVED_BYTES + chunk.sizeInBytes()) {
            throw new DiskFullException(context.dir() + " has no room for the repaired segments");
        }
        for (var batches = new RecordBatches(chunk.batches()); batches.next(); ) {
            append(batches.batch());
        }
        return chunk;
    }

    private void append(RecordBatch batch) throws IOException {
        if (!batch.follows(nextOffset)) {
            throw new ReadFailure(ErrorCode.KAFKA_STORAGE_ERROR, "no batch of it begins at offset " + nextOffset);
        }
        if (batch.isControl() && !transactions.isComplete()) {
            throw new ApiException(
                    ErrorCode.KAFKA_STORAGE_ERROR,
                    "its transactions may begin in an earlier segment, which is damaged");
        }
        beginDraftsUpTo(batch.baseOffset());
        boolean full = last().sizeInBytes() > Math.max(0, limits.maxBytes() - batch.sizeInBytes());
        if (full || batch.lastOffset() - last().baseOffset() > Integer.MAX_VALUE) {
            beginDraft(batch.baseOffset());
        }
        last().append(batch.buffer().slice(batch.position(), batch.sizeInBytes()));
        AbortedTransaction aborted = transactions.add(batch);
        if (aborted != null) {
            last().append(aborted);
        }
        nextOffset = batch.nextOffset();
        // The records of a missing segment are younger than the file before them, and retention counts from its time.
        lastAppendMs = Math.max(lastAppendMs, batch.maxTimestamp());
    }

    private void beginDraftsUpTo(long offset) throws IOException {
        while (!pending.isEmpty() && pending.firstKey() <= offset) {
            Map.Entry<Long, Long> old = pending.pollFirstEntry();
            beginDraft(old.getKey());
            lastAppendMs = old.getValue();
        }
    }

    private void beginDraft(long baseOffset) throws IOException {
        if (!drafts.isEmpty()) {
            finishDraft(baseOffset);
        }
        drafts.add(SegmentDraft.create(
                context.disk(),
                context.directory(),
                baseOffset,
                limits.maxIndexBytes(),
                limits.indexIntervalBytes(),
                WRITE_BUFFER_BYTES));
        nextOffset = baseOffset;
    }

    private void finishDraft(long end) throws IOException {
        last().finish(Math.min(lastAppendMs, context.clock().wallMs()));
        gaps.add(new OffsetRange(nextOffset, end).from(logStartOffset));
    }

    private SegmentDraft last() {
        return drafts.get(drafts.size() - 1);
    }

    /**
     * Completes the drafts, and makes them durable with the checkpoints on which they rely: log start and first dirty
     * offset.
     */
    List<SegmentDraft> finish() throws IOException {
        beginDraftsUpTo(endOffset);
        finishDraft(endOffset);
        context.dir().writeLowered();
        return drafts;
    }

    /** The offsets after the last batch of each finished draft. */
    List<OffsetRange> gaps() {
        return gaps;
    }

    /**
     * Closes the files, and deletes them if {@code delete}; otherwise the next start does. Returns how many drafts
     * there were.
     */
    int discard(boolean delete) throws IOException {
        for (SegmentDraft draft : drafts) {
            if (delete) {
                draft.discard();
            } else {
                draft.abandon();
            }
        }
        return drafts.size();
    }
}
