package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A part of a partition's log: one file of batches and its indexes. The last segment of a log is active and takes
 * appends; the others are sealed. Owned by the log's owner: the partition's loop, or the thread that recovers the log.
 *
 * <p>The file is opened when it is needed and closed when it is idle. Nothing here forces it to the disk.
 */
public final class Segment {
    private static final Logger LOG = LoggerFactory.getLogger(Segment.class);

    private final Disk disk;
    private final String directory;
    private final long baseOffset;
    private final SegmentIndexes indexes;
    private final SegmentSearch search;
    private final TransactionIndex transactions;
    private final LazyFile file;
    private final SegmentAge age;

    /** The end of the batches that were {@link #added}. Any later bytes are left over from a failed write. */
    private int sizeInBytes;

    /** Exclusive. */
    private long endOffset;

    /** How often the file was cut, or the indexes were built again. */
    private int rewrites;

    private Segment(
            Disk disk,
            String directory,
            String stem,
            long baseOffset,
            SegmentIndexes indexes,
            TransactionIndex transactions,
            long createdMs) {
        this.disk = disk;
        this.directory = directory;
        this.baseOffset = baseOffset;
        this.indexes = indexes;
        this.transactions = transactions;
        this.age = new SegmentAge(createdMs);
        this.file = new LazyFile(disk, stem, SegmentFiles.LOG, () -> indexes.isSealed() ? Access.READ : Access.WRITE);
        this.search = new SegmentSearch(this, file, indexes);
        this.endOffset = baseOffset;
    }

    /** Creates an empty, active segment. Existing files with the same name are overwritten. */
    public static Segment create(Disk disk, String directory, long baseOffset, int indexMaxBytes, long nowMs)
            throws IOException {
        for (String suffix : SegmentFiles.SEGMENT_SUFFIXES) {
            disk.delete(SegmentFiles.path(directory, baseOffset, suffix));
        }
        return createFirst(disk, directory, baseOffset, indexMaxBytes, nowMs);
    }

    /** Like {@link #create}, in a directory that has no file of any segment. */
    public static Segment createFirst(Disk disk, String directory, long baseOffset, int indexMaxBytes, long nowMs)
            throws IOException {
        Segment segment = withoutFiles(disk, directory, baseOffset, indexMaxBytes, nowMs);
        segment.file();
        return segment;
    }

    /** An empty, active segment whose files come with their first use. */
    public static Segment withoutFiles(Disk disk, String directory, long baseOffset, int indexMaxBytes, long nowMs) {
        String stem = SegmentFiles.stem(directory, baseOffset);
        var indexes = SegmentIndexes.fresh(disk, stem, baseOffset, "", indexMaxBytes);
        var transactions = TransactionIndex.fresh(disk, stem, baseOffset, "");
        return new Segment(disk, directory, stem, baseOffset, indexes, transactions, nowMs);
    }

    /**
     * Takes over the files of an existing segment as a sealed one, unchecked.
     *
     * @param endOffset where the next segment begins, or the base offset if this is the last one and not scanned yet
     */
    public static Segment load(Disk disk, String directory, long baseOffset, long endOffset, int indexMaxBytes)
            throws IOException {
        return load(disk, directory, baseOffset, endOffset, indexMaxBytes, name -> true);
    }

    /**
     * The same for a caller that has listed the directory.
     *
     * @param isListed whether the directory has a file of this name
     */
    public static Segment load(
            Disk disk, String directory, long baseOffset, long endOffset, int indexMaxBytes, Predicate<String> isListed)
            throws IOException {
        String stem = SegmentFiles.stem(directory, baseOffset);
        String path = stem + SegmentFiles.LOG;
        Predicate<String> mayExist = suffix -> isListed.test(SegmentFiles.name(baseOffset, suffix));
        var indexes = SegmentIndexes.load(disk, stem, baseOffset, indexMaxBytes, mayExist);
        var transactions = TransactionIndex.load(disk, stem, baseOffset, mayExist.test(SegmentFiles.TXN_INDEX));
        var segment = new Segment(disk, directory, stem, baseOffset, indexes, transactions, disk.lastModifiedMs(path));
        segment.sizeInBytes = Math.toIntExact(disk.size(path));
        segment.endOffset = endOffset;
        return segment;
    }

