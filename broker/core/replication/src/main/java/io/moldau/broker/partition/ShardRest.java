package io.moldau.broker.partition;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Puts the idle replicas of one shard to rest. It looks only at those that are awake, and has no timer while all rest.
 * Followers that must compare their logs wake in waves, so a broker's return needs little memory here and on the leaders.
 * Owned by the shard's loop.
 */
final class ShardRest {
    private static final long MAX_TICK_MS = 500;
    private static final long WAVE_TICK_MS = 100;

    /** A leader must notice a pause well before its followers rest. */
    private static final int TICKS_PER_IDLE_TIME = 4;

    private static final int REVIEWS_PER_TASK = 200;

    /** For all shards of a broker. */
    private static final int WAVE_REPLICAS = 8_000;

    /** After this time a follower that is still copying no longer holds the next wave back. */
    private static final long WAVE_MS = 5_000;

    private static final int MAX_SHARED_LISTS = 10_000;

    private final Loop loop;
    private final Clock clock;
    private final int waveSize;
    private final FollowerCalls calls = new FollowerCalls();
    private final Set<Partition> awake = new LinkedHashSet<>();
    private final Set<Partition> toCompare = new LinkedHashSet<>();

    /** With the times at which they woke. */
    private final Map<Partition, Long> wave = new HashMap<>();

    private final Map<List<Integer>, List<Integer>> brokerLists = new HashMap<>();
    private @Nullable RestRules rules;
    private boolean scheduled;
    private boolean isCalling;

    ShardRest(Loop loop, Clock clock, int shards) {
        this.loop = loop;
        this.clock = clock;
        this.waveSize = Math.max(1, WAVE_REPLICAS / shards);
    }

    FollowerCalls calls() {
        return calls;
    }

    /** Null while no replica may rest. */
    @Nullable
    RestRules rules() {
        return rules;
    }

    boolean isAllowed() {
        return rules != null;
    }

    void allow(@Nullable RestRules allowed) {
        rules = allowed;
    }

    /** Whether the leaders here call their followers. */
    boolean isCalling() {
        return isCalling;
    }

    void beginCalls() {
        isCalling = true;
    }

    long tickMs() {
        return rules == null ? MAX_TICK_MS : Math.max(1, Math.min(MAX_TICK_MS, rules.idleMs() / TICKS_PER_IDLE_TIME));
    }

    /** An equal list that other replicas share. */
    List<Integer> shared(List<Integer> brokers) {
        if (brokerLists.size() == MAX_SHARED_LISTS) {
            brokerLists.clear();
        }
        return brokerLists.computeIfAbsent(brokers, first -> first);
    }

    /** Reviews a replica that is awake, for as long as {@link Partition#review} asks for it. */
    void watch(Partition partition) {
        toCompare.remove(partition);
        if (isCalling) {
            awake.add(partition);
            schedule();
        }
    }

    void forget(Partition partition) {
        awake.remove(partition);
        wave.remove(partition);
        toCompare.remove(partition);
    }

    /** Wakes a follower now, or with a later wave. */
    void compare(Partition partition) {
        toCompare.add(partition);
        fillWave();
    }

    private void fillWave() {
        while (wave.size() < waveSize && !toCompare.isEmpty()) {
            Partition next = toCompare.iterator().next();
            toCompare.remove(next);
            wave.put(next, clock.monotonicMs());
            next.log().wake();
        }
        schedule();
    }

    private void schedule() {
        if (!scheduled && !(awake.isEmpty() && toCompare.isEmpty())) {
            scheduled = true;
            loop.schedule(
                    toCompare.isEmpty() ? tickMs() : Math.min(tickMs(), WAVE_TICK_MS),
                    () -> review(List.copyOf(awake).iterator()));
        }
    }

    private void review(Iterator<Partition> remaining) {
        long nowMs = clock.monotonicMs();
        for (int i = 0; i < REVIEWS_PER_TASK && remaining.hasNext(); i++) {
            Partition partition = remaining.next();
            if (awake.contains(partition) && !partition.review(nowMs)) {
                awake.remove(partition);
            }
        }
        if (remaining.hasNext()) {
            loop.execute(() -> review(remaining));
        } else {
            scheduled = false;
            wave.values().removeIf(sinceMs -> nowMs - sinceMs > WAVE_MS);
            fillWave();
        }
    }
}
