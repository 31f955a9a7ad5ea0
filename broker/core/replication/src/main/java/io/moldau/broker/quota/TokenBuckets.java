package io.moldau.broker.quota;

import io.moldau.config.QuotaEntity;
import io.moldau.protocol.runtime.Clock;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The token buckets of one type of quota, keyed by the entity whose clients share the bucket. Safe from any thread.
 *
 * <p>Under a default quota each client id has a bucket, and clients choose their ids. When there are {@link
 * #MAX_BUCKETS}, full buckets are dropped, which changes no limit. If that frees none, the further ids of one user
 * share a bucket; at twice the number, all further clients under the default quota share one. A client never escapes
 * its quota that way, and one that a quota names always has its own bucket.
 */
public final class TokenBuckets {

    static final int MAX_BUCKETS = 10_000;

    /** A client id may have 32,767 characters: ids that are longer than this share a bucket as well. */
    static final int MAX_CLIENT_ID_CHARS = 256;

    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    /** How long the metrics of an idle client stay, as in Kafka. */
    private static final long EXPIRY_NS = TimeUnit.HOURS.toNanos(1);

    private final Clock clock;
    private final ConcurrentMap<QuotaEntity, TokenBucket> buckets = new ConcurrentHashMap<>();
    private final AtomicLong nextSweepNs;
    private final AtomicInteger muted = new AtomicInteger();

    TokenBuckets(Clock clock) {
        this.clock = clock;
        this.nextSweepNs = new AtomicLong(clock.nanos());
    }

    /** The bucket of the clients that share a quota of {@code owner}; for immediate use, as it may be dropped. */
    TokenBucket of(QuotaEntity sharing, QuotaEntity owner) {
        TokenBucket bucket = buckets.get(sharing);
        return bucket != null
                ? bucket
                : buckets.computeIfAbsent(keyWithinBounds(sharing, owner), key -> new TokenBucket(clock));
    }

    private QuotaEntity keyWithinBounds(QuotaEntity sharing, QuotaEntity owner) {
        long nowNs = clock.nanos();
        long dueNs = nextSweepNs.get();
        if (buckets.size() >= MAX_BUCKETS
                && nowNs - dueNs >= 0
                && nextSweepNs.compareAndSet(dueNs, nowNs + SWEEP_INTERVAL_NS)) {
            dropIdle(0);
        }
        String clientId = sharing.clientId();
        if (buckets.size() < MAX_BUCKETS && (clientId == null || clientId.length() <= MAX_CLIENT_ID_CHARS)) {
            return sharing;
        }
        QuotaEntity ofUser = new QuotaEntity(sharing.user(), owner.clientId(), owner.ip());
        return buckets.size() < 2 * MAX_BUCKETS || buckets.containsKey(ofUser) ? ofUser : owner;
    }

    private void dropIdle(long idleNs) {
        long nowNs = clock.nanos();
        buckets.values().removeIf(bucket -> bucket.isIdle(nowNs, idleNs));
    }

    /** Drops the buckets that were idle for an hour, and returns a view of the others. */
    public Map<QuotaEntity, TokenBucket> active() {
        dropIdle(EXPIRY_NS);
        return Collections.unmodifiableMap(buckets);
    }

    /** The number of connections that are muted because of these buckets. */
    public int mutedConnections() {
        return muted.get();
    }

    void addMuted(int connections) {
        muted.addAndGet(connections);
    }
}
