package io.moldau.broker.log.producer;

import io.moldau.protocol.record.RecordBatch;

/**
 * The last batch of a producer, which compaction has to keep: a restart reads the producer's epoch and last sequence
 * number from it.
 *
 * @param lastOffset of the last batch with records, or −1 if only markers are known
 * @param epoch the producer's last, which a marker may have raised
 */
public record LastBatch(long lastOffset, short epoch) {

    /** Whether this is the batch that has to stay, if necessary without its records. */
    public boolean is(RecordBatch batch) {
        return lastOffset >= 0 ? batch.lastOffset() == lastOffset : batch.isControl() && batch.producerEpoch() == epoch;
    }
}
