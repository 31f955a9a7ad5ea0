package io.moldau.broker.api.fetch;

import io.moldau.broker.partition.Reader;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.Principal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The fetch sessions that one network loop owns, at most {@code slots} of them. Used on that loop alone.
 *
 * <p>A session's id names its loop: {@code id mod loops} is the loop's index. So a client that reconnects on another
 * loop still reaches the owner of its session.
 */
final class FetchSessionCacheShard {

    /** When the cache is full, a new session replaces those that have been unused for this long; Kafka's value. */
    static final long EVICTABLE_AFTER_MS = 120_000;

    private final int loopIndex;
    private final int loops;
    private final int slots;
    private final int maxPartitions;
    private final Clock clock;
    private final RandomGenerator random;
    private final Counters<FetchMetric> metrics;

    /** Least recently used first. */
    private final Map<Integer, FetchSession> sessions = new LinkedHashMap<>();

    /** The partitions of all sessions. */
    private int partitions;

    /**
     * @param loopIndex of the owning loop, in [0, loops)
     * @param slots how many sessions this loop may own; 0 turns sessions off
     * @param maxPartitions how many partitions these sessions may have together: a client may name any number, and they
     *     stay in memory between its requests
     * @param metrics of all loops together
     */
    FetchSessionCacheShard(
            int loopIndex,
            int loops,
            int slots,
            int maxPartitions,
            Clock clock,
            RandomGenerator random,
            Counters<FetchMetric> metrics) {
        this.loopIndex = loopIndex;
        this.loops = loops;
        this.slots = slots;
        this.maxPartitions = maxPartitions;
        this.clock = clock;
        this.random = random;
        this.metrics = metrics;
    }

    /** The index of the loop that owns the session with this id. */
    static int ownerOf(int sessionId, int loops) {
        return Math.floorMod(sessionId, loops);
    }

    @Nullable
    FetchSession find(int id) {
        return sessions.get(id);
    }

    /** Ends a session; does nothing if no session has this id. */
    void close(int id) {
        FetchSession session = sessions.remove(id);
        if (session != null) {
            session.close();
            metrics.add(FetchMetric.SESSIONS, -1);
            countPartitions(-session.targets().size());
        }
    }

    /** A follower that was killed has left its sessions open, with all its partitions. */
    void closeSupersededBy(Reader.Replica follower) {
        sessions.values().stream()
                .filter(session -> session.isSupersededBy(follower))
                .map(FetchSession::id)
                .toList()
                .forEach(this::close);
    }

    private void countPartitions(int change) {
        partitions += change;
        metrics.add(FetchMetric.PARTITIONS, change);
    }

    /**
     * Applies the next request of a session; only a request counts as use of the session.
     *
     * @return false if the session has ended, because the partition limit would be exceeded
     */
    boolean advance(FetchSession session, List<FetchTarget> changed, List<FetchTarget.Key> forgotten) {
        sessions.remove(session.id());
        sessions.put(session.id(), session);
        int before = session.targets().size();
        session.advance(changed, forgotten, clock.monotonicMs());
        countPartitions(session.targets().size() - before);
        if (partitions > maxPartitions) {
            close(session.id());
            return false;
        }
        return true;
    }

    /**
     * Starts a session. When all slots are in use, or the partition limit would be exceeded, the session ends with its
     * first response, and the client then sends full requests.
     *
     * @param ofReplica whether the client is a follower. A follower that copies many partitions needs a session most,
     *     so it evicts consumer sessions if no slot is free
     */
    FetchSession open(Principal owner, boolean usesTopicIds, boolean ofReplica, List<FetchTarget> targets) {
        while (!hasRoom(targets.size())) {
            Optional<FetchSession> evicted = targets.size() > maxPartitions ? Optional.empty() : evictable(ofReplica);
            if (evicted.isEmpty()) {
                return openOnce(owner, usesTopicIds, ofReplica, targets);
            }
            metrics.increment(FetchMetric.EVICTIONS);
            close(evicted.get().id());
        }
        FetchSession session =
                new FetchSession(freshId(), owner, usesTopicIds, ofReplica, targets, clock.monotonicMs());
        sessions.put(session.id(), session);
        metrics.increment(FetchMetric.SESSIONS);
        countPartitions(session.targets().size());
        return session;
    }

    private boolean hasRoom(int newPartitions) {
        return sessions.size() < slots && partitions + newPartitions <= maxPartitions;
    }

    /** A session that ends with its first response. */
    FetchSession openOnce(Principal owner, boolean usesTopicIds, boolean ofReplica, List<FetchTarget> targets) {
        return new FetchSession(
                FetchSessionEpoch.NO_SESSION, owner, usesTopicIds, ofReplica, targets, clock.monotonicMs());
    }

    int size() {
        return sessions.size();
    }

    /**
     * The least recently used session if it has been unused for long enough, or else a consumer's session if a follower
     * needs the slot.
     */
    private Optional<FetchSession> evictable(boolean forReplica) {
        Optional<FetchSession> eldest = sessions.values().stream()
                .findFirst()
                .filter(session -> clock.monotonicMs() - session.lastUsedMs() >= EVICTABLE_AFTER_MS);
        return eldest.isPresent() || !forReplica
                ? eldest
                : sessions.values().stream()
                        .filter(session -> !session.isOfReplica())
                        .findFirst();
    }

    private int freshId() {
        while (true) {
            int candidate = random.nextInt(1, Integer.MAX_VALUE / loops) * loops + loopIndex;
            if (!sessions.containsKey(candidate)) {
                return candidate;
            }
        }
    }
}
