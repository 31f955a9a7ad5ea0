package io.moldau.broker.tier.read;

import io.moldau.broker.log.RemoteRecords.Found;
import io.moldau.broker.log.RemoteRecords.Query;
import io.moldau.broker.log.clean.BatchVisitor;
import io.moldau.broker.log.clean.SegmentBatches;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.runtime.Clock;
import java.io.EOFException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A file with verified batches of a remote segment. Immutable; any thread. Each use opens the file anew, so the cache
 * holds no descriptor, and may delete a file that is on its way to a client.
 */
final class CachedChunk {
    /** So much is loaded into the page cache beyond what a cold read needs. */
    private static final int LOADED_AHEAD_BYTES = 8 << 20;

    private final Disk disk;
    private final String path;
    private final int sizeInBytes;
    private final long startOffset;
    private final long endOffset;

    /** The base offsets of some batches, from the first on. */
    private final long[] offsets;

    private final int[] positions;
    private final List<AbortedTransaction> aborted;

    CachedChunk(
            Disk disk,
            String path,
            int sizeInBytes,
            long startOffset,
            long endOffset,
            long[] offsets,
            int[] positions,
            List<AbortedTransaction> aborted) {
        this.disk = disk;
        this.path = path;
        this.sizeInBytes = sizeInBytes;
        this.startOffset = startOffset;
        this.endOffset = endOffset;
        this.offsets = offsets;
        this.positions = positions;
        this.aborted = aborted;
    }

    /** The transactions that have records or their marker in a range of offsets. */
    static List<AbortedTransaction> overlapping(List<AbortedTransaction> all, long fromOffset, long endOffset) {
        return all.isEmpty()
                ? all
                : all.stream()
                        .filter(each -> each.lastOffset() >= fromOffset && each.firstOffset() < endOffset)
                        .toList();
    }

    long startOffset() {
        return startOffset;
    }

    /** Exclusive. */
    long endOffset() {
        return endOffset;
    }

    boolean endsWith(LogSlice slice) {
        return slice.position() + slice.sizeInBytes() == sizeInBytes;
    }

    /**
     * Finds the batches for a query.
     *
     * @param upperOffset exclusive; not within a batch
     * @return null if there are none from its offset on
     */
    @Nullable
    Found read(Query query, long offset, long upperOffset) throws IOException {
        DiskFile file = open();
        LogSlice slice = null;
        try {
            var cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
            int end =
                    upperOffset < endOffset && seek(cursor, file, upperOffset) ? (int) cursor.position() : sizeInBytes;
            boolean more = seek(cursor, file, offset);
            while (more
                    && (cursor.isEmptyBatch()
                            || (query.skipsMarkers() && cursor.batch().isControl()))) {
                more = cursor.next();
            }
            if (!more || cursor.position() >= end) {
                return null;
            }
            if (query.maxBytes() < cursor.sizeInBytes() && !query.wholeFirstBatch()) {
                return new Found(LogSlice.withheld(offset), List.of());
            }
            int position = (int) cursor.position();
            int bytes = Math.max(cursor.sizeInBytes(), Math.min(query.maxBytes(), end - position));
            long first = cursor.batch().baseOffset();
            int after = floor(Arrays.binarySearch(positions, position + bytes - 1)) + 1;
            List<AbortedTransaction> among =
                    overlapping(aborted, Math.max(offset, first), after < offsets.length ? offsets[after] : endOffset);
            slice = LogSlice.remote(file, first, position, bytes);
            return new Found(slice, among);
        } finally {
            if (slice == null) {
                file.close();
            }
        }
    }

    /** What a read has to load if the page cache may have dropped the file. */
    ColdRead coldRead(long offset, Clock clock) {
        return ColdRead.ofFile(disk, clock, path, positionBefore(offset), LOADED_AHEAD_BYTES);
    }

    /** Shows a visitor the whole batches from one at or before an offset on. Blocks. */
    void visit(long offset, BatchVisitor visitor) throws IOException {
        int position = positionBefore(offset);
        try (LogSlice slice = LogSlice.remote(open(), offset, position, sizeInBytes - position)) {
            new SegmentBatches(path, slice, ChunkCheck.newBuffer(sizeInBytes)).readWholeBatches(visitor);
        }
    }

    /** {@code sendfile} would break the connection at the end of a short file. */
    private DiskFile open() throws IOException {
        if (disk.size(path) < sizeInBytes) {
            throw new EOFException(path + " has become shorter");
        }
        return disk.open(path, Access.READ);
    }

    /** Moves to the first batch that ends at or after an offset. */
    private boolean seek(BatchCursor cursor, DiskFile file, long offset) throws IOException {
        cursor.start(file, positionBefore(offset), sizeInBytes);
        while (cursor.next()) {
            if (cursor.batch().lastOffset() >= offset) {
                return true;
            }
        }
        if (cursor.hasRest()) {
            throw new CorruptSegmentException(path, cursor.nextPosition(), "a batch reaches beyond the end");
        }
        return false;
    }

    private int positionBefore(long offset) {
        return positions[floor(Arrays.binarySearch(offsets, offset))];
    }

    private static int floor(int searched) {
        return searched >= 0 ? searched : Math.max(0, -searched - 2);
    }
}
