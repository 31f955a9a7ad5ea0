package io.moldau.broker.log.index;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;

/**
 * The entries in the first bytes of an index file, for a reader on another thread than the segment's: the file of an
 * active segment is longer than its entries. The caller closes the index.
 */
public final class IndexPrefix {
    private IndexPrefix() {}

    /** An offset index; it is empty if {@code bytes} is negative. */
    public static OffsetIndex ofOffsets(Disk disk, String path, long baseOffset, long bytes) throws IOException {
        return keepCapacity(OffsetIndex.load(disk, path, baseOffset, Math.max(0, bytes)));
    }

    /** A time index; it is empty if {@code bytes} is negative. */
    public static TimeIndex ofTimes(Disk disk, String path, long baseOffset, long bytes) throws IOException {
        return keepCapacity(TimeIndex.load(disk, path, baseOffset, Math.max(0, bytes)));
    }

    private static <T extends IndexFile> T keepCapacity(T index) {
        IndexFile file = index;
        file.keep(file.capacity());
        return index;
    }
}
