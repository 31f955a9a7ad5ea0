package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A segment that arrives as a whole file, and gets its indexes here. Its files are temporary until {@link #putInPlace}:
 * a restart deletes them. It is no {@link SegmentDraft}, because a restart drops every finished draft that follows an
 * unfinished one, and a repair may finish one while this file arrives. For one thread at a time.
 */
public final class ImportedSegment {

    /** The log last: indexes without it do not count. */
    private static final List<String> SUFFIXES = List.of(
            SegmentFiles.SNAPSHOT,
            SegmentFiles.OFFSET_INDEX,
            SegmentFiles.TIME_INDEX,
            SegmentFiles.TXN_INDEX,
            SegmentFiles.LOG);

    private final Disk disk;
    private final String directory;
    private final long baseOffset;
    private final int maxIndexBytes;
    private final SegmentIndexes indexes;
    private final TransactionIndex transactions;
    private final DiskFile file;
    private int sizeInBytes;
    private boolean open = true;

    /** Creates an empty file for the batches, and deletes what an earlier attempt has left. Blocks. */
    public ImportedSegment(Disk disk, String directory, long baseOffset, int maxIndexBytes) throws IOException {
        this.disk = disk;
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.maxIndexBytes = maxIndexBytes;
        deleteFiles();
        String stem = SegmentFiles.stem(directory, baseOffset);
        this.indexes = SegmentIndexes.fresh(disk, stem, baseOffset, SegmentFiles.TEMPORARY, maxIndexBytes);
        this.transactions = TransactionIndex.fresh(disk, stem, baseOffset, SegmentFiles.TEMPORARY);
        this.file = disk.open(path(SegmentFiles.LOG), Access.WRITE);
    }

    /** The file that the caller fills with batches; it stays this object's. */
    public DiskFile file() {
        return file;
    }

    /** Indexes the next batch of the file. The batches after the last one that is kept are cut off. Blocks. */
    public void keep(RecordBatch header, int indexIntervalBytes) throws IOException {
        indexes.reserve(0, indexIntervalBytes);
        indexes.added(header, sizeInBytes, indexIntervalBytes);
        sizeInBytes += header.sizeInBytes();
    }

    /** Adds an aborted transaction whose marker is kept. Blocks. */
    public void append(AbortedTransaction transaction) throws IOException {
        transactions.append(transaction);
    }

    /**
     * Completes the files and forces them to the disk. Blocks.
     *
     * @param producers the producer snapshot at the base offset, or null
     */
    public void finish(long lastAppendMs, @Nullable ByteBuffer producers) throws IOException {
        indexes.seal();
        file.truncate(sizeInBytes);
        file.force();
        abandon();
        if (producers != null) {
            try (DiskFile snapshot = disk.open(path(SegmentFiles.SNAPSHOT), Access.WRITE)) {
                snapshot.write(producers.duplicate(), 0);
            }
        }
        for (String suffix : SUFFIXES) {
            if (!suffix.equals(SegmentFiles.LOG) && disk.exists(path(suffix))) {
                try (DiskFile other = disk.open(path(suffix), Access.WRITE)) {
                    other.force();
                }
            }
        }
        disk.setLastModifiedMs(path(SegmentFiles.LOG), lastAppendMs);
    }

    /**
     * Gives the files their final names.
     *
     * @param endOffset where the next segment begins
     * @return the segment, sealed
     */
    public Segment putInPlace(long endOffset) throws IOException {
        for (String suffix : SUFFIXES) {
            if (disk.exists(path(suffix))) {
                disk.rename(path(suffix), SegmentFiles.path(directory, baseOffset, suffix));
            }
        }
        return Segment.load(disk, directory, baseOffset, endOffset, maxIndexBytes);
    }

    /** Closes the files, and leaves them to the next start to delete. */
    public void abandon() throws IOException {
        if (open) {
            open = false;
            try (file) {
                transactions.close();
                indexes.close();
            }
        }
    }

    /** Deletes the files that are not in place. Blocks. */
    public void discard() throws IOException {
        abandon();
        deleteFiles();
    }

    private void deleteFiles() throws IOException {
        for (String suffix : SUFFIXES) {
            disk.delete(path(suffix));
        }
    }

    private String path(String suffix) {
        return SegmentFiles.path(directory, baseOffset, suffix + SegmentFiles.TEMPORARY);
    }
}
