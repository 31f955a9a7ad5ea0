package io.moldau.broker.tier.read;

import io.moldau.broker.log.clean.BatchVisitor;
import io.moldau.broker.log.clean.ReadBuffer;
import io.moldau.broker.log.clean.SegmentBatches;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Verifies a download, and notes where its batches are. Blocks; used once.
 *
 * <p>No checksum covers the offset of a batch, and a log that was compacted earlier has gaps. So a wrong offset shows
 * only in that it contradicts the neighbouring batch, the index or the manifest.
 */
final class ChunkCheck implements BatchVisitor {
    /** A download has so many bytes of the next chunk: the offset of its first batch. */
    static final int OVERLAP_BYTES = Long.BYTES;

    private static final int MAX_ENTRIES = 128;
    private static final int MIN_INTERVAL_BYTES = 4096;
    private static final int BUFFER_BYTES = 128 << 10;
    private static final int TRUSTED_BATCH_BYTES = 8 << 20;

    private final SegmentMap map;
    private final int index;
    private final int sizeInBytes;
    private final int intervalBytes;
    private final long[] offsets = new long[MAX_ENTRIES + 1];
    private final int[] positions = new int[MAX_ENTRIES + 1];
    private final CRC32C whole = new CRC32C();
    private int entries;
    private int position;
    private long endOffset;
    private boolean anchored;

    ChunkCheck(SegmentMap map, int index) {
        this.map = map;
        this.index = index;
        this.sizeInBytes = map.sizeInBytes(index);
        this.intervalBytes = Math.max(MIN_INTERVAL_BYTES, sizeInBytes / MAX_ENTRIES + 1);
        this.anchored = map.anchor(index) == SegmentMap.NO_ANCHOR;
    }

    static ReadBuffer newBuffer(int chunkBytes) {
        return new ReadBuffer(Math.min(BUFFER_BYTES, chunkBytes), TRUSTED_BATCH_BYTES);
    }

    /**
     * Reads the file of the chunk.
     *
     * @throws CorruptSegmentException if it has anything but the batches that manifest and index promise
     */
    CachedChunk run(Disk disk, String path) throws IOException {
        RemoteSegment segment = map.segment();
        long nextOffset = segment.endOffset();
        DiskFile file = disk.open(path, Access.READ);
        try (LogSlice slice = LogSlice.remote(file, segment.baseOffset(), 0, sizeInBytes)) {
            new SegmentBatches(path, slice, newBuffer(sizeInBytes)).readWholeBatches(this);
            if (!map.isLast(index)) {
                ByteBuffer next = ByteBuffer.allocate(OVERLAP_BYTES);
                file.read(next, sizeInBytes);
                nextOffset = Math.min(next.getLong(0), map.anchor(index + 1));
            }
        } catch (CorruptSegmentException e) {
            throw damage(e.reason());
        }
        if (position < sizeInBytes) {
            throw damage("a batch is cut off");
        } else if (offsets[0] < segment.baseOffset() || endOffset > nextOffset || !anchored) {
            throw damage("offsets " + offsets[0] + " to " + endOffset + " do not belong there");
        } else if (map.chunks() == 1 && whole.getValue() != segment.crc32c()) {
            throw damage("its checksum is not the one in the manifest");
        }
        long start = index == 0 ? segment.baseOffset() : offsets[0];
        long end = map.isLast(index) ? segment.endOffset() : endOffset;
        return new CachedChunk(
                disk,
                path,
                sizeInBytes,
                start,
                end,
                Arrays.copyOf(offsets, entries),
                Arrays.copyOf(positions, entries),
                CachedChunk.overlapping(map.aborted(), start, end));
    }

    @Override
    public boolean take(RecordBatch batch) {
        if (entries == 0 || position - positions[entries - 1] >= intervalBytes) {
            offsets[entries] = batch.baseOffset();
            positions[entries++] = position;
        }
        long anchor = map.anchor(index);
        anchored = anchored || (batch.lastOffset() >= anchor && batch.baseOffset() <= anchor);
        if (map.chunks() == 1) {
            whole.update(batch.buffer().slice(batch.position(), batch.sizeInBytes()));
        }
        position += batch.sizeInBytes();
        endOffset = batch.nextOffset();
        return true;
    }

    private CorruptSegmentException damage(String reason) {
        return new CorruptSegmentException(map.key(), (long) map.position(index) + position, reason);
    }
}
