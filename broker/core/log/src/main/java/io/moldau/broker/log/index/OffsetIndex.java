package io.moldau.broker.log.index;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;

/**
 * From offset to file position, with one entry per {@code index.interval.bytes} of log. An entry has the last offset of
 * a batch, relative to the segment's base offset (int32), and the position where that batch starts (int32). Both rise
 * from entry to entry.
 */
public final class OffsetIndex extends IndexFile {
    private static final int ENTRY_BYTES = 8;
    private static final int POSITION_AT = 4;

    /** An empty index whose path is {@code stem + suffix}. It gets its file with {@link #create}; there must be none. */
    public OffsetIndex(Disk disk, String stem, String suffix, long baseOffset, long maxBytes) {
        super(disk, stem, suffix, baseOffset, ENTRY_BYTES, maxBytes);
    }

    /** The index of an existing segment, unchecked. A missing file counts as empty. */
    public static OffsetIndex load(Disk disk, String path, long baseOffset, long maxBytes) throws IOException {
        var index = new OffsetIndex(disk, path, "", baseOffset, maxBytes);
        index.load(true);
        return index;
    }

    /** Whether the first and the last entry can belong to a segment of this size. */
    public boolean isPlausible(long segmentBytes) throws IOException {
        int last = entries() - 1;
        if (last < 0) {
            return true;
        }
        boolean rising = last == 0 || relativeOffset(last) > relativeOffset(0);
        return rising && relativeOffset(0) >= 0 && position(last) > 0 && position(last) < segmentBytes;
    }

    /** How many more entries {@link #maybeAppend} adds. */
    public int freeEntries() {
        return Math.max(0, capacity() - entries());
    }

    /** The position of the last indexed batch that ends at or before {@code offset}; 0 if there is none. */
    public int floorPosition(long offset) throws IOException {
        int entry = floor(offset);
        return entry < 0 ? 0 : position(entry);
    }

    /** The exclusive end of the first indexed batch that starts at or after {@code position}, or {@code MAX_VALUE}. */
    public long offsetBoundAt(long position) throws IOException {
        int low = 0;
        int high = entries();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (position(middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == entries() ? Long.MAX_VALUE : baseOffset + relativeOffset(low) + 1;
    }

    /** The position of the last entry, from which a scan finds the segment's end; 0 if there is none. */
    public int lastPosition() throws IOException {
        int last = entries() - 1;
        return last < 0 ? 0 : position(last);
    }

    /** Adds an entry in the {@link #reserve reserved} room, unless the index is full. */
    public void maybeAppend(long lastOffset, int position) {
        if (freeEntries() == 0) {
            return;
        }
        putInt(0, Math.toIntExact(lastOffset - baseOffset));
        putInt(POSITION_AT, position);
        added();
    }

    /** Removes the entries of batches that start at or after {@code position}. */
    public void truncateTo(int position) throws IOException {
        int keep = entries();
        while (keep > 0 && position(keep - 1) >= position) {
            keep--;
        }
        keep(keep);
    }

    /** The last offset of the batch in an entry. */
    public long lastOffset(int entry) throws IOException {
        return baseOffset + relativeOffset(entry);
    }

    private int relativeOffset(int entry) throws IOException {
        return getInt(entry, 0);
    }

    /** The position of the batch in an entry. */
    public int position(int entry) throws IOException {
        return getInt(entry, POSITION_AT);
    }

    @Override
    long key(int entry) throws IOException {
        return lastOffset(entry);
    }
}
