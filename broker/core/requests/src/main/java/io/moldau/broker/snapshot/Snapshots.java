package io.moldau.broker.snapshot;

import io.moldau.broker.coordinator.CoordinatorStatus;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupCounts;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.partition.Partitions;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes snapshots of this broker when readers ask for them. Any thread. */
public final class Snapshots {

    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    /** The maximum age of a cached snapshot. */
    private static final long MAX_AGE_MS = 1_000;

    /** The longest wait of a blocking reader. */
    private static final long MAX_WAIT_MS = 2_000;

    private record CachedSnapshot(long atMs, CompletableFuture<BrokerSnapshot> result) {}

    private final Partitions partitions;
    private final LogStore logs;
    private final Coordinators<GroupShard> groups;
    private final List<Coordinators<?>> kinds;
    private final Supplier<Optional<ClusterImage>> cluster;
    private final Loop controllerLoop;
    private final Clock clock;
    private final AtomicReference<@Nullable CachedSnapshot> latest = new AtomicReference<>();
    private volatile BrokerSnapshot lastAwaited = BrokerSnapshot.EMPTY;

    /**
     * @param groups whose groups and offsets a snapshot counts
     * @param kinds all kinds of coordinators
     * @param cluster the state of the cluster, if this broker is its controller; called on {@code controllerLoop}
     * @param controllerLoop the loop of {@code logs}
     */
    public Snapshots(
            Partitions partitions,
            LogStore logs,
            Coordinators<GroupShard> groups,
            List<Coordinators<?>> kinds,
            Supplier<Optional<ClusterImage>> cluster,
            Loop controllerLoop,
            Clock clock) {
        this.partitions = partitions;
        this.logs = logs;
        this.groups = groups;
        this.kinds = kinds;
        this.cluster = cluster;
        this.controllerLoop = controllerLoop;
        this.clock = clock;
    }

    /**
     * A snapshot that is at most a second old, or the one that is being taken.
     *
     * @return completes on a loop; never, if the broker stops before
     */
    public CompletableFuture<BrokerSnapshot> latest() {
        long nowMs = clock.monotonicMs();
        CachedSnapshot last = latest.get();
        if (last != null && (!last.result().isDone() || nowMs - last.atMs() < MAX_AGE_MS)) {
            return last.result();
        }
        CachedSnapshot next = new CachedSnapshot(nowMs, new CompletableFuture<>());
        if (!latest.compareAndSet(last, next)) {
            return latest();
        }
        take(next.result()::complete);
        return next.result();
    }

    /**
     * Waits for {@link #latest}. Not for loops.
     *
     * @return an older snapshot if the loops have not answered for two seconds: the broker is overloaded, or stopping
     */
    public BrokerSnapshot await() {
        CompletableFuture<BrokerSnapshot> next = latest();
        CachedSnapshot cached = latest.get();
        // A scrape reads many metrics: they must not wait one after the other for the same snapshot.
        long waitedMs = cached == null ? 0 : clock.monotonicMs() - cached.atMs();
        if (!next.isDone() && waitedMs >= MAX_WAIT_MS) {
            return lastAwaited;
        }
        try {
            lastAwaited = next.get(MAX_WAIT_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("the loops do not answer: monitoring shows older values");
        }
        return lastAwaited;
    }

    private void take(Consumer<BrokerSnapshot> callback) {
        ReplicaScan.run(
                partitions,
                partition -> List.of(ReplicaRow.of(partition)),
                controllerLoop,
                replicas -> groups.queryAll(
                        controllerLoop,
                        (GroupShard shard, Consumer<GroupCounts> done) -> done.accept(shard.count()),
                        (counts, loading) -> Gather.each(
                                controllerLoop,
                                kinds,
                                (Coordinators<?> kind, Consumer<List<CoordinatorStatus>> done) ->
                                        kind.describe(controllerLoop, done),
                                (List<List<CoordinatorStatus>> coordinators) -> callback.accept(new BrokerSnapshot(
                                        byPartition(replicas),
                                        logs.directories().stream()
                                                .map(LogDirRow::of)
                                                .toList(),
                                        GroupCounts.sum(counts),
                                        coordinators.stream()
                                                .flatMap(List::stream)
                                                .toList(),
                                        cluster.get())))));
    }

    private static Map<TopicPartition, ReplicaRow> byPartition(List<ReplicaRow> replicas) {
        Map<TopicPartition, ReplicaRow> rows = new HashMap<>();
        replicas.forEach(row -> rows.put(row.partition(), row));
        return rows;
    }
}
