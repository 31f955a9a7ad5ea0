package io.moldau.broker.quota;

import io.moldau.config.QuotaEntity;

/**
 * One quota as it applies to one client. Safe from any thread.
 *
 * @param owner the entity for which the quota is set
 * @param sharing the clients that use the same bucket
 */
record Quota(TokenBucket.Limit limit, QuotaEntity owner, QuotaEntity sharing, TokenBuckets buckets) {

    TokenBucket bucket() {
        return buckets.of(sharing, owner);
    }

    /** Takes tokens; returns the {@link #delayMs} after that. */
    int take(long amount) {
        return bucket().take(limit, amount);
    }

    /** How long the client has to wait until it is within its quota. */
    int delayMs() {
        return limit.delayMs(bucket().tokens(limit));
    }
}
