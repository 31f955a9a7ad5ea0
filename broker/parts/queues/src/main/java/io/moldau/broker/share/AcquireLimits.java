package io.moldau.broker.share;

/**
 * How much a member asks of one partition.
 *
 * @param maxRecords the rest of the last batch comes on top, unless {@code recordLimit} is set
 * @param batchSize an acquired range ends at the first boundary of a batch after so many records
 * @param minOneBatch whether the first batch may be larger than {@code maxBytes}
 * @param recordLimit whether {@code maxRecords} is strict (KIP-1206)
 */
public record AcquireLimits(int maxRecords, int batchSize, int maxBytes, boolean minOneBatch, boolean recordLimit) {}
