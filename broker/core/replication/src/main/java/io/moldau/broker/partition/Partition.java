package io.moldau.broker.partition;

import io.moldau.broker.log.Assert;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Role.Follower;
import io.moldau.broker.partition.Role.Unassigned;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.StateChanges;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica on this broker: its role, its log, its high watermark, and the requests that wait for them. Owned by its
 * {@link PartitionShard}; every method runs on that loop.
 *
 * <p>Invariant: {@code log start <= high watermark <= log end}. While this replica leads, every in-sync replica has the
 * records below the high watermark, and consumers see no others.
 */
public final class Partition {

    private static final Logger LOG = LoggerFactory.getLogger(StateChanges.LOGGER);
    private static final int UNKNOWN_EPOCH = -1;
    private static final int NO_BROKER = -1;
    private static final long HIGH_WATERMARK = -1;

    private final PartitionPorts ports;
    private final Log log;
    private final ParkedRequests parked;
    private final Appends appends;
    private final Reads reads;
    private final FollowerLog followerLog;

    /** The role while this replica does not lead; otherwise {@link #leadership} has it. */
    private Role role = new Unassigned();

    /** Present while this replica leads. */
    private @Nullable LeaderState leadership;

    /** The state that the controller assigned last, while this replica follows. */
    private @Nullable PartitionState followed;

    /** The state in which this replica is to lead, while it waits for the bucket as a follower without a leader. */
    private @Nullable PartitionState awaited;

    private List<Integer> adding = List.of();
    private List<Integer> replicas = List.of();

    /** @param onDiverged receives this replica when it has stopped following, and needs an empty log */
    Partition(Log log, PartitionPorts ports, Consumer<Divergence> onDiverged) {
        this.ports = ports;
        this.log = log;
        this.parked = new ParkedRequests(log, ports.loop());
        this.appends = new Appends(
                log,
                ports,
                parked,
                () -> requireLeader(UNKNOWN_EPOCH),
                () -> ports.onParked().accept(this));
        this.reads = new Reads(log, this::roleForConsumers, this::requireLeader, parked, ports.clock());
        this.followerLog = new FollowerLog(log, ports, parked::wakeConsumers, reason -> diverge(reason, onDiverged));
        log.onFlushed(parked.acknowledgements()::flushed);
        log.onStart(parked::changed);
    }

    public TopicPartition id() {
        return log.partition();
    }

    public Log log() {
        return log;
    }

    public Role role() {
        LeaderState leader = leadership;
        return leader == null ? role : leader.role();
    }

    private Role roleForConsumers() {
        return leadership == null && (awaited != null || continuity().isBlank())
                ? new Unassigned(role.leaderEpoch(), role.partitionEpoch())
                : role();
    }

    public EmptyLogGuard continuity() {
        return followerLog.continuity();
    }

    /** The state in which this replica leads once it has looked into the bucket; null if it waits for nothing. */
    public @Nullable PartitionState awaitedLeadership() {
        return awaited;
    }

    /** Begins the {@link #awaitedLeadership}: the log lacks nothing that the bucket has. */
    public void takeLeadership() {
        becomeLeader(Objects.requireNonNull(awaited));
    }

    /** Fetches of this kind of reader that wait for the partition to change. */
    public FetchWaiters waiters(Reader reader) {
        return parked.of(reader);
    }

    /** The replicas that a reassignment was adding when this one took its last role. */
    List<Integer> adding() {
        return adding;
    }

    ParkedRequests parked() {
        return parked;
    }

    /** A snapshot of this replica. */
    public ReplicaState state() {
        LeaderState leader = leadership;
        return new ReplicaState(
                id(),
                role(),
                leader == null ? List.of() : leader.maximalIsr(),
                leader != null && leader.isSureOfHighWatermark(),
                log.logStartOffset(),
                log.highWatermark(),
                log.endOffset());
    }

    /** Exclusive end of the records that consumers may see. */
    public long highWatermark() {
        return log.highWatermark();
    }

    /** How many records this replica is behind the leader's high watermark; 0 while this replica leads. */
    public long lag() {
        return role() instanceof Follower ? followerLog.lag() : 0;
    }

    /** The progress of the followers; empty unless this replica leads. */
    public List<FollowerStatus> followers() {
        return leadership == null ? List.of() : FollowerStatus.of(leadership, log, ports.nowMs());
    }

    /** Applies a changed topic configuration. */
    void configure(TopicConfig config) {
        log.configure(config);
        appends.configure(config);
        if (leadership != null) {
            // A lower min.insync.replicas may let the high watermark advance.
            leadership.advanceHighWatermark();
        }
        ports.observer().onConfig(this);
        if (awaited != null && log.dir().isOnline() && continuity().isWaived()) {
            takeLeadership();
        }
    }

