package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.DiskFile;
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

    ProducerLog(LogContext context, ProducerStates states, SnapshotFiles snapshots) {
        this.context = context;
        this.states = states;
        this.snapshots = snapshots;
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
        long from = snapshots.restoreLatest(states, endOffset, firstWithoutIndex(segments));
        from = Math.max(from, segments.first().baseOffset());
        for (int i = Math.max(0, segments.floor(from)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            try {
                replay(segment, cursor, from, endOffset);
            } catch (CorruptSegmentException e) {
                // A producer whose batches lie after the damage counts as unknown: any sequence of its next batch is
                // accepted.
                LOG.warn("Some producers of {} are unknown: {}", context.partition(), e.getMessage());
            }
            from = Math.max(from, segment.endOffset());
        }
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
        while (more && cursor.batch().baseOffset() < endOffset) {
            RecordBatch batch = cursor.batch().isControl() ? cursor.wholeBatch() : cursor.batch();
            if (indexed) {
                states.appended(batch);
            } else {
                appended(batch, segment);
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

    /** Called after the cleaner merges the segments between two offsets: snapshots exist only at segment boundaries. */
    void mergedBetween(long startOffset, long endOffset) throws IOException {
        snapshots.deleteBetween(startOffset, endOffset);
    }

    /** Called after the deletion of all segments below {@code startOffset}. */
    void deletedBefore(long startOffset) throws IOException {
        snapshots.deleteBefore(startOffset);
    }
}
