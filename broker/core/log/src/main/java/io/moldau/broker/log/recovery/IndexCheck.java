package io.moldau.broker.log.recovery;

import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.index.OffsetIndex;
import io.moldau.broker.log.index.TimeIndex;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.protocol.record.RecordBatch;
import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Compares the offset index and the time index of a segment with its batches, which are passed in order. An entry is
 * wrong if a lookup through it could miss a record.
 */
public final class IndexCheck implements Closeable {
    private static final String NOT_RISING = "its entries do not rise";

    private final OffsetIndex offsets;
    private final TimeIndex times;

    /** Whether the rest of the files may be unused: filled with zeros. */
    private final boolean active;

    private int nextPosition = -1;
    private int nextOffsetEntry;
    private int nextTimeEntry;
    private long timestampBefore = RecordBatch.NO_TIMESTAMP;
    private long maxTimestamp = RecordBatch.NO_TIMESTAMP;
    private @Nullable String offsetsDefect;
    private @Nullable String timesDefect;

    public IndexCheck(Disk disk, String directory, long baseOffset, boolean active) throws IOException {
        this.offsets = OffsetIndex.load(
                disk, SegmentFiles.path(directory, baseOffset, SegmentFiles.OFFSET_INDEX), baseOffset, 0);
        this.times =
                TimeIndex.load(disk, SegmentFiles.path(directory, baseOffset, SegmentFiles.TIME_INDEX), baseOffset, 0);
        this.active = active;
        readPosition();
    }

    /** Whether the offset index on disk has an entry for a batch after the end of the segment's file. */
    public static boolean pointsBeyond(Disk disk, String directory, Segment segment) throws IOException {
        try (var check = new IndexCheck(disk, directory, segment.baseOffset(), false)) {
            return check.offsets.lastPosition() >= Math.max(1, segment.sizeInBytes());
        }
    }

    /** The highest offset in the two indexes on disk; -1 if they are empty. */
    public static long lastOffset(Disk disk, String directory, Segment segment) throws IOException {
        try (var check = new IndexCheck(disk, directory, segment.baseOffset(), false)) {
            int offsets = check.offsets.entries();
            int times = check.times.entries();
            return Math.max(
                    offsets == 0 ? -1 : check.offsets.lastOffset(offsets - 1),
                    times == 0 ? -1 : check.times.offset(times - 1));
        }
    }

    /** The position in the next entry of the offset index; {@code MAX_VALUE} if there is none. */
    private void readPosition() throws IOException {
        int before = nextPosition;
        nextPosition = nextOffsetEntry < offsets.entries() ? offsets.position(nextOffsetEntry) : Integer.MAX_VALUE;
        if (nextPosition <= before) {
            offsetsDefect = active && nextPosition == 0 ? null : NOT_RISING;
            nextPosition = Integer.MAX_VALUE;
        } else if (active && nextPosition == 0) {
            nextPosition = Integer.MAX_VALUE;
        }
    }

    public void add(RecordBatch batch, long position) throws IOException {
        while (nextPosition <= position && offsetsDefect == null) {
            // Kafka indexes what one request appended: the offset may be that of a later batch.
            if (nextPosition < position) {
                offsetsDefect = "there is no batch at position " + nextPosition;
            } else if (offsets.lastOffset(nextOffsetEntry) < batch.baseOffset()) {
                offsetsDefect = "offset " + offsets.lastOffset(nextOffsetEntry) + " is before position " + position;
            }
            nextOffsetEntry++;
            readPosition();
        }
        checkTimes(batch.lastOffset());
        maxTimestamp = Math.max(maxTimestamp, batch.maxTimestamp());
    }

    /** Checks the entries of the time index below {@code offset}. */
    private void checkTimes(long offset) throws IOException {
        while (timesDefect == null && nextTimeEntry < times.entries() && times.offset(nextTimeEntry) < offset) {
            long timestamp = times.timestamp(nextTimeEntry);
            if (active && timestamp == 0) {
                nextTimeEntry = times.entries();
                return;
            }
            if (timestamp < timestampBefore) {
                timesDefect = NOT_RISING;
            } else if (timestamp < maxTimestamp) {
                timesDefect = "there are later timestamps than " + timestamp + " before offset "
                        + times.offset(nextTimeEntry);
            }
            timestampBefore = timestamp;
            nextTimeEntry++;
        }
    }

    /** Ends the check: {@code endOffset} follows the last batch. */
    public void end(long endOffset) throws IOException {
        checkTimes(endOffset);
        if (!active && nextPosition != Integer.MAX_VALUE) {
            offsetsDefect = "position " + nextPosition + " is behind the last batch";
        }
        if (!active && timesDefect == null && nextTimeEntry < times.entries()) {
            timesDefect = "offset " + times.offset(nextTimeEntry) + " is behind the last batch";
        }
    }

    /** What is wrong with the offset index, or null. */
    public @Nullable String offsetsDefect() {
        return offsets.exists() ? offsetsDefect : "it is missing";
    }

    /** What is wrong with the time index, or null. */
    public @Nullable String timesDefect() {
        return times.exists() ? timesDefect : "it is missing";
    }

    @Override
    public void close() throws IOException {
        offsets.close();
        times.close();
    }
}
