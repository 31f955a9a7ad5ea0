package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.disk.Disk.Access;
import io.moldau.broker.log.disk.DiskFile;
import io.moldau.broker.log.index.IndexPrefix;
import io.moldau.broker.log.index.OffsetIndex;
import io.moldau.broker.log.index.TimeIndex;
import io.moldau.protocol.runtime.Clock;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads into the page cache what a read of old records is going to touch, so that the read does not keep its loop
 * waiting for the disk. It searches the indexes as {@link SegmentSearch} does, and so touches the same pages.
 *
 * <p>A change of threads for each fetch would slow down a reader whose old records are in the page cache. So loading
 * goes on beyond the slice for as long as the disk answers at once, and the reads of that range stay on their loop.
 *
 * <p>It opens the files itself and changes nothing, so any thread may run it, whatever happens to the log meanwhile. At
 * worst it loads the wrong pages, or none. It ignores errors: the read meets them again, and reports them.
 */
public final class ColdRead {
    private static final Logger LOG = LoggerFactory.getLogger(ColdRead.class);

    /** For so many reads, and so many bytes at most, the loading goes ahead. */
    private static final int READS_AHEAD = 16;

    private static final int MOST_BYTES_AHEAD = 16 << 20;
    private static final int STEP_BYTES = 1 << 20;

    /** A step that takes longer has waited for the disk, and so does the reader. */
    private static final long SLOW_STEP_NS = 1_000_000;

    /** The kernel presumably keeps pages for this long after their last use. */
    static final long KEPT_NS = 5_000_000_000L;

    /** What was loaded ahead: all that a read of {@code maxBytes} needs from any offset below {@code endOffset}. */
    private record Loaded(long endOffset, int maxBytes) {}

    /** Written by the thread that loads, and read by the log's owner. */
    private volatile @Nullable Loaded ahead;

    private record Range(String path, long position, long bytes) {}

    /** In place of the segments. */
    private @Nullable Range range;

    private boolean loadsAhead;
    private final long createdNs;
    private final Clock clock;
    private final Disk disk;
    private final String directory;
    private final List<SegmentExtent> segments;
    private final long offset;
    private final long upperOffset;

    /**
     * @param segments those that the read may visit, in their order
     * @param offset the first that is read
     * @param upperOffset exclusive: the reader sees no record from there on
     */
    public ColdRead(
            Disk disk, Clock clock, String directory, List<SegmentExtent> segments, long offset, long upperOffset) {
        this.clock = clock;
        this.createdNs = clock.nanos();
        this.disk = disk;
        this.directory = directory;
        this.segments = segments;
        this.offset = offset;
        this.upperOffset = upperOffset;
    }

    /** A read of a range of a file that is no segment. */
    public static ColdRead ofFile(Disk disk, Clock clock, String path, long position, long bytes) {
        var read = new ColdRead(disk, clock, path, List.of(), 0, 0);
        read.range = new Range(path, position, bytes);
        return read;
    }

    private int loadRange(Range wanted, int maxBytes) {
        try (DiskFile file = disk.open(wanted.path(), Access.READ)) {
            file.load(wanted.position(), Math.max(wanted.bytes(), maxBytes));
            return (int) Math.max(0, Math.min(maxBytes, file.size() - wanted.position()));
        } catch (IOException e) {
            LOG.debug("Cannot load {} in advance", wanted.path(), e);
            return 0;
        }
    }

    /** Whether {@link #load} has just loaded all that a later read from this offset needs. */
    boolean covers(long laterOffset, int maxBytes) {
        Loaded loaded = ahead;
        return loaded != null
                && laterOffset >= offset
                && laterOffset < loaded.endOffset()
                && maxBytes <= loaded.maxBytes()
                && ageNs() < KEPT_NS;
    }

    long ageNs() {
        return clock.nanos() - createdNs;
    }

    /** To be called before the read is handed to another thread. */
    void allowLoadingAhead() {
        loadsAhead = true;
    }

    /**
     * Loads what {@link Segment#read} needs with these limits, and the bytes of its slice. Blocks.
     *
     * @param withAborted whether the reader needs the aborted transactions as well
     * @return the size of that slice
     */
    public int load(int maxBytes, boolean wholeFirstBatch, boolean withAborted) {
        if (range != null) {
            return loadRange(range, maxBytes);
        }
        var cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
        for (SegmentExtent segment : segments) {
            try (var files = new Files(segment)) {
                long end = upperOffset < segment.endOffset() && files.seek(cursor, upperOffset)
                        ? cursor.position()
                        : segment.logBytes();
                if (files.seek(cursor, offset)) {
                    int room = maxBytes >= cursor.sizeInBytes() ? maxBytes : wholeFirstBatch ? cursor.sizeInBytes() : 0;
                    int bytes = (int) Math.max(0, Math.min(room, end - cursor.position()));
                    files.log.load(cursor.position(), bytes);
                    if (withAborted) {
                        files.loadAborted(cursor.position() + bytes);
                    }
                    if (loadsAhead && bytes > 0 && bytes == room && cursor.position() + bytes < end) {
                        ahead = files.loadAhead(cursor, bytes, maxBytes);
                    }
                    return bytes;
                }
            } catch (IOException | RuntimeException e) {
                ignore(segment, e);
                break;
            }
        }
        return 0;
    }

