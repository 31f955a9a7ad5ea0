package io.moldau.broker.replication;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Backoff;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicas whose last fetch failed, at the leader or in their own log. Each waits for a time that grows with its
 * failures, while the fetcher continues with the others. The first wait is short, because the usual cause is a new
 * leader that has not yet received its LeaderAndIsr request. Belongs to one {@link ReplicaFetcher}.
 */
final class BackedOffReplicas {

    private static final Logger LOG = LoggerFactory.getLogger(BackedOffReplicas.class);
    private static final long FIRST_BACKOFF_MS = 20;

    /** The backoff has reached its limit by then. */
    private static final int MAX_FAILURES = 16;

    /** Errors that are normal while LeaderAndIsr requests are on their way to the leader or to this broker. */
    private static final Set<ErrorCode> EXPECTED = EnumSet.of(
            ErrorCode.FENCED_LEADER_EPOCH,
            ErrorCode.UNKNOWN_LEADER_EPOCH,
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.UNKNOWN_TOPIC_ID);

    private final int leader;
    private final Clock clock;
    private final Loop loop;
    private final Backoff backoff;
    private final Consumer<Set<FetchedReplica>> onRetry;

    /** The waits by the number of failures. Thousands of replicas fail together, and share a timer and their next request. */
    private final Map<Integer, Wait> waits = new HashMap<>();

    /** @param untilMs on the monotonic clock */
    private record Wait(long untilMs, Set<FetchedReplica> replicas) {}

    /** @param onRetry receives the replicas whose wait is over */
    BackedOffReplicas(int leader, FetcherPorts ports, Loop loop, Consumer<Set<FetchedReplica>> onRetry) {
        this.leader = leader;
        this.clock = ports.clock();
        this.loop = loop;
        this.backoff = new Backoff(FIRST_BACKOFF_MS, ports.config().fetchBackoffMs(), ports.random());
        this.onRetry = onRetry;
    }

    /** A fenced replica waits for the controller's request with the new leader epoch; others retry after a backoff. */
    void onError(FetchedReplica replica, ErrorCode error, @Nullable String message) {
        if (EXPECTED.contains(error)) {
            LOG.debug("{}: cannot fetch from broker {}: {}", replica, leader, error);
        } else {
            LOG.warn("{}: cannot fetch from broker {}: {} {}", replica, leader, error, message);
        }
        if (error != ErrorCode.FENCED_LEADER_EPOCH) {
            add(replica);
        }
    }

    void add(FetchedReplica replica) {
        waits.computeIfAbsent(Math.min(replica.recordFailure(), MAX_FAILURES), this::begin)
                .replicas()
                .add(replica);
    }

    private Wait begin(int failures) {
        long delayMs = backoff.delayMs(failures);
        Wait wait = new Wait(clock.monotonicMs() + delayMs, new LinkedHashSet<>());
        loop.schedule(delayMs, () -> {
            waits.remove(failures);
            if (!wait.replicas().isEmpty()) {
                onRetry.accept(wait.replicas());
            }
        });
        return wait;
    }

    /** Does nothing if the replica does not wait here. */
    void remove(FetchedReplica replica) {
        for (Wait wait : waits.values()) {
            wait.replicas().remove(replica);
        }
    }

    /** How long until the first wait ends, {@code limitMs} at most. */
    int nextRetryWithinMs(int limitMs) {
        long nowMs = clock.monotonicMs();
        long withinMs = limitMs;
        for (Wait wait : waits.values()) {
            withinMs = Math.min(withinMs, Math.max(0, wait.untilMs() - nowMs));
        }
        return (int) withinMs;
    }
}
