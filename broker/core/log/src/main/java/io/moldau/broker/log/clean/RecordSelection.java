package io.moldau.broker.log.clean;

import io.moldau.broker.log.producer.LastBatch;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides what compaction keeps of a batch. A record is removed if a later record below {@code endOffset} has its key,
 * if it has no key, if it was aborted, or if it is a tombstone whose delete horizon has passed. A batch keeps its
 * tombstones for the topic's {@code delete.retention.ms} after its first cleaning: by then the records that they delete
 * are gone (KIP-534).
 *
 * <p>A transaction marker stays as long as the log has a batch of its transaction, and for {@code delete.retention.ms}
 * after the first cleaning that found none: a follower may be copying that batch.
 *
 * <p>Formats 0 and 1 have neither a delete horizon nor empty batches. Their tombstones expire by the age of their
 * segment, and the last record of a cleaning stays. For one thread at a time.
 */
final class RecordSelection {
    private final KeyOffsets keys;
    private final BatchFilter records;
    private final long endOffset;
    private final Map<Long, LastBatch> lastBatches;
    private final long nowMs;
    private final long deleteHorizonMs;
    private final long legacyExpiredEnd;

    /**
     * @param keys of the dirty part, up to {@code endOffset}
     * @param records still owned by the caller
     * @param lastBatches of each producer: they are kept even without records, as a restart reads the producer's epoch
     *     and last sequence number from them
     * @param deleteRetentionMs how long tombstones stay
     * @param legacyExpiredEnd the tombstones of formats 0 and 1 have expired below this offset
     */
    RecordSelection(
            KeyOffsets keys,
            BatchFilter records,
            long endOffset,
            Map<Long, LastBatch> lastBatches,
            long nowMs,
            long deleteRetentionMs,
            long legacyExpiredEnd) {
        this.legacyExpiredEnd = legacyExpiredEnd;
        this.keys = keys;
        this.records = records;
        this.endOffset = endOffset;
        this.lastBatches = lastBatches;
        this.nowMs = nowMs;
        long horizonMs = nowMs + deleteRetentionMs;
        this.deleteHorizonMs = horizonMs < 0 ? Long.MAX_VALUE : horizonMs;
    }

    /**
     * The bytes that replace a batch.
     *
     * @param isObsolete whether its transaction makes the batch superfluous: aborted records, or a marker without
     *     records
     * @return null to remove the batch; otherwise a slice of the batch's own buffer, or a heap buffer
     */
    @Nullable
    ByteBuffer remainder(RecordBatch batch, boolean isObsolete) {
        if (batch.baseOffset() >= endOffset) {
            return unchanged(batch);
        }
        if (batch.isControl()) {
            return remainderOfMarker(batch, isObsolete);
        }
        boolean tombstones = !isObsolete && select(batch);
        if (isObsolete || records.keptCount() == 0) {
            return headerIfLast(batch);
        }
        if (tombstones && !batch.hasDeleteHorizon() && !batch.isLegacy()) {
            return records.writeWithDeleteHorizon(deleteHorizonMs);
        }
        return records.keepsAll() ? unchanged(batch) : records.write();
    }

    private @Nullable ByteBuffer remainderOfMarker(RecordBatch batch, boolean isObsolete) {
        if (batch.recordCount() == 0 || (isObsolete && isExpired(batch))) {
            return headerIfLast(batch);
        }
        if (!isObsolete || batch.hasDeleteHorizon()) {
            return unchanged(batch);
        }
        for (records.open(batch); records.next(); ) {
            records.keep();
        }
        return records.writeWithDeleteHorizon(deleteHorizonMs);
    }

    private @Nullable ByteBuffer headerIfLast(RecordBatch batch) {
        LastBatch last = batch.hasProducerId() ? lastBatches.get(batch.producerId()) : null;
        return last != null && last.is(batch) ? records.writeEmpty(batch) : null;
    }

    private boolean isExpired(RecordBatch batch) {
        return batch.isLegacy()
                ? batch.lastOffset() < legacyExpiredEnd
                : batch.hasDeleteHorizon() && batch.baseTimestamp() <= nowMs;
    }

    /** The header of a batch without its records; null for formats 0 and 1. */
    @Nullable
    ByteBuffer empty(RecordBatch batch) {
        return batch.isLegacy() ? null : records.writeEmpty(batch);
    }

    /** @return whether tombstones are among the records that stay */
    private boolean select(RecordBatch batch) {
        boolean expired = isExpired(batch);
        boolean tombstones = false;
        for (records.open(batch); records.next(); ) {
            boolean beyond = records.offset() >= (batch.isLegacy() ? endOffset - 1 : endOffset);
            if (beyond || (!(expired && records.isTombstone()) && isLatest(records.key(), records.offset()))) {
                records.keep();
                tombstones |= !beyond && records.isTombstone();
            }
        }
        return tombstones;
    }

    private boolean isLatest(@Nullable ByteBuffer key, long offset) {
        return key != null && keys.get(key) <= offset;
    }

    private static ByteBuffer unchanged(RecordBatch batch) {
        return batch.buffer().slice(batch.position(), batch.sizeInBytes());
    }
}
