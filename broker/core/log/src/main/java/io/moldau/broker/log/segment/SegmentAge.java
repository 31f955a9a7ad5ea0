package io.moldau.broker.log.segment;

import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.protocol.record.RecordBatch;
import java.io.IOException;

/**
 * When a segment got its first and its last batch, by the broker's clock and by the batches' timestamps. Owned by the
 * segment.
 */
final class SegmentAge {
    private long createdMs;
    private long lastAppendMs;

    /** The largest timestamp of the first batch, from which the age counts; -1 if it is unknown. */
    private long firstTimestamp = RecordBatch.NO_TIMESTAMP;

    SegmentAge(long createdMs) {
        this.createdMs = createdMs;
        this.lastAppendMs = createdMs;
    }

    long lastAppendMs() {
        return lastAppendMs;
    }

    void appendedAt(long nowMs) {
        lastAppendMs = nowMs;
    }

    boolean isFirstTimestampKnown() {
        return firstTimestamp >= 0;
    }

    /** @param timestamp -1 if the first batch has none, or was removed */
    void setFirstTimestamp(long timestamp) {
        firstTimestamp = timestamp;
    }

    /**
     * Reads the first batch, where the cursor is. If that is damaged, the time of the segment's creation is precise
     * enough.
     */
    void readFirstTimestamp(BatchCursor cursor) throws IOException {
        try {
            if (cursor.next()) {
                firstTimestamp = cursor.batch().maxTimestamp();
            }
        } catch (CorruptSegmentException e) {
            firstTimestamp = createdMs;
        }
    }

    /** By the batches' timestamps if they have any, else by the broker's clock. */
    long ageMs(long batchTimestampMs, long nowMs) {
        return firstTimestamp >= 0 ? batchTimestampMs - firstTimestamp : nowMs - createdMs;
    }

    void pack(Packer out) {
        out.put(createdMs);
        out.put(lastAppendMs);
        out.put(firstTimestamp);
    }

    void unpack(Unpacker in) {
        createdMs = in.nextLong();
        lastAppendMs = in.nextLong();
        firstTimestamp = in.nextLong();
    }
}
