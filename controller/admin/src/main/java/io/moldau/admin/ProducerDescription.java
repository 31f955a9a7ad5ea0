package io.moldau.admin;

/**
 * A producer's state on the leader of a partition.
 *
 * @param lastSequence of its last batch, or −1
 * @param coordinatorEpoch of the last transaction marker, or −1
 * @param lastTimestampMs of the producer's last batch
 * @param startOffset of its open transaction in this partition, or −1
 */
public record ProducerDescription(
        long producerId,
        int producerEpoch,
        int lastSequence,
        int coordinatorEpoch,
        long lastTimestampMs,
        long startOffset) {

    /** Whether a transaction is open in the partition. */
    public boolean isInTransaction() {
        return startOffset >= 0;
    }
}
