package io.moldau.broker.api.fetch;

import io.moldau.broker.partition.Reader;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The fetch sessions of a broker, spread over its network loops. Immutable; safe from any thread. */
public final class FetchSessionCache {

    /** One loop and the sessions it owns. */
    record Owner(Loop loop, FetchSessionCacheShard sessions) {}

    /** The memory of one partition of a session, at most. */
    private static final int PARTITION_BYTES = 512;

    /** All sessions together may use the heap size divided by this number. */
    private static final int HEAP_PARTS = 8;

    private final List<Owner> owners;
    private final Counters<FetchMetric> metrics = new Counters<>(FetchMetric.class);

    /**
     * @param loops the loops of the connections
     * @param slots how many sessions the broker keeps ({@code max.incremental.fetch.session.cache.slots})
     * @param heapBytes the memory that the broker may use, which bounds the partitions of all sessions
     * @param random for session ids that cannot be guessed; used on all the loops
     */
    public FetchSessionCache(
            List<? extends Loop> loops, int slots, long heapBytes, Clock clock, RandomGenerator random) {
        int maxPartitions =
                (int) Math.min(Integer.MAX_VALUE / 2, heapBytes / HEAP_PARTS / PARTITION_BYTES / loops.size());
        List<Owner> each = new ArrayList<>(loops.size());
        for (int i = 0; i < loops.size(); i++) {
            int share = slots / loops.size() + (i < slots % loops.size() ? 1 : 0);
            each.add(new Owner(
                    loops.get(i),
                    new FetchSessionCacheShard(i, loops.size(), share, maxPartitions, clock, random, metrics)));
        }
        this.owners = List.copyOf(each);
    }

    /** The metrics of the sessions of all loops. */
    public Counters<FetchMetric> metrics() {
        return metrics;
    }

    /** Ends, on all loops, the sessions of the earlier registrations of a follower's broker. */
    void closeSupersededBy(Reader.Replica follower) {
        owners.forEach(owner -> owner.loop().run(() -> owner.sessions().closeSupersededBy(follower)));
    }

    /**
     * The loop that serves a fetch: the owner of its session; for a fetch without one the preferred loop if that keeps
     * sessions, otherwise the loop of the connection.
     */
    Owner ownerOf(int sessionId, @Nullable Loop preferred) {
        if (sessionId != FetchSessionEpoch.NO_SESSION) {
            return owners.get(FetchSessionCacheShard.ownerOf(sessionId, owners.size()));
        }
        for (Owner owner : owners) {
            if (owner.loop() == preferred) {
                return owner;
            }
        }
        for (Owner owner : owners) {
            if (owner.loop().onLoop()) {
                return owner;
            }
        }
        throw new IllegalStateException("not on a loop that has connections");
    }
}
