package io.moldau.broker.replication;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The metrics of this broker's replica fetchers, and the replicas that they fetch for. Any thread. */
public final class FetcherMetrics {

    private record Leader(Counters<FetcherMetric> counters, int fetchers) {}

    private final ConcurrentMap<Integer, Leader> leaders = new ConcurrentHashMap<>();
    private final ConcurrentMap<TopicPartition, Integer> followed = new ConcurrentHashMap<>();
    private final AtomicLong version = new AtomicLong();

    /** The counters of each leader from which this broker fetches now, by its broker id. */
    public Map<Integer, Counters<FetcherMetric>> byLeader() {
        Map<Integer, Counters<FetcherMetric>> all = new HashMap<>();
        leaders.forEach((id, leader) -> all.put(id, leader.counters()));
        return all;
    }

    /** The broker id of the leader that each follower on this broker fetches from: a live view. */
    public Map<TopicPartition, Integer> followed() {
        return Collections.unmodifiableMap(followed);
    }

    /** Grows after every change of {@link #followed}. */
    public long version() {
        return version.get();
    }

    /** Registers a fetcher for this leader, and returns the counters that it uses until {@link #close}. */
    Counters<FetcherMetric> open(int leader) {
        return leaders.compute(
                        leader,
                        (id, known) -> known == null
                                ? new Leader(new Counters<>(FetcherMetric.class), 1)
                                : new Leader(known.counters(), known.fetchers() + 1))
                .counters();
    }

    /** Unregisters a fetcher for this leader. */
    void close(int leader) {
        leaders.computeIfPresent(leader, FetcherMetrics::without);
    }

    private static @Nullable Leader without(int id, Leader known) {
        return known.fetchers() == 1 ? null : new Leader(known.counters(), known.fetchers() - 1);
    }

    /** A replica follows this leader. */
    void follow(TopicPartition replica, int leader) {
        followed.put(replica, leader);
        version.incrementAndGet();
    }

    /** A replica follows no leader. */
    void stop(TopicPartition replica) {
        if (followed.remove(replica) != null) {
            version.incrementAndGet();
        }
    }
}
