package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds batches in a segment by offset and by timestamp. Index entries are hints: each is checked against its batch,
 * and an index with a wrong entry is rebuilt. Owned by the segment.
 */
final class SegmentSearch {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentSearch.class);

    /** Kafka's default for {@code index.interval.bytes}. */
    private static final int REBUILT_INDEX_INTERVAL_BYTES = 4096;

    private final Segment segment;
    private final LazyFile batches;
    private final SegmentIndexes indexes;

    SegmentSearch(Segment segment, LazyFile batches, SegmentIndexes indexes) {
        this.batches = batches;
        this.segment = segment;
        this.indexes = indexes;
    }

    @Nullable
    LogSlice read(BatchCursor cursor, long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch)
            throws IOException {
        int end = indexes.recentPosition(upperOffset);
        if (end == RecentBatches.UNKNOWN) {
            end = segment.endPositionBelow(cursor, upperOffset);
        }
        int recent = batches.shared().takeSuspicion() ? RecentBatches.UNKNOWN : indexes.recentPosition(offset);
        if (recent != RecentBatches.UNKNOWN && recent < end && end - recent <= maxBytes) {
            return new LogSlice(batches.retain(), offset, recent, end - recent, false);
        }
        if (!seek(cursor, offset)) {
            return null;
        }
        return cursor.position() < end ? slice(cursor, maxBytes, end, wholeFirstBatch) : LogSlice.empty(offset);
    }

    /**
     * The slice has the cursor's batch whole or nothing at all: a client that receives a piece of a batch concludes
     * that its limits are too small, and gives up (KIP-74).
     */
    LogSlice slice(BatchCursor cursor, int maxBytes, int end, boolean wholeFirstBatch) throws IOException {
        int position = (int) cursor.position();
        long firstOffset = cursor.batch().baseOffset();
        boolean beginsEmpty = cursor.isEmptyBatch();
        if (maxBytes >= cursor.sizeInBytes()) {
            return new LogSlice(
                    batches.retain(), firstOffset, position, Math.min(maxBytes, end - position), beginsEmpty);
        }
        return wholeFirstBatch
                ? new LogSlice(batches.retain(), firstOffset, position, cursor.sizeInBytes(), beginsEmpty)
                : LogSlice.withheld(firstOffset);
    }

    boolean seek(BatchCursor cursor, long offset) throws IOException {
        DiskFile file = batches.file();
        int from = indexes.offsets().floorPosition(offset);
        if (from > 0 && !leadsToBatch(file, cursor, from, offset)) {
            rebuildIndexes(cursor, "the entry for offset " + offset + " leads to no batch");
            return seek(cursor, offset);
        }
        cursor.start(file, from, segment.sizeInBytes());
        long expected = segment.baseOffset();
        while (cursor.next()) {
            RecordBatch batch = cursor.batch();
            if (!batch.follows(expected)) {
                throw damage(cursor.position(), "its offset was given out before");
            }
            expected = batch.nextOffset();
            if (batch.lastOffset() >= offset) {
                checkGap(file, cursor, offset);
                return true;
            }
        }
        if (cursor.hasRest()) {
            throw damage(cursor.nextPosition(), "a batch reaches beyond the end of the file");
        }
        return false;
    }

    /** Whether an index entry is right: a batch starts at its position, and the offset is not before that batch. */
    private boolean leadsToBatch(DiskFile file, BatchCursor cursor, int position, long offset) throws IOException {
        if (position >= segment.sizeInBytes()) {
            return false;
        }
        cursor.start(file, position, segment.sizeInBytes());
        try {
            return cursor.next()
                    && cursor.batch().follows(segment.baseOffset())
                    && cursor.batch().baseOffset() <= offset;
        } catch (CorruptSegmentException e) {
            return false;
        }
    }

    /**
     * Checks a batch that begins after the requested offset. Compaction leaves such gaps, but so does a damaged base
     * offset, which no checksum covers: only the next batch shows the difference.
     */
    private void checkGap(DiskFile file, BatchCursor cursor, long offset) throws IOException {
        RecordBatch batch = cursor.batch();
        if (batch.baseOffset() <= offset) {
            return;
        }
        long position = cursor.position();
        long nextOffset = batch.nextOffset();
        boolean consistent = nextOffset <= segment.endOffset()
                && (!cursor.next() || cursor.batch().follows(nextOffset));
        if (!consistent) {
            throw damage(position, "its offset contradicts the one behind it");
        }
        cursor.start(file, position, segment.sizeInBytes());
        cursor.next();
    }

    boolean seekTimestamp(BatchCursor cursor, long timestamp, long fromOffset) throws IOException {
        findMaxTimestamp(cursor);
        long near = indexes.times().floorOffset(timestamp - 1);
        if (near > segment.baseOffset()
                && !isMaxTimestampAt(cursor, near, indexes.times().floorTimestamp(timestamp - 1))) {
            rebuildIndexes(cursor, "the time entry for offset " + near + " is wrong");
            near = indexes.times().floorOffset(timestamp - 1);
        }
        boolean more = segment.seek(cursor, Math.max(near, fromOffset));
        while (more && cursor.batch().maxTimestamp() < timestamp) {
            more = cursor.next();
        }
        return more;
    }

    /** Finds the largest timestamp unless it is known. */
    void findMaxTimestamp(BatchCursor cursor) throws IOException {
        if (indexes.isMaxTimestampKnown()) {
            return;
        }
        if (segment.sizeInBytes() == 0 || (indexes.times().entries() == 0 && lacksTimestamps(cursor))) {
            indexes.readMaxTimestamp();
            return;
        }
        if (indexes.times().entries() == 0 || !lastTimestampHolds(cursor)) {
            rebuildIndexes(cursor, "its largest timestamp is unknown");
            return;
        }
        indexes.readMaxTimestamp();
        // An index that lost its last entries looks complete. If timestamps rise with offsets, no batch is left here.
        while (cursor.next()) {
            indexes.noteTimestamp(cursor.batch());
        }
    }

    /** Whether the first and the last batches have no timestamps, as in format 0: the time index is rightly empty. */
    private boolean lacksTimestamps(BatchCursor cursor) throws IOException {
        try {
            segment.start(cursor, 0, segment.sizeInBytes());
            boolean lacks = cursor.next() && cursor.batch().maxTimestamp() < 0;
            for (segment.startTail(cursor); lacks && cursor.next(); ) {
                lacks = cursor.batch().maxTimestamp() < 0;
            }
            return lacks;
        } catch (CorruptSegmentException e) {
            return false;
        }
    }

    /** Whether the last entry of the time index agrees with its batch, to which the cursor moves. */
    boolean lastTimestampHolds(BatchCursor cursor) throws IOException {
        return indexes.times().entries() == 0
                || isMaxTimestampAt(
                        cursor, indexes.times().lastOffset(), indexes.times().lastTimestamp());
    }

    private boolean isMaxTimestampAt(BatchCursor cursor, long offset, long timestamp) throws IOException {
        return segment.seek(cursor, offset) && cursor.batch().maxTimestamp() == timestamp;
    }

    /** Rebuilds both indexes from the headers of the batches. */
    void rebuildIndexes(BatchCursor cursor, String reason) throws IOException {
        LOG.warn("Rebuilding the indexes of {}: {}", segment.logPath(), reason);
        boolean wasSealed = indexes.isSealed();
        int bytes = segment.sizeInBytes();
        long endOffset = segment.endOffset();
        long appendedMs = segment.lastAppendMs();
        segment.startOver();
        try {
            segment.start(cursor, 0, bytes);
            while (cursor.next()) {
                if (segment.isBeyondIndex(cursor.batch().lastOffset())) {
                    throw damage(cursor.position(), "its offset is too far off");
                }
                segment.reserveIndexes(REBUILT_INDEX_INTERVAL_BYTES);
                segment.added(cursor.batch(), appendedMs, REBUILT_INDEX_INTERVAL_BYTES);
            }
        } finally {
            segment.endAt(bytes, Math.max(endOffset, segment.endOffset()));
        }
        if (wasSealed) {
            segment.seal();
        }
    }

    private CorruptSegmentException damage(long position, String reason) {
        return new CorruptSegmentException(segment.logPath(), position, reason);
    }
}
