package io.moldau.broker.log;

import io.moldau.protocol.record.RecordBatch;

/** The position of a record that was found by its timestamp. */
public record TimestampedOffset(long timestamp, long offset, int leaderEpoch) {

    /** The result of a search that ends at a batch without finding a record: all records before the batch are older. */
    public static TimestampedOffset startOf(RecordBatch batch, long timestamp, long fromOffset) {
        return new TimestampedOffset(timestamp, Math.max(fromOffset, batch.baseOffset()), batch.partitionLeaderEpoch());
    }
}
