package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.producer.CorruptSnapshotException;
import io.moldau.broker.log.producer.ProducerStates;
import io.moldau.broker.log.producer.SnapshotFiles;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.broker.log.segment.TransactionIndex;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition's {@link ProducerStates}, their snapshot files and the index of aborted transactions. Owned by the log.
 */
final class ProducerLog {
    private static final Logger LOG = LoggerFactory.getLogger(ProducerLog.class);

    private final LogContext context;
    private final ProducerStates states;
    private final SnapshotFiles snapshots;
    private final AbortCounts counts;

    ProducerLog(LogContext context, ProducerStates states, SnapshotFiles snapshots, AbortCounts counts) {
        this.context = context;
        this.states = states;
        this.snapshots = snapshots;
        this.counts = counts;
    }

    /** Of a log without producers or their files. */
    ProducerLog(LogContext context) {
        this(
                context,
                new ProducerStates(context.services().maxProducers()),
                SnapshotFiles.among(List.of(), context.disk(), context.directory()),
                new AbortCounts(context));
    }

    ProducerStates states() {
        return states;
    }

    /** Writes a snapshot of the producers at {@code endOffset}, and forces it off the loop. */
    void snapshot(long endOffset) throws IOException {
        DiskFile file = snapshots.write(endOffset, states.snapshot());
        context.inBackground(
                "forcing a producer snapshot of",
                () -> {
                    try (file) {
                        file.force();
                    }
                    return endOffset;
                },
                forced -> {});
    }

    /**
     * Writes the snapshot of a clean shutdown, so that the next startup need not read the active segment. Not forced:
     * if a machine crash loses it, the snapshot of the last roll and the records after it yield the same state.
     */
    void close(long endOffset, boolean hasRecords) throws IOException {
        if (hasRecords && !snapshots.has(endOffset)) {
            snapshots.write(endOffset, states.snapshot()).close();
        }
    }

    /** Whether the log has or had transactions, as far as that shows without reading it. */
    boolean hasTransactions(SegmentList segments) {
        return counts.showTransactions(segments)
                || states.describe().stream()
                        .anyMatch(each -> each.coordinatorEpoch() >= 0 || each.txnFirstOffset() >= 0);
    }

    /** Notes the sizes of the indexes of aborted transactions, after segments were sealed or replaced. */
    void countAborted(SegmentList segments) throws IOException {
        if (hasTransactions(segments)) {
            counts.save(segments);
        }
    }

    /** Applies an appended batch. If it aborts a transaction, adds that transaction to the segment's index. */
    void appended(RecordBatch batch, Segment segment) throws IOException {
        AbortedTransaction aborted = states.appended(batch);
        if (aborted != null) {
            segment.transactions().append(aborted);
        }
    }

    /**
     * Rebuilds the producer states up to {@code endOffset}: from the newest snapshot, then from the batches after
     * it. Segments without a complete index of aborted transactions get one on the way.
     *
     * <p>Batches below the log's start count as well: the marker of a transaction that is open in the snapshot may be
     * among them.
     */
    void rebuild(SegmentList segments, BatchCursor cursor, long endOffset) throws IOException {
        if (!replayFrom(firstWithoutIndex(segments), segments, cursor, endOffset)) {
            replayFrom(firstWithoutIndex(segments), segments, cursor, endOffset);
        }
    }

    /** Like {@link #rebuild}, after it has compared the indexes from {@code offset} on with their batches. */
    void verifyAndRebuild(long offset, SegmentList segments, BatchCursor cursor, long endOffset) throws IOException {
        replayFrom(offset, segments, cursor, endOffset);
        rebuild(segments, cursor, endOffset);
    }

