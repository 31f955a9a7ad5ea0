package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A segment that the cleaner or a repair writes beside those that it replaces. The suffix of its files shows its stage:
 *
 * <ol>
 *   <li>{@code .cleaned}: incomplete. A restart deletes it.
 *   <li>{@code .swap}, from {@link #commit} on: complete and durable. A restart swaps it in for every segment that its
 *       offsets cover.
 *   <li>no suffix, from {@link #putInPlace} on: a segment like others.
 * </ol>
 *
 * <p>After a machine crash, the renames in a directory must have persisted in the order in which they were made, as
 * the journals of ext4 and XFS guarantee. The methods before {@link #commit} block and are for a background thread, one
 * at a time; the others are for the log's owner.
 */
public final class SegmentDraft {
    private static final List<String> INDEX_SUFFIXES =
            List.of(SegmentFiles.OFFSET_INDEX, SegmentFiles.TIME_INDEX, SegmentFiles.TXN_INDEX);

    private final Disk disk;
    private final String directory;
    private final long baseOffset;
    private final int indexIntervalBytes;
    private final SegmentIndexes indexes;
    private final TransactionIndex transactions;
    private final ByteBuffer writeBuffer;
    private final RecordBatch header = new RecordBatch();
    private final DiskFile file;

    /** Bytes in the file and in {@link #writeBuffer}. */
    private int sizeInBytes;

    private boolean open = true;

    private SegmentDraft(
            Disk disk,
            String directory,
            long baseOffset,
            int indexIntervalBytes,
            SegmentIndexes indexes,
            TransactionIndex transactions,
            DiskFile file,
            int bufferBytes) {
        this.disk = disk;
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.indexIntervalBytes = indexIntervalBytes;
        this.indexes = indexes;
        this.transactions = transactions;
        this.file = file;
        this.writeBuffer = ByteBuffer.allocate(Math.max(bufferBytes, RecordBatch.HEADER_SIZE));
    }

    /**
     * Creates a draft. Existing files with the same name are overwritten.
     *
     * @param baseOffset of the first segment that it replaces
     * @param bufferBytes how much is written at a time
     */
    public static SegmentDraft create(
            Disk disk, String directory, long baseOffset, int maxIndexBytes, int indexIntervalBytes, int bufferBytes)
            throws IOException {
        for (String suffix : INDEX_SUFFIXES) {
            disk.delete(SegmentFiles.path(directory, baseOffset, suffix + SegmentFiles.CLEANED));
        }
        String logPath = SegmentFiles.path(directory, baseOffset, SegmentFiles.LOG + SegmentFiles.CLEANED);
        disk.delete(logPath);
        String stem = SegmentFiles.stem(directory, baseOffset);
        var indexes = SegmentIndexes.fresh(disk, stem, baseOffset, SegmentFiles.CLEANED, maxIndexBytes);
        return new SegmentDraft(
                disk,
                directory,
                baseOffset,
                indexIntervalBytes,
                indexes,
                TransactionIndex.fresh(disk, stem, baseOffset, SegmentFiles.CLEANED),
                disk.open(logPath, Access.WRITE),
                bufferBytes);
    }

    public long baseOffset() {
        return baseOffset;
    }

    public int sizeInBytes() {
        return sizeInBytes;
    }

    /**
     * Adds a batch.
     *
     * @param batch from position to limit; still owned by the caller
     * @throws CorruptSegmentException if the draft gets too large for the positions in an index
     */
    public void append(ByteBuffer batch) throws IOException {
        int size = batch.remaining();
        if (size > Integer.MAX_VALUE - sizeInBytes) {
            throw new CorruptSegmentException(path(SegmentFiles.LOG, SegmentFiles.CLEANED), sizeInBytes, "too large");
        }
        header.wrapStored(batch, batch.position());
        indexes.reserve(size, indexIntervalBytes);
        indexes.added(header, sizeInBytes, indexIntervalBytes);
        if (size > writeBuffer.remaining()) {
            writeOut();
        }
        if (size > writeBuffer.capacity()) {
            file.write(batch.duplicate(), sizeInBytes);
        } else {
            writeBuffer.put(batch.duplicate());
        }
        sizeInBytes += size;
    }

    private void writeOut() throws IOException {
        writeBuffer.flip();
        file.write(writeBuffer, sizeInBytes - writeBuffer.limit());
        writeBuffer.clear();
    }

    /** Adds an aborted transaction; its marker is added before or after. */
    public void append(AbortedTransaction transaction) throws IOException {
        transactions.append(transaction);
    }

    /**
     * Completes the draft and forces it to the disk.
     *
     * @param lastModifiedMs the time of the last append to the segments that it replaces, from which its age counts
     */
    public void finish(long lastModifiedMs) throws IOException {
        writeOut();
        indexes.seal();
        indexes.close();
        transactions.close();
        file.force();
        file.close();
        open = false;
        for (String suffix : INDEX_SUFFIXES) {
            String path = path(suffix, SegmentFiles.CLEANED);
            if (disk.exists(path)) {
                try (DiskFile index = disk.open(path, Access.WRITE)) {
                    index.force();
                }
            }
        }
        disk.setLastModifiedMs(path(SegmentFiles.LOG, SegmentFiles.CLEANED), lastModifiedMs);
    }

    /** Closes the files, and leaves them to the next start to delete. */
    public void abandon() throws IOException {
        if (open) {
            open = false;
            indexes.close();
            transactions.close();
            file.close();
        }
    }

    /** Deletes the draft; no other method may be called afterwards. */
    public void discard() throws IOException {
        abandon();
        for (String suffix : SegmentFiles.SEGMENT_SUFFIXES) {
            disk.delete(path(suffix, SegmentFiles.CLEANED));
        }
    }

    /**
     * From here on a restart uses the draft. The caller {@link Segment#markDeleted retires} the segments that it
     * replaces and calls {@link #putInPlace} before it changes anything else in the log.
     */
    public void commit() throws IOException {
        // The log last: as long as any file is called .cleaned, a restart uses none of them.
        for (String suffix : existing(SegmentFiles.CLEANED)) {
            disk.rename(path(suffix, SegmentFiles.CLEANED), path(suffix, SegmentFiles.SWAP));
        }
    }

    /**
     * Gives the files their final names.
     *
     * @param endOffset where the next segment begins
     * @return the segment, sealed
     */
    public Segment putInPlace(long endOffset, int maxIndexBytes) throws IOException {
        for (String suffix : existing(SegmentFiles.SWAP)) {
            disk.rename(path(suffix, SegmentFiles.SWAP), path(suffix, ""));
        }
        return Segment.load(disk, directory, baseOffset, endOffset, maxIndexBytes);
    }

    /** The suffixes of the existing files, that of the log last. */
    private List<String> existing(String stage) throws IOException {
        var suffixes = new ArrayList<String>();
        for (String suffix : INDEX_SUFFIXES) {
            if (disk.exists(path(suffix, stage))) {
                suffixes.add(suffix);
            }
        }
        suffixes.add(SegmentFiles.LOG);
        return suffixes;
    }

    private String path(String suffix, String stage) {
        return SegmentFiles.path(directory, baseOffset, suffix + stage);
    }
}
