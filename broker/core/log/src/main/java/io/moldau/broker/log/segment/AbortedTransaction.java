package io.moldau.broker.log.segment;

/**
 * A transaction that ended with an abort marker (KIP-98).
 *
 * @param firstOffset of its first record in this partition
 * @param lastOffset of its marker
 * @param lastStableOffset the last stable offset right after the marker was appended: earlier transactions may have
 *     been open still
 */
public record AbortedTransaction(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {}
