package io.moldau.broker.log.index;

import io.moldau.broker.log.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * From timestamp to offset. An entry (timestamp int64, relative offset int32) names the last offset of a batch that has
 * a record with this timestamp; no record up to there has a larger one. Both columns rise from entry to entry. The last
 * entry of a sealed segment has its largest timestamp.
 */
public final class TimeIndex extends IndexFile {
    public static final int ENTRY_BYTES = 12;
    private static final int OFFSET_AT = 8;

    /** An empty index whose path is {@code stem + suffix}. It gets its file with {@link #create}; there must be none. */
    public TimeIndex(Disk disk, String stem, String suffix, long baseOffset, long maxBytes) {
        super(disk, stem, suffix, baseOffset, ENTRY_BYTES, maxBytes);
    }

    /** The index of an existing segment, unchecked. A missing file counts as empty. */
    public static TimeIndex load(Disk disk, String path, long baseOffset, long maxBytes) throws IOException {
        var index = new TimeIndex(disk, path, "", baseOffset, maxBytes);
        index.load(true);
        return index;
    }

    /** Whether the first and the last entry can belong to a segment that ends before {@code endOffset}. */
    public boolean isPlausible(long endOffset) throws IOException {
        int last = entries() - 1;
        if (last < 0) {
            return true;
        }
        return timestamp(0) >= 0
                && timestamp(last) >= timestamp(0)
                && offset(last) >= offset(0)
                && offset(0) >= baseOffset
                && offset(last) < endOffset;
    }

    /** How many more entries fit, beside the one that sealing may add. */
    public int freeEntries() {
        return Math.max(0, capacity() - 1 - entries());
    }

    /** The largest timestamp in the index, or -1. */
    public long lastTimestamp() throws IOException {
        int last = entries() - 1;
        return last < 0 ? -1 : timestamp(last);
    }

    /** The offset of the last entry, or the base offset if there is none. */
    public long lastOffset() throws IOException {
        int last = entries() - 1;
        return last < 0 ? baseOffset : offset(last);
    }

    /** The offset of the last entry whose timestamp is at most {@code timestamp}; the base offset if there is none. */
    public long floorOffset(long timestamp) throws IOException {
        int entry = floor(timestamp);
        return entry < 0 ? baseOffset : offset(entry);
    }

    /** The timestamp of the entry that {@link #floorOffset} finds, or -1. */
    public long floorTimestamp(long timestamp) throws IOException {
        int entry = floor(timestamp);
        return entry < 0 ? -1 : timestamp(entry);
    }

    /** Adds an entry in the {@link #reserve reserved} room, unless it is redundant. */
    public void maybeAppend(long timestamp, long offset) throws IOException {
        if (isRedundant(timestamp, offset)) {
            return;
        }
        putLong(0, timestamp);
        putInt(OFFSET_AT, Math.toIntExact(offset - baseOffset));
        added();
    }

    /** Adds the last entry before the index is sealed, unless it is redundant. Does not map the file for it. */
    public void appendLast(long timestamp, long offset) throws IOException {
        if (isMapped()) {
            reserve(1);
            maybeAppend(timestamp, offset);
        } else if (!isRedundant(timestamp, offset)) {
            write(ByteBuffer.allocate(ENTRY_BYTES)
                    .putLong(timestamp)
                    .putInt(Math.toIntExact(offset - baseOffset))
                    .flip());
        }
    }

    private boolean isRedundant(long timestamp, long offset) throws IOException {
        return timestamp <= lastTimestamp() || offset < lastOffset() || entries() >= capacity();
    }

    /** Removes the entries at or beyond {@code endOffset}. */
    public void truncateTo(long endOffset) throws IOException {
        int keep = entries();
        while (keep > 0 && offset(keep - 1) >= endOffset) {
            keep--;
        }
        keep(keep);
    }

    /** The timestamp in an entry. */
    public long timestamp(int entry) throws IOException {
        return getLong(entry, 0);
    }

    /** The offset in an entry. */
    public long offset(int entry) throws IOException {
        return baseOffset + getInt(entry, OFFSET_AT);
    }

    @Override
    long key(int entry) throws IOException {
        return timestamp(entry);
    }
}
