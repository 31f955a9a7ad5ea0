package io.moldau.broker.log.recovery;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.BatchChecksum;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.record.RecordBatch;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The last whole, valid batch of a segment.
 *
 * @param endOffset the offset after it
 * @param timestampMs its greatest timestamp; -1 if it has none
 */
record LogTail(long endOffset, int leaderEpoch, long timestampMs) {

    private static final int BUFFER_BYTES = 32 * 1024;
    private static final int INDEX_ENTRY_BYTES = 8;

    /**
     * Reads from the last entry of the offset index that leads to a valid batch, and the whole segment only if there is
     * none. Blocks.
     *
     * @return null if the segment has no valid batch
     */
    static @Nullable LogTail read(Disk disk, String directory, long baseOffset) throws IOException {
        try (DiskFile log = disk.open(SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG), Access.READ)) {
            long size = log.size();
            if (size == 0) {
                return null;
            }
            long position = lastIndexedPosition(disk, directory, baseOffset, size);
            LogTail tail = position > 0 ? walk(log, position, size, baseOffset) : null;
            return tail != null ? tail : walk(log, 0, size, baseOffset);
        }
    }

    private static @Nullable LogTail walk(DiskFile log, long position, long size, long baseOffset) throws IOException {
        var cursor = new BatchCursor(BUFFER_BYTES);
        var checksum = new BatchChecksum(BUFFER_BYTES);
        long endOffset = baseOffset;
        int leaderEpoch = RecordBatch.NO_PARTITION_LEADER_EPOCH;
        long timestampMs = RecordBatch.NO_TIMESTAMP;
        cursor.start(log, position, size);
        try {
            while (cursor.next()) {
                RecordBatch batch = cursor.batch();
                // No checksum covers the base offset.
                boolean fits = batch.follows(endOffset)
                        && batch.baseOffset() - baseOffset <= Integer.MAX_VALUE - batch.lastOffsetDelta();
                if (!fits || !cursor.isCrcValid(checksum)) {
                    break;
                }
                endOffset = batch.nextOffset();
                leaderEpoch = batch.partitionLeaderEpoch();
                timestampMs = batch.maxTimestamp();
            }
        } catch (CorruptSegmentException | EOFException damagedOrTruncatedMeanwhile) {
            // The valid batches end here.
        }
        return endOffset == baseOffset ? null : new LogTail(endOffset, leaderEpoch, timestampMs);
    }

    /** The index of an active segment ends in zeros, and after a crash it may point beyond the segment. */
    private static long lastIndexedPosition(Disk disk, String directory, long baseOffset, long segmentBytes)
            throws IOException {
        String path = SegmentFiles.path(directory, baseOffset, SegmentFiles.OFFSET_INDEX);
        try (DiskFile index = disk.open(path, Access.READ)) {
            ByteBuffer entry = ByteBuffer.allocate(INDEX_ENTRY_BYTES);
            long found = 0;
            long low = 0;
            long high = index.size() / INDEX_ENTRY_BYTES;
            while (low < high) {
                long middle = (low + high) >>> 1;
                boolean whole = index.read(entry.clear(), middle * INDEX_ENTRY_BYTES) == INDEX_ENTRY_BYTES;
                int position = whole ? entry.getInt(Integer.BYTES) : 0;
                if (position > 0 && position < segmentBytes) {
                    found = position;
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return found;
        } catch (FileNotFoundException noIndex) {
            return 0;
        }
    }
}
