package io.moldau.broker.log.producer;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The producer snapshots in one partition directory, named by the offset at which they were taken. A snapshot is
 * written in place, as its checksum reveals a torn write, and forced later off the loop. Owned by the partition's log.
 */
public final class SnapshotFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFiles.class);

    private final Disk disk;
    private final String directory;
    private final TreeSet<Long> offsets = new TreeSet<>();

    private SnapshotFiles(Disk disk, String directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** The snapshots among the files of a directory. */
    public static SnapshotFiles among(Collection<String> names, Disk disk, String directory) {
        var files = new SnapshotFiles(disk, directory);
        for (String name : names) {
            OptionalLong offset = SegmentFiles.offsetOf(name, SegmentFiles.SNAPSHOT);
            offset.ifPresent(files.offsets::add);
        }
        return files;
    }

    /**
     * Restores the newest undamaged snapshot. Deletes damaged ones, and those beyond the log's end.
     *
     * @param upTo the largest offset that the snapshot may have
     * @return the offset from which the log has to be read, 0 without a snapshot
     */
    public long restoreLatest(ProducerStates states, long endOffset, long upTo) throws IOException {
        deleteAfter(endOffset);
        states.clear();
        for (Long offset = offsets.floor(upTo); offset != null; offset = offsets.floor(upTo)) {
            try {
                states.restore(read(offset));
                return offset;
            } catch (CorruptSnapshotException e) {
                LOG.warn(
                        "Deleting the damaged producer snapshot {}, reading the log instead: {}",
                        path(offset),
                        e.getMessage());
                delete(offset);
            }
        }
        return 0;
    }

    private ByteBuffer read(long offset) throws IOException, CorruptSnapshotException {
        try (DiskFile file = disk.open(path(offset), Access.READ)) {
            long size = file.size();
            if (size > Integer.MAX_VALUE / 2) {
                throw new CorruptSnapshotException(size + " bytes are too many");
            }
            ByteBuffer content = ByteBuffer.allocate((int) size);
            file.read(content, 0);
            return content.flip();
        }
    }

    /**
     * Writes a snapshot without waiting for the disk.
     *
     * @return the open file, which the caller forces off the loop and closes
     */
    public DiskFile write(long offset, ByteBuffer snapshot) throws IOException {
        DiskFile file = disk.open(path(offset), Access.WRITE);
        try {
            file.truncate(0);
            file.write(snapshot, 0);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        offsets.add(offset);
        return file;
    }

    /** Counts a snapshot whose file another class has put into the directory. */
    public void adopt(long offset) {
        offsets.add(offset);
    }

    public boolean has(long offset) {
        return offsets.contains(offset);
    }

    /** Deletes the snapshots beyond {@code endOffset}, where the log was truncated. */
    public void deleteAfter(long endOffset) throws IOException {
        while (!offsets.isEmpty() && offsets.last() > endOffset) {
            delete(offsets.last());
        }
    }

    /** Deletes the snapshots below {@code startOffset}, except for the newest. */
    public void deleteBefore(long startOffset) throws IOException {
        while (offsets.size() > 1 && offsets.first() < startOffset) {
            delete(offsets.first());
        }
    }

    /** Deletes the snapshots between the two offsets, both exclusive, whose segments were merged into one. */
    public void deleteBetween(long startOffset, long endOffset) throws IOException {
        for (long offset : List.copyOf(offsets.subSet(startOffset, false, endOffset, false))) {
            delete(offset);
        }
    }

    public void deleteAll() throws IOException {
        deleteAfter(-1);
    }

    private void delete(long offset) throws IOException {
        disk.delete(path(offset));
        offsets.remove(offset);
    }

    private String path(long offset) {
        return SegmentFiles.path(directory, offset, SegmentFiles.SNAPSHOT);
    }

    public void pack(Packer out) {
        out.putAll(offsets, out::put);
    }

    public void unpack(Unpacker in) {
        offsets.addAll(in.nextAll(in::nextLong));
    }
}
