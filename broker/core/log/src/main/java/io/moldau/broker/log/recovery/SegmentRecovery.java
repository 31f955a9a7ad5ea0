package io.moldau.broker.log.recovery;

import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.Segment;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the length, offsets and checksum of every batch in a segment. Uses a fixed amount of memory, whatever damaged
 * headers claim. For one thread at a time.
 */
public final class SegmentRecovery {
    private static final int BUFFER_BYTES = 256 * 1024;
    static final String OFFSET_USED_BEFORE = "its offset was used before";
    static final String CUT_OFF = "the last batch is cut off";
    static final String MISSING_OFFSETS = "its offset does not follow the one before";

    private final BatchCursor cursor = new BatchCursor(BUFFER_BYTES);
    private final BatchChecksum checksum = new BatchChecksum(BUFFER_BYTES);

    /** The position of the last batch if offsets are missing before it, else -1. */
    private int gapPosition = -1;

    private boolean foundGap;

    /** Whether offsets were missing before any batch of the segment that {@link #recover} read last. */
    public boolean foundGap() {
        return foundGap;
    }

    /** The cursor, which the same thread may use for other walks. */
    public BatchCursor cursor() {
        return cursor;
    }

    /**
     * Reads the whole segment and rebuilds its indexes from the valid batches. The segment is active afterwards and
     * ends after them; the caller has to {@link Segment#cutAt cut} the rest.
     *
     * @param endOffset where the next segment begins; {@link Long#MAX_VALUE} for the last one
     * @param gapAtEndAllowed whether offsets may be missing before the last batch. Compaction leaves gaps, but a
     *     damaged base offset looks the same, as no checksum covers it. The next batch shows the difference; the last
     *     batch has none
     * @param visitor receives the header of every valid batch
     * @return what has to be cut, or null if everything is valid
     */
    public @Nullable CorruptTail recover(
            Segment segment,
            long endOffset,
            boolean gapAtEndAllowed,
            int indexIntervalBytes,
            Consumer<RecordBatch> visitor)
            throws IOException {
        int fileBytes = segment.sizeInBytes();
        String reason = addValid(segment, fileBytes, endOffset, indexIntervalBytes, visitor);
        if (gapPosition >= 0 && (!gapAtEndAllowed || OFFSET_USED_BEFORE.equals(reason))) {
            // The next batch contradicts the offset before the gap, or there is no next batch to confirm it.
            reason = MISSING_OFFSETS;
            addValid(segment, gapPosition, endOffset, indexIntervalBytes, visitor);
        }
        if (reason == null) {
            return null;
        }
        int validBytes = segment.sizeInBytes();
        segment.start(cursor, validBytes, fileBytes);
        boolean torn = reason.equals(CUT_OFF) && cursor.isRestTorn(checksum);
        return new CorruptTail(
                segment.logPath(), validBytes, fileBytes - validBytes, segment.endOffset(), reason, torn);
    }

    /**
     * Adds the valid batches among the file's first bytes to the segment. Returns what is wrong after them, or null.
     */
    private @Nullable String addValid(
            Segment segment, int fileBytes, long endOffset, int indexIntervalBytes, Consumer<RecordBatch> visitor)
            throws IOException {
        long appendedMs = segment.lastAppendMs();
        segment.startOver();
        segment.transactions().markIncomplete();
        gapPosition = -1;
        foundGap = false;
        if (fileBytes == 0) {
            return null;
        }
        segment.start(cursor, 0, fileBytes);
        try {
            while (cursor.next()) {
                String reason = defect(segment, segment.endOffset(), endOffset);
                if (reason != null) {
                    return reason;
                }
                gapPosition = cursor.batch().baseOffset() > segment.endOffset() ? (int) cursor.position() : -1;
                foundGap |= gapPosition >= 0;
                segment.reserveIndexes(indexIntervalBytes);
                segment.added(cursor.batch(), appendedMs, indexIntervalBytes);
                visitor.accept(cursor.batch());
            }
            return cursor.hasRest() ? CUT_OFF : null;
        } catch (CorruptSegmentException e) {
            return e.reason();
        }
    }

    /**
     * Whether the bytes after the cursor's last batch are the beginning of one, left by a process that was killed
     * during a write.
     */
    boolean isRestTorn() throws IOException {
        return cursor.hasRest() && cursor.isRestTorn(checksum);
    }

    /**
     * Whether a restart has to read this segment as a whole: its end may not be on disk.
     *
     * @param last whether it is the last one of its log
     * @param clean whether the last run ended with a clean shutdown
     */
    public boolean isUnsafe(Segment segment, boolean last, boolean clean, long recoveryPoint) throws IOException {
        if (!last) {
            return !clean && segment.endOffset() > recoveryPoint;
        }
        // A clean shutdown flushes to the very end.
        return !clean || !findEnd(segment) || segment.endOffset() != recoveryPoint;
    }

    /**
     * Finds the end of a segment that was closed cleanly, reading from its last index entry on.
     *
     * @return false if an index or the tail is damaged, so that the segment needs {@link #recover}
     */
    private boolean findEnd(Segment segment) throws IOException {
        if (!segment.indexesPlausible()) {
            return false;
        }
        try {
            segment.scanTail(cursor);
            segment.startTail(cursor);
            while (cursor.next()) {
                if (!cursor.isCrcValid(checksum)) {
                    return false;
                }
            }
            return segment.isMaxTimestampIndexed() && segment.lastTimestampHolds(cursor);
        } catch (CorruptSegmentException e) {
            return false;
        }
    }

    /**
     * What is wrong with the cursor's batch, or null.
     *
     * @param expectedOffset the offset after the batch before it
     * @param endOffset where the next segment begins
     */
    public @Nullable String defect(Segment segment, long expectedOffset, long endOffset) throws IOException {
        RecordBatch batch = cursor.batch();
        if (!batch.follows(expectedOffset)) {
            return OFFSET_USED_BEFORE;
        }
        if (segment.isBeyondIndex(batch.lastOffset())) {
            return "offset " + batch.lastOffset() + " is too far from the segment's first";
        }
        if (batch.nextOffset() > endOffset || batch.nextOffset() <= 0) {
            return "offset " + batch.lastOffset() + " belongs to a later segment";
        }
        return cursor.isCrcValid(checksum) ? null : "the checksum does not match";
    }
}
