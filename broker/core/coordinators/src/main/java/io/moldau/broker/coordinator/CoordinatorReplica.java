package io.moldau.broker.coordinator;

import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Role;
import io.moldau.broker.partition.TransactionMarker;
import io.moldau.config.CoordinatorConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.runtime.BrokenStateException;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.ContainedLoop;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a coordinator's log: writes checkpoints whether it leads or follows, and runs the coordinator while it
 * leads. Owned by the partition's loop.
 */
final class CoordinatorReplica<R, S extends CoordinatorState<R>, C extends ActiveCoordinator> {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorReplica.class);
    private static final int RETRY_MS = 1_000;

    /** The state of this replica's coordinator. */
    private sealed interface Phase<C> {

        /** Another broker leads the partition. */
        record Inactive<C>() implements Phase<C> {}

        /**
         * This broker leads the partition and loads the state. Compared by identity, so that an outdated load has no
         * effect.
         */
        final class Loading<C> implements Phase<C> {}

        /** The coordinator serves requests. */
        record Active<C>(Loading<C> load, C coordinator, PartitionJournal<?> journal) implements Phase<C> {}
    }

    private final CoordinatorKind<R, S, C> kind;
    private final Partition partition;
    private final CoordinatorConfig config;
    private final Clock clock;
    private final Loop loop;
    private final Checkpoints checkpoints;
    private final Checkpointer checkpointer;
    private final WarmUps warmUps;
    private Phase<C> phase = new Phase.Inactive<>();
    private boolean isOpen;
    private boolean isRemoved;
    private @Nullable Recovery lastRecovery;

    CoordinatorReplica(
            CoordinatorKind<R, S, C> kind,
            Partition partition,
            CoordinatorConfig config,
            Clock clock,
            Loop loop,
            CheckpointQueue queue,
            WarmUps warmUps) {
        this.kind = kind;
        this.partition = partition;
        this.config = config;
        this.clock = clock;
        this.loop = loop;
        this.checkpoints = new Checkpoints(partition.log());
        this.checkpointer = new Checkpointer(partition, checkpoints, config, clock, loop, queue, this::warmUp);
        this.warmUps = warmUps;
    }

    /** Lists the checkpoints on disk; the coordinator starts after that. */
    void open() {
        checkpoints.open(() -> {
            // The partition may have a new replica of its coordinator by now.
            if (!isRemoved) {
                isOpen = true;
                checkpointer.begin();
                onRole();
            }
        });
    }

    /** Ends permanently: this broker no longer has the replica. */
    void remove() {
        isRemoved = true;
        isOpen = false;
        deactivate();
        checkpointer.end();
    }

    /**
     * Starts or stops the coordinator with the partition's role. A leader that stays leader in a new epoch keeps its
     * state.
     */
    void onRole() {
        if (!isOpen) {
            return;
        }
        if (!(partition.role() instanceof Role.Leader)) {
            deactivate();
        } else if (phase instanceof Phase.Inactive) {
            load();
        }
    }

    private void load() {
        Phase.Loading<C> load = new Phase.Loading<>();
        phase = load;
        newLoader()
                .load(
                        (state, recovery) -> {
                            if (phase == load) {
                                activate(load, state, recovery);
                            }
                        },
                        reason -> {
                            if (phase == load) {
                                retry(reason);
                            }
                        });
    }

    private CoordinatorLoader<R, S> newLoader() {
        return new CoordinatorLoader<>(kind, partition.log(), checkpoints, config, clock);
    }

    /** Loads the state as a new leader does, and drops it. */
    private void warmUp(Runnable done) {
        if (warmUps.isDue()) {
            newLoader().load((state, recovery) -> done.run(), reason -> done.run());
        } else {
            done.run();
        }
    }

    private void retry(String reason) {
        LOG.error("{}: failed to load the coordinator, retries in {} ms: {}", partition.id(), RETRY_MS, reason);
        Phase.Loading<C> waiting = new Phase.Loading<>();
        phase = waiting;
        loop.schedule(RETRY_MS, () -> {
            if (phase == waiting) {
                load();
            }
        });
    }

    private void activate(Phase.Loading<C> load, S state, Recovery recovery) {
        Loop containedLoop = new ContainedLoop(loop, e -> restart(load, e));
        PartitionJournal<R> journal =
                new PartitionJournal<>(partition, kind.format(), state, config.appendTimeoutMs(), clock, containedLoop);
        try {
            phase = new Phase.Active<>(load, kind.begin(partition.id(), state, journal, containedLoop), journal);
        } catch (RuntimeException e) {
            loop.onContained("starting the coordinator of " + partition.id(), e);
            journal.end();
            retry(e.toString());
            return;
        }
        lastRecovery = recovery;
        LOG.info(
                "{} epoch {} offset {}: coordinator loaded in {} ms from {} checkpoint records and {} log records",
                partition.id(),
                partition.role().leaderEpoch(),
                partition.log().endOffset(),
                recovery.durationMs(),
                recovery.checkpointRecords(),
                recovery.replayedRecords());
    }

    private void deactivate() {
        if (phase instanceof Phase.Active<C> active) {
            active.journal().end();
            try {
                active.coordinator().end();
            } catch (RuntimeException e) {
                loop.onContained("stopping the coordinator of " + partition.id(), e);
            }
            LOG.info(
                    "{} epoch {}: coordinator stopped",
                    partition.id(),
                    partition.role().leaderEpoch());
        }
        phase = new Phase.Inactive<>();
    }

    /** After a failure the coordinator's memory may be wrong, but its log is not: the coordinator is loaded again. */
    private void restart(Phase.Loading<C> load, RuntimeException failure) {
        if (phase == load) {
            // The coordinator is still starting.
            loop.execute(() -> restart(load, failure));
        } else if (phase instanceof Phase.Active<C> active && active.load() == load) {
            loop.onContained("the coordinator of " + partition.id(), failure);
            deactivate();
            loop.execute(this::onRole);
        }
    }

    /**
     * Runs a client's request.
     *
     * @throws ApiException as for {@link #require}; UNKNOWN_SERVER_ERROR if the coordinator throws
     */
    void run(Consumer<C> request) {
        Phase.Active<C> active = active();
        try {
            request.accept(active.coordinator());
        } catch (BrokenStateException e) {
            throw e;
        } catch (RuntimeException e) {
            restart(active.load(), e);
            throw new ApiException(ErrorCode.UNKNOWN_SERVER_ERROR);
        }
    }

    /**
     * The active coordinator.
     *
     * @throws ApiException NOT_COORDINATOR, or COORDINATOR_LOAD_IN_PROGRESS while this broker leads and loads the state
     */
    C require() {
        return active().coordinator();
    }

    private Phase.Active<C> active() {
        if (phase instanceof Phase.Active<C> active) {
            return active;
        }
        boolean leads = partition.role() instanceof Role.Leader;
        throw new ApiException(leads ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : ErrorCode.NOT_COORDINATOR);
    }

    /**
     * Appends the end of a producer's transaction to this log.
     *
     * @param onReplicated runs on the loop, once, now or later: NONE, or the error of a partition;
     *     NOT_LEADER_OR_FOLLOWER also while the coordinator is loading
     */
    void endTransaction(TransactionMarker end, Consumer<ErrorCode> onReplicated) {
        if (phase instanceof Phase.Active<C> active) {
            active.journal().endTransaction(end, onReplicated);
        } else {
            onReplicated.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
    }

    /** Runs an action if the coordinator is active. */
    void runIfActive(Consumer<C> action) {
        if (phase instanceof Phase.Active<C> active) {
            new ContainedLoop(loop, e -> restart(active.load(), e)).run(() -> action.accept(active.coordinator()));
        }
    }

    CoordinatorStatus status() {
        CheckpointHeader checkpoint = checkpoints.newest(clock.wallMs());
        return new CoordinatorStatus(
                partition.id(),
                phase instanceof Phase.Active,
                partition.role().leaderEpoch(),
                partition.log().endOffset(),
                checkpoint == null ? -1 : checkpoint.endOffset(),
                checkpoint == null ? -1 : checkpoint.takenAtMs(),
                checkpoint == null ? 0 : checkpoint.records(),
                lastRecovery);
    }
}