    public long baseOffset() {
        return baseOffset;
    }

    /** Exclusive. For a sealed segment this is where the next one begins, which may be far beyond the last record. */
    public long endOffset() {
        return endOffset;
    }

    public int sizeInBytes() {
        return sizeInBytes;
    }

    /** When the last batch was appended; for a segment found at startup, the time of its file. */
    public long lastAppendMs() {
        return age.lastAppendMs();
    }

    /** The path of the file of batches. */
    public String logPath() {
        return file.path();
    }

    /** The aborted transactions whose markers are in this segment. */
    public TransactionIndex transactions() {
        return transactions;
    }

    /** How much of each file counts now. Reads no file. */
    public SegmentExtent extent() {
        return new SegmentExtent(
                this,
                rewrites + transactions.rewrites(),
                baseOffset,
                endOffset,
                sizeInBytes,
                indexes.offsets().usedBytes(),
                indexes.times().usedBytes(),
                transactions.usedBytes());
    }

    /** How many more entries both indexes can take. */
    public int freeIndexEntries() {
        return indexes.freeEntries();
    }

    /** An exclusive bound on the offsets of all batches that start below {@code position}, from the index. */
    public long offsetBoundAt(long position) throws IOException {
        return Math.min(endOffset, indexes.offsets().offsetBoundAt(position));
    }

    /** Whether this offset is too far from the base offset for the four bytes in the indexes. */
    public boolean isBeyondIndex(long lastOffset) {
        return lastOffset - baseOffset > Integer.MAX_VALUE;
    }

    /**
     * The time since the first append: by the timestamps of the batches if they have any, else by the broker's clock.
     */
    public long ageMs(BatchCursor cursor, long batchTimestampMs, long nowMs) throws IOException {
        if (sizeInBytes == 0) {
            return 0;
        }
        if (!age.isFirstTimestampKnown()) {
            cursor.start(file(), 0, sizeInBytes);
            age.readFirstTimestamp(cursor);
        }
        return age.ageMs(batchTimestampMs, nowMs);
    }

    /** The largest timestamp in the segment, or -1. */
    public long maxTimestamp(BatchCursor cursor) throws IOException {
        search.findMaxTimestamp(cursor);
        return indexes.maxTimestamp();
    }

    /** Like {@link #maxTimestamp}, but reads no file: {@link Long#MAX_VALUE} if it would have to. */
    public long knownMaxTimestamp() {
        return indexes.isMaxTimestampKnown() ? indexes.maxTimestamp() : Long.MAX_VALUE;
    }

    /**
     * Writes whole batches after the last one, in one call. Each counts only once it is {@link #added}. Reserves room
     * in the indexes first, so that a full disk fails before the log has grown.
     */
    public void write(ByteBuffer batches, int indexIntervalBytes) throws IOException {
        indexes.reserve(batches.remaining(), indexIntervalBytes);
        file().write(batches, sizeInBytes);
    }

    /** Counts the next of the batches written, and indexes it if the last entry is far enough back. */
    public void added(RecordBatch header, long nowMs, int indexIntervalBytes) throws IOException {
        if (sizeInBytes == 0) {
            age.setFirstTimestamp(header.maxTimestamp());
        }
        indexes.added(header, sizeInBytes, indexIntervalBytes);
        sizeInBytes += header.sizeInBytes();
        endOffset = header.nextOffset();
        age.appendedAt(nowMs);
    }

    /**
     * Moves the cursor to the first batch that ends at or after {@code offset}.
     *
     * @return false if there is none
     * @throws CorruptSegmentException if a batch on the way is damaged
     */
    public boolean seek(BatchCursor cursor, long offset) throws IOException {
        return search.seek(cursor, offset);
    }