    /**
     * Loads what a search for the first record with at least this timestamp needs, up to the batch that claims to have
     * it. Blocks.
     */
    public void loadTimestamp(long timestamp) {
        var cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
        for (SegmentExtent segment : segments) {
            try (var files = new Files(segment)) {
                if (files.seekTimestamp(cursor, timestamp)) {
                    files.log.load(cursor.position(), cursor.sizeInBytes());
                    return;
                }
            } catch (IOException | RuntimeException e) {
                ignore(segment, e);
                return;
            }
        }
    }

    private void ignore(SegmentExtent segment, Exception error) {
        LOG.debug("Cannot load segment {} of {} in advance", segment.baseOffset(), directory, error);
    }

    /** The files of one segment. The index is opened by its first use. */
    private final class Files implements AutoCloseable {
        private final SegmentExtent segment;
        private final OffsetIndex offsets;
        private final DiskFile log;

        Files(SegmentExtent segment) throws IOException {
            this.segment = segment;
            this.offsets = IndexPrefix.ofOffsets(
                    disk, path(SegmentFiles.OFFSET_INDEX), segment.baseOffset(), segment.offsetIndexBytes());
            this.log = disk.open(path(SegmentFiles.LOG), Access.READ);
        }

        private String path(String suffix) {
            return SegmentFiles.path(directory, segment.baseOffset(), suffix);
        }

        /** Moves the cursor to the first batch that ends at or after an offset; false if there is none. */
        boolean seek(BatchCursor cursor, long wanted) throws IOException {
            cursor.start(log, offsets.floorPosition(wanted), segment.logBytes());
            while (cursor.next()) {
                if (cursor.batch().lastOffset() >= wanted) {
                    return true;
                }
            }
            return false;
        }

        /** Moves the cursor to the first batch that claims to reach a timestamp; false if there is none. */
        boolean seekTimestamp(BatchCursor cursor, long timestamp) throws IOException {
            TimeIndex times = IndexPrefix.ofTimes(
                    disk, path(SegmentFiles.TIME_INDEX), segment.baseOffset(), segment.timeIndexBytes());
            boolean more;
            try {
                if (times.entries() == 0 && offsets.entries() > 0) {
                    // Messages of format 0 have no timestamps.
                    return false;
                }
                // A segment learns its largest timestamp from the last entry, which it checks against its batch.
                seek(cursor, times.lastOffset());
                more = seek(cursor, Math.max(offset, times.floorOffset(timestamp - 1)));
            } finally {
                times.close();
            }
            while (more && cursor.batch().maxTimestamp() < timestamp) {
                more = cursor.next();
            }
            return more;
        }

        /**
         * @param cursor at the first batch of a slice of {@code bytes} that is loaded
         * @return null if the disk is slow from the first step on
         */
        @Nullable
        Loaded loadAhead(BatchCursor cursor, int bytes, int maxBytes) throws IOException {
            long position = cursor.position() + bytes;
            long goal = Math.min(segment.logBytes(), position + Math.min((long) READS_AHEAD * bytes, MOST_BYTES_AHEAD));
            boolean isQuick = true;
            for (int steps = 0; isQuick && position < goal; steps++) {
                long startNs = clock.nanos();
                long step = Math.min(STEP_BYTES, goal - position);
                log.load(position, step);
                position += step;
                isQuick = clock.nanos() - startNs < SLOW_STEP_NS;
                if (!isQuick && steps == 0) {
                    return null;
                }
            }
            long endOffset = Math.min(segment.endOffset(), offsets.offsetBoundAt(position));
            // With a sparse index the last of these reads may be far away.
            if (!seek(cursor, endOffset - 1) || cursor.position() - position > MOST_BYTES_AHEAD) {
                return null;
            }
            long end = cursor.position() + Math.max(maxBytes, cursor.sizeInBytes()) + BatchCursor.SMALL_WINDOW_BYTES;
            log.load(position, Math.max(0, end - position));
            loadWhole(SegmentFiles.OFFSET_INDEX);
            loadWhole(SegmentFiles.TXN_INDEX);
            return new Loaded(endOffset, maxBytes);
        }

        private void loadWhole(String suffix) throws IOException {
            if (segment.bytesOf(suffix) > 0) {
                try (DiskFile file = disk.open(path(suffix), Access.READ)) {
                    file.load(0, segment.bytesOf(suffix));
                }
            }
        }

        /** Loads the aborted transactions, if there are any, and the bound on the offsets of a slice. */
        void loadAborted(long endPosition) throws IOException {
            offsets.offsetBoundAt(endPosition);
            loadWhole(SegmentFiles.TXN_INDEX);
        }

        @Override
        public void close() throws IOException {
            try (log) {
                offsets.close();
            }
        }
    }
}