    /**
     * Replays the log from a snapshot at or before an offset.
     *
     * @return false if an index that seemed complete lacks a transaction; it is marked as incomplete then
     */
    private boolean replayFrom(long offset, SegmentList segments, BatchCursor cursor, long endOffset)
            throws IOException {
        long from = Math.max(restore(offset, endOffset), segments.first().baseOffset());
        boolean confirmed = true;
        for (int i = Math.max(0, segments.floor(from)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            boolean indexed = segment.transactions().isComplete();
            try {
                replay(segment, cursor, from, endOffset);
            } catch (CorruptSegmentException e) {
                if (!indexed) {
                    // The markers after the damage are unknown: readers of committed records wait for a repair.
                    segment.transactions().markIncomplete();
                }
                // A producer whose batches lie after the damage counts as unknown: any sequence of its next batch is
                // accepted.
                LOG.warn("Some producers of {} are unknown: {}", context.partition(), e.getMessage());
            }
            confirmed &= !indexed || segment.transactions().isComplete();
            from = Math.max(from, segment.endOffset());
        }
        return confirmed;
    }

    /** Restores the newest usable snapshot up to an offset; returns its offset, or 0. */
    private long restore(long upTo, long endOffset) throws IOException {
        long cleanedOffset = context.dir().cleanerOffsets().get(context.partition(), 0);
        long offset = snapshots.restoreLatest(states, endOffset, upTo);
        // Compaction may have removed the marker of a transaction that is open in the snapshot: it would never end.
        while (offset > 0
                && offset < cleanedOffset
                && states.describe().stream().anyMatch(each -> each.txnFirstOffset() >= 0)) {
            offset = snapshots.restoreLatest(states, endOffset, offset - 1);
        }
        return offset;
    }

    /** The base offset of the first segment whose index of aborted transactions is incomplete, or {@code MAX_VALUE}. */
    private static long firstWithoutIndex(SegmentList segments) {
        for (Segment segment : segments.all()) {
            if (!segment.transactions().isComplete()) {
                return segment.baseOffset();
            }
        }
        return Long.MAX_VALUE;
    }

    private void replay(Segment segment, BatchCursor cursor, long from, long endOffset) throws IOException {
        TransactionIndex transactions = segment.transactions();
        boolean indexed = transactions.isComplete();
        if (!indexed) {
            transactions.startOver();
        }
        boolean more = from < endOffset && segment.seek(cursor, from);
        while (more && (cursor.batch().isLegacy() || cursor.batch().baseOffset() < endOffset)) {
            RecordBatch batch = cursor.batch().isControl() ? cursor.wholeBatch() : cursor.batch();
            if (!indexed) {
                appended(batch, segment);
            } else if (states.appended(batch) != null && !transactions.has(batch.baseOffset())) {
                transactions.markIncomplete();
            }
            more = cursor.next();
        }
        if (!indexed && transactions.entries() > 0) {
            // Flushes cover only segments beyond the recovery point.
            transactions.force();
            context.disk().syncDirectory(context.directory());
        }
    }

    /** Expires idle producers. */
    void expire() {
        states.expire(
                context.clock().monotonicMs(),
                context.services().producerExpirationMs().getAsLong());
    }

    /** Called after a full truncation. */
    void clear() throws IOException {
        states.clear();
        snapshots.deleteAll();
    }

    /** Replaces all state by a snapshot that another replica took at {@code endOffset}, where the log is empty. */
    void restartAt(long endOffset, ByteBuffer snapshot) throws IOException {
        clear();
        try {
            states.restore(snapshot.duplicate());
        } catch (CorruptSnapshotException e) {
            states.clear();
            LOG.warn("The producers of {} are unknown: {}", context.partition(), e.getMessage());
        }
        snapshot(endOffset);
    }

    /** Called after a segment has come back from the bucket with the snapshot at its base offset. */
    void adopt(long baseOffset) {
        snapshots.adopt(baseOffset);
    }

    /** Called after the cleaner merges the segments between two offsets: snapshots exist only at segment boundaries. */
    void mergedBetween(long startOffset, long endOffset) throws IOException {
        snapshots.deleteBetween(startOffset, endOffset);
    }

    /** Called after the deletion of all segments below {@code startOffset}. */
    void deletedBefore(long startOffset) throws IOException {
        snapshots.deleteBefore(startOffset);
    }

    /** Expires idle producers, and returns the wall time at which the next one expires, or {@link Long#MAX_VALUE}. */
    long expireUntilNext() {
        if (states.size() > 0) {
            expire();
        }
        return states.size() == 0
                ? Long.MAX_VALUE
                : context.clock().wallMs()
                        + context.services().producerExpirationMs().getAsLong()
                        - (context.clock().monotonicMs() - states.idleSinceMs().orElseThrow());
    }

    /** Begins with the offsets of the snapshots, which {@link RestingLog} also reads alone. */
    void pack(Packer out) {
        snapshots.pack(out);
        states.pack(out);
        counts.pack(out);
    }

    void unpack(Unpacker in) {
        snapshots.unpack(in);
        states.unpack(in);
        counts.unpack(in);
    }
}