    /**
     * The batches from the one that holds {@code offset} on, below {@code upperOffset}.
     *
     * @param wholeFirstBatch whether to include the first batch even if it is larger than {@code maxBytes}
     * @return null if all batches end before {@code offset}
     */
    public @Nullable LogSlice read(
            BatchCursor cursor, long offset, int maxBytes, long upperOffset, boolean wholeFirstBatch)
            throws IOException {
        return search.read(cursor, offset, maxBytes, upperOffset, wholeFirstBatch);
    }

    /** A slice from the cursor's batch up to {@code endPosition}, with the limits of {@link #read}. */
    public LogSlice slice(BatchCursor cursor, int maxBytes, int endPosition, boolean wholeFirstBatch)
            throws IOException {
        return search.slice(cursor, maxBytes, endPosition, wholeFirstBatch);
    }

    /** The end of the batches below {@code offset}. */
    public int endPositionBelow(BatchCursor cursor, long offset) throws IOException {
        return offset < endOffset && seek(cursor, offset) ? (int) cursor.position() : sizeInBytes;
    }

    /** Starts a walk over the file's bytes between two positions. */
    public void start(BatchCursor cursor, int position, int endPosition) throws IOException {
        cursor.start(file(), position, endPosition);
    }

    /** Starts a walk at the last batch in the index. */
    public void startTail(BatchCursor cursor) throws IOException {
        cursor.start(file(), indexes.offsets().lastPosition(), sizeInBytes);
    }

    /** Moves the cursor to the first batch whose largest timestamp and last offset reach the given values. */
    public boolean seekTimestamp(BatchCursor cursor, long timestamp, long fromOffset) throws IOException {
        return search.seekTimestamp(cursor, timestamp, fromOffset);
    }

    /** Removes every batch that ends at or after {@code offset}. The segment must be active. */
    public void truncateTo(BatchCursor cursor, long offset) throws IOException {
        try {
            int position = endPositionBelow(cursor, offset);
            cutAt(position);
            indexes.truncateTo(position, offset);
            scanTail(cursor);
        } catch (CorruptSegmentException e) {
            LOG.warn("Truncating {} at its damage instead of offset {}: {}", logPath(), offset, e.reason());
            cutAt((int) e.position());
            rebuildIndexes(cursor, "it was cut at damage");
            scanTail(cursor);
        }
        transactions.truncateTo(endOffset);
    }

    /** Truncates the file. Indexes and counts are wrong until the following {@link #startOver} or {@link #scanTail}. */
    public void cutAt(int position) throws IOException {
        rewrites++;
        file().truncate(position);
        sizeInBytes = position;
    }

    /** Reads end offset and timestamps from the batches after the last index entry, and checks that they are whole. */
    public void scanTail(BatchCursor cursor) throws IOException {
        indexes.readMaxTimestamp();
        int from = indexes.offsets().lastPosition();
        endOffset = baseOffset;
        cursor.start(file(), from, sizeInBytes);
        while (cursor.next()) {
            endOffset = cursor.batch().nextOffset();
            indexes.noteTimestamp(cursor.batch());
        }
        indexes.resume(sizeInBytes - from);
        if (cursor.hasRest()) {
            throw new CorruptSegmentException(logPath(), cursor.nextPosition(), "the last batch is cut off");
        }
    }

    /**
     * Clears indexes and counts, as if the segment were empty: each batch of the file has to be {@link #added} again.
     */
    public void startOver() throws IOException {
        rewrites++;
        unseal();
        indexes.clear();
        sizeInBytes = 0;
        endOffset = baseOffset;
        age.setFirstTimestamp(RecordBatch.NO_TIMESTAMP);
    }

    /** Reserves room in the indexes for a batch that is {@link #added} without being written. */
    public void reserveIndexes(int indexIntervalBytes) throws IOException {
        indexes.reserve(0, indexIntervalBytes);
    }

