package io.moldau.broker.txn;

/**
 * The features that every broker supports, which clients receive with ApiVersions (KIP-584).
 *
 * @param epoch orders the values, even across brokers; −1 while nothing is known
 * @param transactionVersion {@link #EPOCH_PER_TRANSACTION}, or 0
 */
public record FinalizedFeatures(long epoch, int transactionVersion) {

    /**
     * The end of a transaction raises the epoch of its producer, and partitions become part of it with the first batch
     * (KIP-890).
     */
    public static final int EPOCH_PER_TRANSACTION = 2;

    public static final FinalizedFeatures UNKNOWN = new FinalizedFeatures(-1, 0);
}
