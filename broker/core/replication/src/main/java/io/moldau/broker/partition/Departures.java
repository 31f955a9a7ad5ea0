package io.moldau.broker.partition;

import io.moldau.broker.log.store.Disposal;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of partitions that have left this broker, until a {@link LogComparison} has decided about each. They stay in
 * place meanwhile, so the controller does not wait, a restart finds them again, and one that waits long shows as a
 * stray. Owned by the store's loop.
 */
final class Departures {
    private static final Logger LOG = LoggerFactory.getLogger(Departures.class);
    private static final int MAX_RUNNING = 32;
    private static final long FIRST_RETRY_MS = 20;
    private static final int MAX_DOUBLINGS = 8;

    /** One removed replica. Only the store's loop uses the fields that change. */
    static final class Departure {
        final Partition replica;

        /** Of the replica's last role: another one shows that the partition is back. */
        final int roleEpoch;

        /** In which the controller has removed the replica. */
        final int leaderEpoch;

        /** Null if the last comparison has not decided. */
        @Nullable
        Disposal verdict;

        private int failures;

        /** On the loop of the replica. */
        Departure(Partition replica, int leaderEpoch) {
            this.leaderEpoch = leaderEpoch;
            this.replica = replica;
            this.roleEpoch = replica.role().leaderEpoch();
        }
    }

    private final Partitions partitions;
    private final LeaderLog.Source leaders;
    private final Loop loop;
    private final Runnable onCompared;
    private final Map<TopicPartition, Departure> current = new HashMap<>();
    private final Queue<Departure> waiting = new ArrayDeque<>();
    private final List<Departure> compared = new ArrayList<>();
    private int running;

    /** @param onCompared runs when {@link #takeCompared} has a result again */
    Departures(Partitions partitions, LeaderLog.Source leaders, Loop loop, Runnable onCompared) {
        this.partitions = partitions;
        this.leaders = leaders;
        this.loop = loop;
        this.onCompared = onCompared;
    }

    /** Does nothing if the same removal is under way: StopReplica and UpdateMetadata both announce it. */
    void add(Departure departure) {
        Departure known = current.get(departure.replica.id());
        if (known == null || known.replica != departure.replica || known.roleEpoch != departure.roleEpoch) {
            current.put(departure.replica.id(), departure);
            compare(departure);
        }
    }

    void forget(TopicPartition partition) {
        current.remove(partition);
    }

    void stop() {
        current.clear();
    }

    /** The caller {@link #forget forgets} each, or has it {@link #compare compared} again. */
    List<Departure> takeCompared() {
        List<Departure> taken = compared.stream().filter(this::isCurrent).toList();
        compared.clear();
        return taken;
    }

    private boolean isCurrent(Departure departure) {
        return current.get(departure.replica.id()) == departure;
    }

    void compare(Departure departure) {
        waiting.add(departure);
        startNext();
    }

    private void startNext() {
        while (running < MAX_RUNNING && !waiting.isEmpty()) {
            Departure next = waiting.remove();
            if (isCurrent(next)) {
                running++;
                start(next);
            }
        }
    }

    private void start(Departure departure) {
        TopicPartition id = departure.replica.id();
        Consumer<Runnable> end = outcome -> loop.execute(() -> {
            running--;
            outcome.run();
            startNext();
        });
        leaders.find(id, partitions.shardOf(id).loop(), leader -> {
            if (leader == null) {
                end.accept(() -> retry(departure, "no other broker is known to lead"));
                return;
            }
            CompletableFuture<?> unused = LogComparison.of(departure.replica.log(), leader, departure.replica.adding())
                    .whenComplete((verdict, error) -> end.accept(() -> {
                        if (error == null) {
                            report(departure, verdict);
                        } else {
                            retry(
                                    departure,
                                    Objects.requireNonNullElse(error.getCause(), error)
                                            .getMessage());
                        }
                    }));
        });
    }

    private void retry(Departure departure, @Nullable String cause) {
        if (departure.failures == MAX_DOUBLINGS) {
            LOG.warn("{}: the log stays until a leader shows the same records: {}", departure.replica.id(), cause);
        }
        loop.schedule(FIRST_RETRY_MS << Math.min(departure.failures++, MAX_DOUBLINGS), () -> report(departure, null));
    }

    private void report(Departure departure, @Nullable Disposal verdict) {
        departure.verdict = verdict;
        compared.add(departure);
        if (compared.size() == 1) {
            onCompared.run();
        }
    }
}