    /**
     * Applies the state that the controller has assigned, unless it is outdated.
     *
     * @return NONE, or why the state was not applied; the checks are in Kafka's order. FENCED_LEADER_EPOCH asks the
     *     controller for an epoch above those in the log
     */
    ErrorCode apply(PartitionState assigned) {
        if (assigned.leaderEpoch() <= role().leaderEpoch()) {
            return ErrorCode.STALE_CONTROLLER_EPOCH;
        }
        if (!assigned.replicas().contains(ports.brokerId())) {
            return ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        }
        if (assigned.partitionEpoch() < role().partitionEpoch()) {
            return ErrorCode.NONE;
        }
        if (assigned.leader() == ports.brokerId()
                && assigned.leaderEpoch() < log.epochs().latestEpoch()) {
            LOG.warn(
                    "{}: does not lead, because the log has the higher leader epoch {}: the metadata is older than the log",
                    ports.position(log, assigned.leaderEpoch()),
                    log.epochs().latestEpoch());
            becomeUnassigned();
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        try {
            if (assigned.leader() != ports.brokerId()) {
                becomeFollower(assigned);
            } else if (continuity()
                    .needsBucket(assigned, leadership != null, ports.observer().hasBucket())) {
                awaitBucket(assigned);
            } else {
                becomeLeader(assigned);
            }
            adding = assigned.adding();
            if (!assigned.replicas().containsAll(replicas)) {
                log.tier().forgetCached();
            }
            replicas = assigned.replicas();
            log.hold(false);
            return ErrorCode.NONE;
        } catch (ApiException e) {
            return e.error();
        }
    }

    private void awaitBucket(PartitionState assigned) {
        leaveRoleFor(assigned);
        role = new Follower(assigned.leaderEpoch(), assigned.partitionEpoch(), NO_BROKER);
        awaited = assigned;
        parked.refuseAll();
        ports.observer().onRole(this);
        if (continuity().isWaived()) {
            takeLeadership();
        } else if (log.tier().remote() == null) {
            LOG.warn(
                    "{}: does not lead, because its records may be in a bucket, and this broker has none",
                    ports.position(log, assigned.leaderEpoch()));
        }
    }

    /** Waiting producers keep waiting if this replica led before: its log still has their records. */
    private void becomeLeader(PartitionState assigned) {
        Assert.that(assigned.leader() == ports.brokerId(), this, "only the assigned leader leads");
        leaveRoleFor(assigned);
        log.startEpoch(assigned.leaderEpoch());
        continuity().onLeaderAt(log.endOffset());
        followerLog.leaderStart().onLeading();
        LeaderState leader = new LeaderState(
                assigned.asLeader(),
                log,
                ports,
                parked,
                () -> ports.onLagPossible().accept(this));
        leadership = leader;
        long highWatermark = log.highWatermark();
        ports.info(
                LOG,
                log,
                assigned.leaderEpoch(),
                () -> "becomes leader, high watermark " + highWatermark + ", ISR " + StateChanges.ids(assigned.isr())
                        + ", replicas " + StateChanges.ids(assigned.replicas()) + ", partition epoch "
                        + assigned.partitionEpoch());
        if (leader.hasFollowers()) {
            ports.onLagPossible().accept(this);
        }
        leader.onIsrSettled();
        parked.wakeFetches();
        ports.observer().onRole(this);
    }

    private void becomeFollower(PartitionState assigned) {
        leaveRoleFor(assigned);
        role = assigned.asFollower();
        followed = assigned;
        long highWatermark = log.highWatermark();
        ports.info(
                LOG,
                log,
                assigned.leaderEpoch(),
                () -> "becomes follower of leader " + (assigned.leader() == NO_BROKER ? "none" : assigned.leader())
                        + ", high watermark " + highWatermark);
        parked.refuseAll();
        if (assigned.leader() != NO_BROKER) {
            followerLog.prepare(assigned);
            ports.fetchers().follow(followerLog, assigned.leader(), assigned.leaderEpoch());
        }
        ports.observer().onRole(this);
    }

    /** In a task of its own: the fetcher is in the middle of a response. */
    @SuppressWarnings("ReferenceEquality") // the same assignment, not an equal one
    private void diverge(String reason, Consumer<Divergence> onDiverged) {
        PartitionState state = followed != null ? followed : awaited;
        ports.loop().execute(() -> {
            if (state != null && (state == followed || state == awaited)) {
                PartitionState next = state == awaited ? state.asUnclean() : state;
                becomeUnassigned();
                onDiverged.accept(new Divergence(this, next, reason));
            }
        });
    }

    /**
     * Makes a follower set its log aside and copy the leader's; one that {@link #awaitedLeadership awaits its leadership}
     * then continues at the bucket's end. Does nothing in another role.
     *
     * @param reason a phrase for the operator
     */
    public void copyAgain(String reason) {
        followerLog.setAside(reason);
    }

    /** Stops being a replica. Waiting requests fail, and their clients look for another broker. */
    void becomeUnassigned() {
        leaveRole();
        role = new Unassigned(role.leaderEpoch(), role.partitionEpoch());
        parked.refuseAll();
        ports.observer().onRole(this);
    }

    private void leaveRoleFor(PartitionState next) {
        Assert.atMost(role().leaderEpoch(), next.leaderEpoch(), this, "the leader epoch never falls");
        Assert.atMost(role().partitionEpoch(), next.partitionEpoch(), this, "the partition epoch never falls");
        leaveRole();
    }

    private void leaveRole() {
        role = role();
        followed = null;
        awaited = null;
        if (leadership != null) {
            leadership.end();
            leadership = null;
        }
        ports.fetchers().stop(followerLog);
    }

    /**
     * Proposes an ISR without the followers that lag.
     *
     * @return whether this must be repeated
     */
    boolean checkFollowerLag() {
        return leadership != null && leadership.checkLag();
    }

    /** The write path of this partition; appends fail unless this replica leads. */
    public Appends appends() {
        return appends;
    }

    /**
     * Prepares for another leader, so that a controlled shutdown loses no record: refuses records with acks=1 from now
     * on, and replies when the in-sync replicas have all earlier ones. Producers with acks=all are not affected.
     *
     * @param replicated runs on this loop, once, now or later
     */
    void handOver(int timeoutMs, Runnable replicated) {
        if (leadership != null && leadership.beginHandOver()) {
            appends.awaitReplicated(timeoutMs, error -> replicated.run());
        } else {
            replicated.run();
        }
    }

    /** Accepts all records again: no other replica could take over. */
    void keepLeading() {
        if (leadership != null) {
            leadership.endHandOver();
        }
    }

    /** The read path of this partition. */
    public Reads reads() {
        return reads;
    }

    /**
     * Deletes every record before {@code offset}, and replies when every live replica has done so (KIP-107).
     *
     * @param offset −1 for the high watermark
     * @param reply runs on this loop, once, now or later
     * @throws ApiException with the error for the response
     */
    public void deleteRecordsBefore(long offset, int timeoutMs, DeletionReply reply) {
        LeaderState leader = requireLeader(UNKNOWN_EPOCH);
        OffsetWaiters deletions = parked.deletions();
        long target = deleteBefore(offset);
        parked.wakeFetches();
        deletions.await(
                leader.lowWatermark(),
                target,
                ports.deadlineMs(timeoutMs),
                error -> reply.accept(error, error == ErrorCode.NONE ? log.logStartOffset() : DeletionReply.NONE));
        if (!deletions.isEmpty()) {
            ports.onParked().accept(this);
        }
    }

    /** Whether an order explains the start of this leader's log, or every follower has reported no older records. */
    public boolean isStartUndisputed() {
        LeaderState leader = leadership;
        return log.orderedStartOffset() == log.logStartOffset()
                || (leader != null && leader.followersStartAt(log.logStartOffset()));
    }

    /** Advances the leader's log start offset; returns the offset that the followers have to reach. */
    private long deleteBefore(long offset) {
        if (log.config().compaction().enabled() && !log.config().retention().enabled()) {
            throw new ApiException(
                    ErrorCode.POLICY_VIOLATION,
                    log.partition() + " is compacted only: cleanup.policy has to include delete");
        }
        long target = offset == HIGH_WATERMARK ? log.highWatermark() : offset;
        if (target < 0 || target > log.highWatermark()) {
            throw new ApiException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "%s: offset %d is not between 0 and the high watermark %d"
                            .formatted(log.partition(), offset, log.highWatermark()));
        }
        log.advanceLogStartOffset(target);
        return target;
    }

    /**
     * The leadership.
     *
     * @param requestEpoch the leader epoch that the client knows, or −1
     * @throws ApiException NOT_LEADER_OR_FOLLOWER, or an error about the epoch (KIP-320)
     */
    private LeaderState requireLeader(int requestEpoch) {
        role().requireEpoch(requestEpoch);
        LeaderState leader = leadership;
        if (leader == null) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
        return leader;
    }

    @Override
    public String toString() {
        return id() + " " + role();
    }
}
