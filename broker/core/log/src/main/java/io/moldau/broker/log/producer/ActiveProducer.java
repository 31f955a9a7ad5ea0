package io.moldau.broker.log.producer;

/**
 * An idempotent producer as a partition remembers it.
 *
 * @param lastSequence −1 if only markers are known
 * @param lastOffset of its last batch, or −1
 * @param offsetDelta from the first offset of that batch to its last
 * @param lastTimestampMs of its last batch or marker
 * @param coordinatorEpoch of the last marker, or −1
 * @param txnFirstOffset the first offset of its open transaction, or −1
 */
public record ActiveProducer(
        long producerId,
        short epoch,
        int lastSequence,
        long lastOffset,
        int offsetDelta,
        long lastTimestampMs,
        int coordinatorEpoch,
        long txnFirstOffset) {}
