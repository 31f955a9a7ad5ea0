package io.moldau.controller.migration;

import io.moldau.controller.store.MigrationNode.Phase;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreException;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts migrations on behalf of operators, one at a time, and reports their progress. Lives on the stores' loop. */
public final class Migrator {
    private static final Logger LOG = LoggerFactory.getLogger(Migrator.class);

    /** A later call is that of another command, which the failure does not concern. */
    private static final long FAILURE_KEPT_MS = 10_000;

    /** The store that has, or last had, the state of the cluster, and its phase. */
    public record Status(StoreKind store, Phase phase) {}

    private final WatchedStore zooKeeper;
    private final WatchedStore quorum;
    private final Loop loop;
    private final List<MigrationRecovery> recoveries;
    private @Nullable WatchedStore current;
    private boolean running;

    /** Why this broker's last attempt failed, until {@link #advance} has reported it. */
    private @Nullable Throwable failure;

    private Loop.Timer forgetFailure = () -> {};

    Migrator(WatchedStore zooKeeper, WatchedStore quorum, Loop loop, Clock clock, int sessionTimeoutMs) {
        this.zooKeeper = zooKeeper;
        this.quorum = quorum;
        this.loop = loop;
        this.recoveries = List.of(
                new MigrationRecovery(zooKeeper, quorum, loop, clock, sessionTimeoutMs, () -> running),
                new MigrationRecovery(quorum, zooKeeper, loop, clock, sessionTimeoutMs, () -> running));
    }

    /**
     * What this broker has last read.
     *
     * @throws ApiException with a retriable error while it does not reach the store
     */
    public Status status() {
        MigrationState state = state();
        return new Status(Objects.requireNonNull(current).kind(), state.phase());
    }

    /** Whether the quorum had the state of the cluster when this broker last reached it. */
    public boolean usesQuorum() {
        return current == quorum;
    }

    private MigrationState state() {
        loop.assertOnLoop();
        MigrationState state = current != null && current.isReachable() ? current.state() : null;
        if (state == null) {
            throw new ApiException(ErrorCode.REQUEST_TIMED_OUT, "the broker does not reach the metadata store");
        }
        return state;
    }

    /**
     * Starts a migration unless one runs or the cluster uses {@code target} already. The caller repeats the call until
     * {@link #status} shows the target as ACTIVE.
     *
     * @throws ApiException if this attempt or the last one has failed; with a retriable error if another may succeed
     */
    public void advance(StoreKind target) {
        if (failure != null) {
            Throwable last = failure;
            failure = null;
            throw explain(last);
        }
        MigrationState state = state();
        WatchedStore source = target == StoreKind.QUORUM ? zooKeeper : quorum;
        if (!running && source == current && state.phase() == Phase.ACTIVE) {
            Migration migration = new Migration(source, state, source == quorum ? zooKeeper : quorum, loop);
            running = true;
            CompletableFuture<?> unused = migration.run().whenComplete((retired, error) -> onEnd(error));
        }
    }

    private void onEnd(@Nullable Throwable error) {
        running = false;
        failure = error instanceof CompletionException ? error.getCause() : error;
        if (failure != null) {
            LOG.warn("migration: the attempt has failed: {}", failure.toString());
            forgetFailure.cancel();
            forgetFailure = loop.schedule(FAILURE_KEPT_MS, () -> failure = null);
        }
        recoveries.forEach(MigrationRecovery::advance);
    }

    private static ApiException explain(Throwable failure) {
        if (failure instanceof ApiException refusal) {
            return refusal;
        }
        boolean mayPass =
                failure instanceof StoreException e && e.error() != StoreError.DENIED && e.error() != StoreError.FAILED;
        return new ApiException(
                mayPass ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.UNKNOWN_SERVER_ERROR,
                String.valueOf(failure.getMessage()));
    }

    void onChange(@Nullable WatchedStore authoritative) {
        current = authoritative;
        recoveries.forEach(MigrationRecovery::advance);
    }

    void close() {
        recoveries.forEach(MigrationRecovery::close);
    }
}