    /** Whether the indexes can belong to this segment; reads an entry or two of each. */
    public boolean indexesPlausible() throws IOException {
        return indexes.arePlausible(sizeInBytes, endOffset > baseOffset ? endOffset : Long.MAX_VALUE);
    }

    /** Whether the last entry of the time index agrees with its batch. */
    public boolean lastTimestampHolds(BatchCursor cursor) throws IOException {
        return search.lastTimestampHolds(cursor);
    }

    /** Whether the time index ends with the largest timestamp that {@link #scanTail} has found, as a sealed one does. */
    public boolean isMaxTimestampIndexed() throws IOException {
        return indexes.maxTimestamp() <= indexes.times().lastTimestamp();
    }

    /** Rebuilds both indexes from the headers of the batches. */
    public void rebuildIndexes(BatchCursor cursor, String reason) throws IOException {
        search.rebuildIndexes(cursor, reason);
    }

    /** Sets the end again after the indexes were rebuilt: damaged batches stay in the file, where readers find them. */
    void endAt(int newSizeInBytes, long newEndOffset) {
        sizeInBytes = newSizeInBytes;
        endOffset = newEndOffset;
    }

    /** Ends appends: the time index gets the largest timestamp as its last entry, and both indexes are trimmed. */
    public void seal() throws IOException {
        indexes.seal();
    }

    /** Ends appends where the next segment begins. */
    public void sealAt(long nextBaseOffset) throws IOException {
        seal();
        endOffset = nextBaseOffset;
    }

    /** Makes the segment active again, after the later segments were removed. */
    public void unseal() throws IOException {
        if (indexes.isSealed()) {
            indexes.unseal();
            file.release();
        }
    }

    /** A handle for flushing this segment off the loop; the caller closes it. */
    public FlushHandle flushHandle() throws IOException {
        return new FlushHandle(file.retain(), transactions.retainUnforced());
    }

    /** Closes the files that no reader uses. */
    public void closeIdle() throws IOException {
        file.releaseIfIdle();
        indexes.closeIdle();
        transactions.closeIdle();
    }

    /** Closes all files until they are used again; a reader keeps its own reference. */
    public void closeUntilUsed() throws IOException {
        file.release();
        indexes.closeUntilUsed();
        transactions.closeIdle();
    }

    /** Closes the segment permanently, with its indexes trimmed, as a clean shutdown does. */
    public void close() throws IOException {
        seal();
        abandon();
    }

    /** Closes the files as they are. */
    public void abandon() throws IOException {
        file.release();
        indexes.close();
        transactions.close();
    }

    /** Closes the segment and renames its files, so that no restart finds them. Returns the new paths. */
    public List<String> markDeleted() throws IOException {
        abandon();
        return SegmentFiles.markDeleted(disk, directory, baseOffset);
    }

    DiskFile file() throws IOException {
        return file.file();
    }

    /** Writes all that the segment knows of its files, which must be closed. */
    public void pack(Packer out) {
        out.put(baseOffset);
        out.put(endOffset);
        out.put(sizeInBytes);
        age.pack(out);
        indexes.pack(out);
        transactions.pack(out);
    }

    /** The segment that {@link #pack} has written. Reads no file. */
    public static Segment unpack(Unpacker in, Disk disk, String directory, int indexMaxBytes) {
        Segment segment = withoutFiles(disk, directory, in.nextLong(), indexMaxBytes, 0);
        segment.endOffset = in.nextLong();
        segment.sizeInBytes = in.nextInt();
        segment.age.unpack(in);
        segment.indexes.unpack(in);
        segment.transactions.unpack(in);
        return segment;
    }

    @Override
    public String toString() {
        return "segment[%s, offsets %d-%d, %d bytes]".formatted(logPath(), baseOffset, endOffset - 1, sizeInBytes);
    }
}
