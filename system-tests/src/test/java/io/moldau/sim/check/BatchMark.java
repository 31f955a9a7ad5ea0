package io.moldau.sim.check;

import io.moldau.protocol.record.RecordBatch;

/**
 * Identifies a batch in a log: two batches with equal marks have the same bytes.
 *
 * @param crc covers what the producer sent; it does not cover the offsets and the epoch, which are components of their
 *     own
 */
public record BatchMark(
        long baseOffset, long nextOffset, int leaderEpoch, long crc, int sizeInBytes, long maxTimestampMs) {
    BatchMark(long baseOffset, long nextOffset, int leaderEpoch, long crc) {
        this(baseOffset, nextOffset, leaderEpoch, crc, 0, 0);
    }

    static BatchMark of(RecordBatch batch) {
        return new BatchMark(
                batch.baseOffset(),
                batch.nextOffset(),
                batch.partitionLeaderEpoch(),
                batch.crc(),
                batch.sizeInBytes(),
                batch.maxTimestamp());
    }

    @Override
    public String toString() {
        return "[%d, %d) epoch %d crc %08x".formatted(baseOffset, nextOffset, leaderEpoch, crc);
    }
}
