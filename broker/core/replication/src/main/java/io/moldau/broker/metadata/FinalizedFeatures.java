package io.moldau.broker.metadata;

import io.moldau.config.Feature;
import java.util.Map;

/**
 * The levels in force, which clients receive with ApiVersions (KIP-584).
 *
 * <p>A Java producer takes features only with an epoch above all that it has seen, from any broker, and applies them only
 * when it ends a transaction. If it speaks transaction version 2 to a Kafka broker with ZooKeeper, the records of one
 * transaction can become part of the one before. So version 2 has the lowest epoch, and every other answer overrules it
 * for as long as the producer lives.
 *
 * @param epoch orders the values, even across brokers; −1 while nothing is known
 * @param levels a feature that is missing has level 0
 * @param offersKafka4 whether every live broker serves the APIs and versions of Kafka 4.4, so that they are offered
 * @param hasBucket whether this broker supports tiered storage
 */
public record FinalizedFeatures(long epoch, Map<Feature, Integer> levels, boolean offersKafka4, boolean hasBucket) {

    /**
     * The transaction version in which the end of a transaction raises the epoch of its producer, and partitions become
     * part of it with the first batch (KIP-890).
     */
    public static final int EPOCH_PER_TRANSACTION = 2;

    public static final FinalizedFeatures UNKNOWN = new FinalizedFeatures(-1, Map.of());

    /** The features of a cluster that has an older broker. */
    public FinalizedFeatures(long epoch, Map<Feature, Integer> levels) {
        this(epoch, levels, false, false);
    }

    /** These levels, with or without the APIs of Kafka 4.4. */
    public FinalizedFeatures offeringKafka4(boolean isOffered) {
        return new FinalizedFeatures(epoch, levels, isOffered, hasBucket);
    }

    /** These levels, on a broker with or without a bucket. */
    public FinalizedFeatures withBucket(boolean isThere) {
        return new FinalizedFeatures(epoch, levels, offersKafka4, isThere);
    }

    /** The features of a cluster with these levels. */
    public static FinalizedFeatures of(Map<Feature, Integer> levels) {
        boolean hasEpochs = levels.getOrDefault(Feature.TRANSACTIONS, 0) >= EPOCH_PER_TRANSACTION;
        return new FinalizedFeatures(hasEpochs ? 0 : Long.MAX_VALUE, Map.copyOf(levels));
    }

    /** The level of a feature; 0 if it is off. */
    public int level(Feature feature) {
        return levels.getOrDefault(feature, 0);
    }

    /** Whether producers that start now may use transaction version 2. */
    public boolean hasEpochPerTransaction() {
        return level(Feature.TRANSACTIONS) >= EPOCH_PER_TRANSACTION;
    }
}
