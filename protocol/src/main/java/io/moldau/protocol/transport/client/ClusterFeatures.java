package io.moldau.protocol.transport.client;

import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;

/**
 * The features that all brokers support, as far as a client knows: each broker reports them when a connection opens
 * (KIP-584). On the client's loop.
 */
public final class ClusterFeatures {

    /** The name of the feature. */
    public static final String TRANSACTION_VERSION = "transaction.version";

    /**
     * With this transaction version a partition joins a transaction with its first batch, and the end of a transaction
     * gives its producer the next epoch (KIP-890).
     */
    private static final int EPOCH_PER_TRANSACTION = 2;

    private long epoch = -1;
    private int transactionVersion;

    /** Applies a broker's features, unless another broker has reported newer ones. */
    void learn(ApiVersionsResponse response) {
        if (response.finalizedFeaturesEpoch() > epoch) {
            epoch = response.finalizedFeaturesEpoch();
            transactionVersion = response.finalizedFeatures().stream()
                    .filter(feature -> feature.name().equals(TRANSACTION_VERSION))
                    .mapToInt(FinalizedFeatureKey::maxVersionLevel)
                    .findFirst()
                    .orElse(0);
        }
    }

    /** Whether each transaction has its own producer epoch. */
    public boolean hasEpochPerTransaction() {
        return transactionVersion >= EPOCH_PER_TRANSACTION;
    }

    /** Disables the feature because a broker without it has joined, until a broker reports newer features. */
    public void withdraw() {
        transactionVersion = 0;
    }
}
