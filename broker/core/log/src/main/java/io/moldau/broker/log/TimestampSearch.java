package io.moldau.broker.log;

import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.LogRecord;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordIterator;
import io.moldau.protocol.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One search for a record by timestamp. Indexes and headers lead to a batch, whose records are then read, and
 * decompressed if necessary. Used once, by the log.
 *
 * <p>The largest timestamp in a header is the producer's claim, and a small batch may decompress to gigabytes. The
 * search occupies the partition's loop, so it reads at most {@link #MAX_BYTES}. If they do not suffice, the result is
 * the batch that the search has reached: all records before it are older, so a consumer that starts there reads some
 * older records first and misses none.
 */
final class TimestampSearch {

    /** The bytes that one search may read and decompress: several batches of usual size, some tens of milliseconds. */
    static final int MAX_BYTES = 16 << 20;

    /** A header counts as this many bytes: skipping it takes as long as decompressing that much. */
    private static final int HEADER_COST_BYTES = 256;

    private final SegmentList segments;
    private final BatchCursor cursor;
    private final long fromOffset;
    private int bytesLeft = MAX_BYTES;

    /** @param fromOffset records before it are ignored */
    TimestampSearch(SegmentList segments, BatchCursor cursor, long fromOffset) {
        this.segments = segments;
        this.cursor = cursor;
        this.fromOffset = fromOffset;
    }

    /** The first record whose timestamp is at least {@code timestamp}. */
    @Nullable
    TimestampedOffset first(long timestamp) throws IOException {
        for (int i = Math.max(0, segments.floor(fromOffset)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.sizeInBytes() == 0
                    || segment.maxTimestamp(cursor) < timestamp
                    || !segment.seekTimestamp(cursor, timestamp, fromOffset)) {
                continue;
            }
            do {
                bytesLeft -= HEADER_COST_BYTES;
                if (bytesLeft <= 0) {
                    return TimestampedOffset.startOf(cursor.batch(), timestamp, fromOffset);
                }
                if (cursor.batch().maxTimestamp() >= timestamp) {
                    TimestampedOffset found = search(segment, records -> firstOf(records, timestamp));
                    if (found != null) {
                        return found;
                    }
                }
            } while (cursor.next());
        }
        return null;
    }

    /**
     * The first record with the largest timestamp, or the newest record of the batch whose header claims to have it.
     */
    @Nullable
    TimestampedOffset maxTimestamp() throws IOException {
        Segment newest = null;
        long largest = RecordBatch.NO_TIMESTAMP;
        for (int i = Math.max(0, segments.floor(fromOffset)); i < segments.size(); i++) {
            long timestamp = largestIn(segments.get(i));
            if (timestamp > largest) {
                largest = timestamp;
                newest = segments.get(i);
            }
        }
        return newest != null && newest.seekTimestamp(cursor, largest, fromOffset)
                ? search(newest, this::newestOf)
                : null;
    }

    /**
     * The largest timestamp from {@link #fromOffset} on. The index also covers earlier records, so the headers are read
     * if there are any.
     */
    private long largestIn(Segment segment) throws IOException {
        if (segment.sizeInBytes() == 0) {
            return RecordBatch.NO_TIMESTAMP;
        }
        if (segment.baseOffset() >= fromOffset) {
            return segment.maxTimestamp(cursor);
        }
        long largest = RecordBatch.NO_TIMESTAMP;
        for (boolean more = segment.seek(cursor, fromOffset); more && bytesLeft > 0; more = cursor.next()) {
            largest = Math.max(largest, cursor.batch().maxTimestamp());
            bytesLeft -= HEADER_COST_BYTES;
        }
        return largest;
    }

    private @Nullable LogRecord firstOf(RecordIterator records, long timestamp) {
        while (records.hasNext()) {
            LogRecord record = records.next();
            if (record.timestamp() >= timestamp && record.offset() >= fromOffset) {
                return record;
            }
        }
        return null;
    }

    private @Nullable LogRecord newestOf(RecordIterator records) {
        LogRecord newest = null;
        while (records.hasNext()) {
            LogRecord record = records.next();
            if (record.offset() >= fromOffset && (newest == null || record.timestamp() > newest.timestamp())) {
                newest = record;
            }
        }
        return newest;
    }

    /**
     * Reads the batch at the cursor and chooses one of its records; null if none matches, whatever the header claims.
     */
    private @Nullable TimestampedOffset search(Segment segment, Function<RecordIterator, @Nullable LogRecord> choice)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(cursor.sizeInBytes());
        try (LogSlice slice = segment.slice(cursor, bytes.capacity(), segment.sizeInBytes(), true)) {
            slice.read(0, bytes);
        }
        RecordBatch batch = new RecordBatch().wrapStored(bytes.flip(), 0);
        if (!batch.isCrcValid()) {
            throw new CorruptSegmentException(segment.logPath(), cursor.position(), "the checksum does not match");
        }
        try (var reader = new RecordReader(Math.max(0, bytesLeft))) {
            RecordIterator records = reader.read(batch);
            bytesLeft -= records.sizeInBytes();
            LogRecord chosen = choice.apply(records);
            return chosen == null
                    ? null
                    : new TimestampedOffset(chosen.timestamp(), chosen.offset(), batch.partitionLeaderEpoch());
        } catch (InvalidBatchException e) {
            // The producer sent these bytes: they hold too much, or cannot be decompressed. The disk is fine.
            return TimestampedOffset.startOf(cursor.batch(), batch.maxTimestamp(), fromOffset);
        }
    }
}
