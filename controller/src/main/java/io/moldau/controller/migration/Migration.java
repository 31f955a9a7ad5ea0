package io.moldau.controller.migration;

import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.MigrationNode;
import io.moldau.controller.store.MigrationNode.Phase;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * One attempt to move the state of the cluster, up to the transaction that retires the source. That transaction
 * decides: {@link MigrationRecovery}, on any broker, undoes an attempt that ends before it and completes one that has
 * reached it. Lives on the stores' loop.
 *
 * <p>Each write checks the state that this attempt gave the store, so an attempt that was undone changes nothing that a
 * later one depends on.
 */
final class Migration {
    /** The cluster has no controller while the source is frozen. */
    private static final long MAX_FROZEN_MS = 60_000;

    /** The limit grows with the cluster, because the last pass reads every node. */
    private static final long MAX_FROZEN_MS_PER_NODE = 2;

    private final WatchedStore source;
    private final WatchedStore target;
    private final Loop loop;
    private final CompletableFuture<Void> retired = new CompletableFuture<>();
    private final MigrationState targetState;
    private MigrationState sourceState;

    /** @throws ApiException if the target cannot take this cluster */
    Migration(WatchedStore source, MigrationState sourceState, WatchedStore target, Loop loop) {
        MigrationState state = target.state();
        if (!target.isReachable()) {
            throw refusal(
                    target.kind()
                            + " does not answer: most of its members must run, and every broker needs both zookeeper.connect and quorum.voters");
        } else if (state == null || !state.hasClusterOf(sourceState)) {
            throw refusal(target.kind()
                    + " is not reserved for this cluster: it holds another one, or the brokers may not write to it");
        } else if (state.phase().isAuthoritative()) {
            throw refusal(target.kind()
                    + " claims the state of this cluster, too: if it was restored from a backup, empty it");
        }
        this.source = source;
        this.sourceState = sourceState;
        this.target = target;
        this.targetState = state;
        this.loop = loop;
    }

    /** An obstacle that the operator has to remove. */
    static ApiException refusal(String reason) {
        return new ApiException(ErrorCode.INVALID_REQUEST, reason);
    }

    /** Completes when the source is retired; after a failure it may be retired or not. */
    CompletableFuture<Void> run() {
        CompletableFuture<?> unused = readyBrokers()
                .thenCompose(ready ->
                        enter(Phase.COPYING, List.of(StoreOp.createEphemeral(MigrationOps.COPIER, StoreOp.NO_DATA))))
                .thenCompose(entered -> target.change(targetState, nextEpoch(Phase.RECEIVING, List.of()), List.of()))
                .thenCompose(receiving -> copyAndRetire(new TreeCopy(source, target, receiving.fence())))
                .handle((done, failure) ->
                        failure == null ? retired.complete(null) : retired.completeExceptionally(failure));
        return retired;
    }

    /** The first pass does nearly all writes while the cluster still has its controller. */
    private CompletableFuture<MigrationState> copyAndRetire(TreeCopy copy) {
        return raiseEpochsAbove(MigrationOps.COPIER)
                .thenCompose(raised -> copy.pass())
                .thenCompose(copied -> readyBrokers())
                .thenCompose(ready -> freeze(MAX_FROZEN_MS + MAX_FROZEN_MS_PER_NODE * copy.size()))
                .thenCompose(frozen -> raiseEpochsAbove(StorePaths.CONTROLLER))
                .thenCompose(raised -> copy.pass())
                .thenCompose(copied -> readyBrokers())
                .thenCompose(live -> source.change(
                        sourceState,
                        nextEpoch(Phase.RETIRED, live),
                        List.of(
                                MigrationOps.delete(MigrationOps.COPIER),
                                MigrationOps.setClusterId(MigrationOps.NO_CLUSTER))));
    }

    private CompletableFuture<Void> raiseEpochsAbove(String newNode) {
        return source.czxid(newNode).thenCompose(floor -> BrokerEpochs.raise(target, floor));
    }

    /** Writing the controller epoch also fences a controller that has just joined and knows no migrations. */
    private CompletableFuture<Void> freeze(long limitMs) {
        loop.schedule(
                limitMs,
                () -> retired.completeExceptionally(
                        refusal("the last changes were not copied within " + limitMs + " ms")));
        return source.read(StorePaths.CONTROLLER_EPOCH).thenCompose(read -> {
            StoredNode epoch = read.orElseThrow(() -> refusal("the cluster has not elected a controller yet"));
            return enter(
                    Phase.FROZEN,
                    List.of(
                            MigrationOps.DELETE_CONTROLLER,
                            MigrationOps.BLOCK_ELECTIONS,
                            StoreOp.set(StorePaths.CONTROLLER_EPOCH, epoch.data(), epoch.version())));
        });
    }

    private CompletableFuture<Void> enter(Phase phase, List<StoreOp> ops) {
        return source.change(sourceState, sourceState.node().in(phase), ops).thenAccept(next -> sourceState = next);
    }

    private MigrationNode nextEpoch(Phase phase, List<Integer> brokers) {
        return new MigrationNode(
                phase, sourceState.epoch() + 1, sourceState.node().clusterId(), brokers);
    }

    /** The live brokers; fails unless each has a session with the target. */
    private CompletableFuture<List<Integer>> readyBrokers() {
        return source.brokers()
                .thenCompose(ids -> source.read(
                                ids.stream().map(StorePaths::broker).toList())
                        .thenCompose(registrations -> target.read(registrations.values().stream()
                                        .map(Migration::readyPath)
                                        .toList())
                                .thenApply(ready -> {
                                    refuseAny(
                                            ids,
                                            registrations,
                                            node -> BrokerNode.transactionVersion(node) == 0,
                                            "run Apache Kafka, which needs ZooKeeper: replace them with Moldau first");
                                    refuseAny(
                                            ids,
                                            registrations,
                                            node -> !ready.containsKey(readyPath(node)),
                                            "have no session with " + target.kind()
                                                    + ": restart them with both zookeeper.connect and quorum.voters");
                                    return ids;
                                })));
    }

    private static String readyPath(StoredNode registration) {
        return MigrationOps.readyPath(registration.ephemeralOwner());
    }

    private static void refuseAny(
            List<Integer> ids, Map<String, StoredNode> registrations, Predicate<StoredNode> isUnfit, String reason) {
        List<Integer> unfit = ids.stream()
                .filter(id -> Optional.ofNullable(registrations.get(StorePaths.broker(id)))
                        .filter(isUnfit)
                        .isPresent())
                .toList();
        if (!unfit.isEmpty()) {
            throw refusal("brokers " + unfit + " " + reason);
        }
    }
}
