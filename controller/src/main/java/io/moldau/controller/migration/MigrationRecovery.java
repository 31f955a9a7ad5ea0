package io.moldau.controller.migration;

import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.MigrationNode.Phase;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Lifetime;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one store to a phase in which it can stay: marks a store without a state, undoes a migration whose broker is
 * gone, and completes one whose source is retired. Every broker does so; the first to commit a step wins. Lives on the
 * stores' loop.
 */
final class MigrationRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(MigrationRecovery.class);

    /** How often a phase of a running migration is checked. */
    private static final long POLL_MS = 50;

    private static final long RETRY_MS = 1_000;

    private final WatchedStore store;
    private final WatchedStore other;
    private final Loop loop;
    private final Clock clock;
    private final int sessionTimeoutMs;
    private final BooleanSupplier isCopier;
    private final Lifetime lifetime = new Lifetime();
    private Loop.Timer timer = () -> {};
    private boolean busy;
    private @Nullable MigrationState seen;
    private long seenSinceMs;

    /** The sessions with both stores for which this broker has shown that it is ready. */
    private List<Long> announced = List.of();

    /** @param isCopier whether this broker runs a {@link Migration} */
    MigrationRecovery(
            WatchedStore store,
            WatchedStore other,
            Loop loop,
            Clock clock,
            int sessionTimeoutMs,
            BooleanSupplier isCopier) {
        this.store = store;
        this.other = other;
        this.loop = loop;
        this.clock = clock;
        this.sessionTimeoutMs = sessionTimeoutMs;
        this.isCopier = isCopier;
    }

    /** Takes steps until none is left; to be called after each change of either store. */
    void advance() {
        if (busy || lifetime.hasEnded() || !store.isReachable()) {
            return;
        }
        timer.cancel();
        MigrationState state = store.state();
        if (!Objects.equals(state, seen)) {
            seen = state;
            seenSinceMs = clock.monotonicMs();
        }
        CompletableFuture<?> step = state == null ? mark() : nextStep(state);
        if (step != null) {
            busy = true;
            CompletableFuture<?> unused = step.whenComplete((done, failure) -> onStep(failure));
        }
    }

    private void onStep(@Nullable Throwable failure) {
        busy = false;
        boolean unchanged = Objects.equals(seen, store.state());
        if (failure != null && unchanged) {
            LOG.info("migration: checks {} again after {}", store.kind(), failure.getMessage());
        }
        timer = loop.schedule(unchanged && (failure != null || seen == null) ? RETRY_MS : POLL_MS, this::advance);
    }

    void close() {
        lifetime.end();
    }

    private @Nullable CompletableFuture<?> nextStep(MigrationState state) {
        MigrationState others = other.state();
        if (state.phase().isAuthoritative()) {
            return switch (state.phase()) {
                case COPYING, FROZEN -> isCopier.getAsBoolean() ? null : maybeUndo(state);
                case STARTING -> maybeAllowElections(state);
                default -> null;
            };
        } else if (others == null || !others.hasClusterOf(state)) {
            return null;
        } else if (state.phase() == Phase.RECEIVING
                && others.phase() == Phase.RETIRED
                && others.epoch() == state.epoch()) {
            return store.change(
                    state,
                    others.node().in(Phase.STARTING),
                    List.of(MigrationOps.setClusterId(state.node().clusterId())));
        }
        return maybeAnnounce();
    }

    /**
     * The store with the cluster becomes ACTIVE; an empty store is reserved, so that no broker founds a cluster in it.
     */
    private CompletableFuture<?> mark() {
        return store.read(StorePaths.CLUSTER_ID).thenCompose(id -> {
            MigrationState others = other.state();
            if (id.isPresent() && others == null) {
                return create(Phase.ACTIVE, ClusterIdNode.decode(id.get().data()), List.of());
            } else if (id.isEmpty() && others != null && others.phase().isAuthoritative()) {
                StoreOp noCluster =
                        StoreOp.create(StorePaths.CLUSTER_ID, ClusterIdNode.encode(MigrationOps.NO_CLUSTER));
                return store.<Boolean>request(done -> StoreLayout.create(store.store(), done))
                        .thenCompose(created -> create(
                                Phase.RECEIVING,
                                others.node().clusterId(),
                                List.of(noCluster, MigrationOps.BLOCK_ELECTIONS)));
            }
            return CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<List<OpResult>> create(Phase phase, String clusterId, List<StoreOp> ops) {
        return store.commit(
                StoreOp.create(StorePaths.MIGRATION, new MigrationNode(phase, 0, clusterId, List.of()).encode()), ops);
    }

    private @Nullable CompletableFuture<?> maybeAnnounce() {
        List<Long> sessions = List.of(store.store().sessionId(), other.store().sessionId());
        if (sessions.equals(announced)) {
            return null;
        }
        String path = MigrationOps.readyPath(other.store().sessionId());
        return store.replace(StoreOp.createEphemeral(path, StoreOp.NO_DATA)).thenRun(() -> announced = sessions);
    }

    private CompletableFuture<?> maybeUndo(MigrationState state) {
        return store.read(MigrationOps.COPIER).thenCompose(copier -> {
            if (copier.isPresent()
                    && copier.get().ephemeralOwner() != store.store().sessionId()) {
                return CompletableFuture.completedFuture(state);
            }
            List<StoreOp> ops = new ArrayList<>();
            copier.ifPresent(own -> ops.add(MigrationOps.delete(MigrationOps.COPIER)));
            if (state.phase() == Phase.FROZEN) {
                ops.add(MigrationOps.DELETE_CONTROLLER);
            }
            return store.change(state, state.node().in(Phase.ACTIVE), ops);
        });
    }

    /** A controller would take the partitions away from a broker that has yet to register. */
    private CompletableFuture<?> maybeAllowElections(MigrationState state) {
        return store.brokers()
                .thenCompose(live -> live.containsAll(state.node().brokers())
                                || clock.monotonicMs() - seenSinceMs > sessionTimeoutMs
                        ? store.change(state, state.node().in(Phase.ACTIVE), List.of(MigrationOps.DELETE_CONTROLLER))
                        : CompletableFuture.completedFuture(state));
    }
}
