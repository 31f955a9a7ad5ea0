package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.controller.migration.StoreKind;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.MigrationNode.Phase;
import io.moldau.controller.store.StorePaths;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.Timeline;
import io.moldau.sim.store.SimZooKeeper;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Three {@link MigratingBroker}s with a topic, and two simulated stores: a migration sees only the port, so a second
 * ensemble stands for the quorum. Checks that at most one store is authoritative, that no acknowledged write is lost,
 * and that broker epochs grow.
 */
final class MigratingCluster {
    static final List<Integer> IDS = List.of(1, 2, 3);
    private static final long LIMIT_MS = 120_000;
    private static final long POLL_MS = 100;

    final Timeline timeline;
    private final Map<StoreKind, SimZooKeeper> stores = new EnumMap<>(StoreKind.class);
    private final Map<Integer, MigratingBroker> brokers = new TreeMap<>();
    private final Map<Integer, Long> epochs = new TreeMap<>();
    private final Set<Integer> counted = new HashSet<>();
    private long transactions;

    /** Founds a cluster in one store, and restarts its brokers with both. */
    MigratingCluster(long seed, StoreKind first) {
        timeline = new Timeline(new SplittableRandom(seed));

        IDS.forEach(id -> restart(id, first));
        runFor(1_000);
        brokers.values()
                .forEach(each -> each.controller.createTopics(
                        List.of(new NewTopic("orders", 3, 3, Map.of(), Map.of())), false, created -> {}));
        for (int id : IDS) {
            runFor(500);
            restart(id, StoreKind.values());
        }
        runFor(2_000);
    }

    SimZooKeeper store(StoreKind kind) {
        return stores.computeIfAbsent(kind, any -> new SimZooKeeper(timeline, new SimClock(timeline)));
    }

    MemoryTree tree(StoreKind kind) {
        return store(kind).tree();
    }

    MigratingBroker broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    void restart(int id, StoreKind... kinds) {
        Optional.ofNullable(brokers.get(id)).ifPresent(MigratingBroker::kill);
        brokers.put(id, new MigratingBroker(this, id, kinds));
    }

    /** A store without a state counts as RECEIVING. */
    Phase phase(StoreKind kind) {
        return tree(kind)
                .read(StorePaths.MIGRATION, null)
                .map(node -> MigrationNode.decode(node.data()).phase())
                .orElse(Phase.RECEIVING);
    }

    void onRegistered(int id, long epoch) {
        assertThat(epoch).as("epoch of broker " + id).isGreaterThanOrEqualTo(epochs.getOrDefault(id, 0L));
        epochs.put(id, epoch);
    }

    /** After a lost write, another one gets the same version. */
    void onCounted(int version) {
        assertThat(counted.add(version)).as("version %d is new", version).isTrue();
    }

    /** Repeats the request at one broker until the migration is done and the cluster works. */
    void migrate(int id, StoreKind target) {
        for (long ms = 0; phase(target) != Phase.ACTIVE; ms += POLL_MS) {
            assertThat(ms)
                    .as(() -> "migration to " + target + ": " + Set.copyOf(broker(id).errors))
                    .isLessThan(LIMIT_MS);
            broker(id).advance(target);
            runFor(POLL_MS);
        }
        awaitWorking(target);
    }

    /** Waits for a controller in this store, and for writes. */
    void awaitWorking(StoreKind kind) {
        int before = counted.size();
        runUntil(
                "a working cluster in " + kind,
                () -> counted.size() > before + 10
                        && phase(kind) == Phase.ACTIVE
                        && tree(kind)
                                .read(StorePaths.CONTROLLER, null)
                                .filter(node -> node.ephemeralOwner() != 0)
                                .isPresent());
    }

    void runFor(long ms) {
        run(ms, () -> false);
    }

    void runUntil(String what, BooleanSupplier condition) {
        assertThat(run(LIMIT_MS, condition)).as(what).isTrue();
    }

    /** Runs for at most {@code ms}, and returns whether the condition holds. */
    boolean run(long ms, BooleanSupplier condition) {
        long untilNs = timeline.nowNs() + ms * 1_000_000;
        while (!condition.getAsBoolean() && timeline.stepUntil(untilNs)) {
            long before = transactions;
            transactions =
                    tree(StoreKind.QUORUM).zxid() + tree(StoreKind.ZOOKEEPER).zxid();
            if (transactions != before
                    && phase(StoreKind.QUORUM).isAuthoritative()
                    && phase(StoreKind.ZOOKEEPER).isAuthoritative()) {
                throw new AssertionError("both stores are authoritative");
            }
        }
        return condition.getAsBoolean();
    }
}
