package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.index.OffsetIndex;
import io.moldau.broker.log.index.TimeIndex;
import io.moldau.protocol.record.LegacyMessage;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The offset index and the time index of a segment, and the state needed to append to them. Owned by the segment. */
final class SegmentIndexes {
    private final OffsetIndex offsets;
    private final TimeIndex times;
    private boolean sealed;

    /** Bytes after the last indexed batch. */
    private int bytesSinceEntry;

    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;

    /** The last offset of the batch that has the largest timestamp. */
    private long maxTimestampOffset;

    /** Whether the two fields above are known. A sealed segment loads them on demand. */
    private boolean maxTimestampKnown;

    /** Null unless batches were added since the segment became active, or was truncated. */
    private @Nullable RecentBatches recent;

    private SegmentIndexes(OffsetIndex offsets, TimeIndex times, boolean sealed) {
        this.offsets = offsets;
        this.times = times;
        this.sealed = sealed;
        this.maxTimestampKnown = !sealed;
    }

    /**
     * Empty indexes for a new segment, which has no files yet.
     *
     * @param stem see {@link SegmentFiles#stem}
     * @param stage follows the suffixes in the names of the files; empty unless they belong to a draft
     */
    static SegmentIndexes fresh(Disk disk, String stem, long baseOffset, String stage, int maxBytes) {
        return new SegmentIndexes(
                new OffsetIndex(disk, stem, SegmentFiles.OFFSET_INDEX.concat(stage), baseOffset, maxBytes),
                new TimeIndex(disk, stem, SegmentFiles.TIME_INDEX.concat(stage), baseOffset, maxBytes),
                false);
    }

    /**
     * The indexes of an existing segment, sealed and unchecked.
     *
     * @param mayExist whether there may be a file with a suffix
     */
    static SegmentIndexes load(Disk disk, String stem, long baseOffset, int maxBytes, Predicate<String> mayExist)
            throws IOException {
        var offsets = new OffsetIndex(disk, stem, SegmentFiles.OFFSET_INDEX, baseOffset, maxBytes);
        var times = new TimeIndex(disk, stem, SegmentFiles.TIME_INDEX, baseOffset, maxBytes);
        offsets.load(mayExist.test(SegmentFiles.OFFSET_INDEX));
        times.load(mayExist.test(SegmentFiles.TIME_INDEX));
        return new SegmentIndexes(offsets, times, true);
    }

    OffsetIndex offsets() {
        return offsets;
    }

    TimeIndex times() {
        return times;
    }

    boolean isSealed() {
        return sealed;
    }

    int freeEntries() {
        return Math.min(offsets.freeEntries(), times.freeEntries());
    }

    boolean isMaxTimestampKnown() {
        return maxTimestampKnown;
    }

    long maxTimestamp() {
        return maxTimestamp;
    }

    /** Reads the largest timestamp from the time index. Later batches are to be {@link #noteTimestamp noted}. */
    void readMaxTimestamp() throws IOException {
        maxTimestamp = times.lastTimestamp();
        maxTimestampOffset = times.lastOffset();
        maxTimestampKnown = true;
    }

    void noteTimestamp(RecordBatch header) {
        if (header.maxTimestamp() > maxTimestamp) {
            maxTimestamp = header.maxTimestamp();
            maxTimestampOffset = header.lastOffset();
        }
    }

    /** Continues after the last entry. */
    void resume(int bytesSinceLastEntry) {
        bytesSinceEntry = bytesSinceLastEntry;
    }

    /** Reserves room for the entries of these batches. The indexes of a partition with few records are never mapped. */
    void reserve(int batchBytes, int intervalBytes) throws IOException {
        offsets.create();
        times.create();
        if ((long) bytesSinceEntry + batchBytes <= intervalBytes) {
            return;
        }
        // A batch takes one entry at most, however small the interval is.
        int entries = 1 + batchBytes / Math.max(LegacyMessage.MIN_SIZE, intervalBytes);
        offsets.reserve(entries);
        times.reserve(entries + 1);
    }

    /** Indexes the batch just appended at {@code position}, if the last entry is far enough back. */
    void added(RecordBatch header, int position, int intervalBytes) throws IOException {
        if (recent == null) {
            recent = new RecentBatches();
        }
        // A read that begins at a batch without records has to see its header. A message's base offset is costly.
        if (!header.isLegacy() && header.recordCount() > 0) {
            recent.add(header.baseOffset(), position);
        }
        noteTimestamp(header);
        if (bytesSinceEntry > intervalBytes) {
            offsets.maybeAppend(header.lastOffset(), position);
            times.maybeAppend(maxTimestamp, maxTimestampOffset);
            bytesSinceEntry = 0;
        }
        bytesSinceEntry += header.sizeInBytes();
    }

    /** The position of a recent batch with this base offset, or {@link RecentBatches#UNKNOWN}. */
    int recentPosition(long offset) {
        return recent == null ? RecentBatches.UNKNOWN : recent.positionOf(offset);
    }

    /**
     * Whether the indexes can belong to this segment; reads an entry or two of each. Only an empty segment has no
     * indexes.
     *
     * @param endOffset {@link Long#MAX_VALUE} if it is unknown
     */
    boolean arePlausible(int segmentBytes, long endOffset) throws IOException {
        return (segmentBytes == 0 || (offsets.exists() && times.exists()))
                && offsets.isPlausible(segmentBytes)
                && times.isPlausible(endOffset);
    }

    /** Removes the entries of the batches from this position and offset on. */
    void truncateTo(int position, long offset) throws IOException {
        recent = null;
        offsets.truncateTo(position);
        times.truncateTo(offset);
    }

    /** Removes all entries; others may be added. */
    void clear() throws IOException {
        unseal();
        close();
        recent = null;
        offsets.clear();
        times.clear();
        bytesSinceEntry = 0;
        maxTimestamp = RecordBatch.NO_TIMESTAMP;
        maxTimestampOffset = 0;
        maxTimestampKnown = true;
    }

    /** Ends appends: the largest timestamp becomes the last entry, and both files are trimmed. */
    void seal() throws IOException {
        if (sealed) {
            return;
        }
        if (maxTimestampKnown && maxTimestamp > times.lastTimestamp()) {
            times.appendLast(maxTimestamp, maxTimestampOffset);
        }
        recent = null;
        offsets.seal();
        times.seal();
        sealed = true;
    }

    void unseal() throws IOException {
        if (sealed) {
            offsets.unseal();
            times.unseal();
            sealed = false;
        }
    }

    void closeIdle() throws IOException {
        offsets.closeIdle();
        times.closeIdle();
    }

    void closeUntilUsed() throws IOException {
        recent = null;
        offsets.closeUntilUsed();
        times.closeUntilUsed();
    }

    void close() throws IOException {
        offsets.close();
        times.close();
    }

    void pack(Packer out) {
        out.put(sealed);
        out.put(bytesSinceEntry);
        out.put(maxTimestamp);
        out.put(maxTimestampOffset);
        out.put(maxTimestampKnown);
        offsets.pack(out);
        times.pack(out);
    }

    void unpack(Unpacker in) {
        sealed = in.nextFlag();
        bytesSinceEntry = in.nextInt();
        maxTimestamp = in.nextLong();
        maxTimestampOffset = in.nextLong();
        maxTimestampKnown = in.nextFlag();
        offsets.unpack(in);
        times.unpack(in);
    }
}
