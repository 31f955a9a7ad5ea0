package io.moldau.broker.coordinator.txn;

/**
 * The features that every broker supports, which clients receive with ApiVersions (KIP-584).
 *
 * <p>A Java producer takes features only with an epoch above all that it has seen, from any broker, and applies them only
 * when it ends a transaction. If it speaks transaction version 2 to a Kafka broker with ZooKeeper, the records of one
 * transaction can become part of the one before. So version 2 has the lowest epoch, and every other answer overrules it
 * for as long as the producer lives.
 *
 * @param epoch orders the values, even across brokers; −1 while nothing is known
 * @param transactionVersion from 0 to {@link #EPOCH_PER_TRANSACTION}
 */
public record FinalizedFeatures(long epoch, int transactionVersion) {

    /**
     * The end of a transaction raises the epoch of its producer, and partitions become part of it with the first batch
     * (KIP-890).
     */
    public static final int EPOCH_PER_TRANSACTION = 2;

    /** The broker key with the highest transaction version that producers may use. */
    public static final String TRANSACTION_VERSION_KEY = "moldau.transaction.version";

    public static final FinalizedFeatures UNKNOWN = new FinalizedFeatures(-1, 0);

    /** The features of a cluster with this transaction version. */
    public static FinalizedFeatures of(int transactionVersion) {
        return new FinalizedFeatures(
                transactionVersion < EPOCH_PER_TRANSACTION ? Long.MAX_VALUE : 0, transactionVersion);
    }
}
