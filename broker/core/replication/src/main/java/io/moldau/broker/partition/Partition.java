package io.moldau.broker.partition;

import io.moldau.broker.log.Assert;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.RestingLog;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica on this broker: its role, its log, its high watermark, and the requests that wait for them. Owned by its
 * {@link PartitionShard}; every method runs on that loop.
 *
 * <p>Invariant: {@code log start <= high watermark <= log end}. While this replica leads, every in-sync replica has the
 * records below the high watermark, and consumers see no others.
 *
 * <p>An idle replica rests with its log, and wakes with it. It rests only with a log that is committed to its end, so
 * it can change roles within the ISR without waking. A follower at rest does not fetch: its leader {@link FollowerCalls
 * calls} it.
 */
public final class Partition {

    private static final Logger LOG = LoggerFactory.getLogger(StateChanges.LOGGER);
    private static final int UNKNOWN_EPOCH = -1;
    private static final int NO_BROKER = -1;
    private static final long HIGH_WATERMARK = -1;

    private final PartitionPorts ports;
    private final Log log;
    private final Consumer<Divergence> onDiverged;
    private final boolean lostWrites;

    /** Null while the log rests. */
    private @Nullable AwakeReplica awake;

    /** Whether the replica has led, or agreed with a leader, before one of its rests. */
    private boolean hasServed;

    /** During a rest, whether the log may differ from that of the partition's leader, or lack committed records. */
    private boolean mustCompare = true;

    private boolean isHandingOver;
    private boolean isDetached;
    private long roleSinceMs;

    /** The role while this replica rests or does not lead; otherwise {@link #leadership} has it. */
    private Role role = new Unassigned();

    /** Present while this replica leads and is awake. */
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
        this.onDiverged = onDiverged;
        this.lostWrites = log.dir().hasLostWrites();
        log.onWake(this::onWake);
        if (log.resting() == null) {
            assemble();
        } else if (!ports.rest().isAllowed()) {
            log.wake();
        }
    }

    private AwakeReplica assemble() {
        var parked = new ParkedRequests(log, ports.loop());
        var parts = new AwakeReplica(
                parked,
                new Appends(
                        log,
                        ports,
                        parked,
                        () -> requireLeader(UNKNOWN_EPOCH),
                        () -> ports.onParked().accept(this)),
                new Reads(log, this::roleForConsumers, this::requireLeader, parked, ports.clock()),
                new FollowerLog(log, lostWrites, ports, parked::wakeConsumers, this::diverge),
                log.endOffset());
        log.onFlushed(parked.acknowledgements()::flushed);
        log.onStart(() -> {
            parked.changed();
            callFollowers();
        });
        awake = parts;
        if (!isDetached) {
            ports.rest().watch(this);
        }
        return parts;
    }

    private AwakeReplica awake() {
        if (awake == null) {
            log.wake();
        }
        return awake != null ? awake : assemble();
    }

    /** Continues in the role that the replica has taken before or during its rest. */
    private void onWake() {
        if (isDetached) {
            return;
        }

        stopListening();
        FollowerLog followerLog = assemble().followerLog;
        if (hasServed) {
            followerLog.onServedBefore();
        }
        if (role instanceof Role.Leader leader) {
            LeaderState state = lead(leader);
            state.presumeInSync();
            if (isHandingOver) {
                state.beginHandOver();
            }
        } else if (followed != null) {
            follow(followed);
            if (!mustCompare) {
                followerLog.presumeAgreed();
            }
        }
        if (!(role instanceof Unassigned)) {
            ports.observer().onRole(this);
        }
    }

    private void listen() {
        if (followed != null && followed.leader() != NO_BROKER) {
            ports.fetchers().beginRest(id(), followed.leader());
            if (mustCompare) {
                ports.rest().compare(this);
            }
        }
    }

    private void stopListening() {
        if (followed != null && followed.leader() != NO_BROKER) {
            ports.fetchers().endRest(id(), followed.leader());
        }
    }

    public boolean isResting() {
        return awake == null;
    }

    /** Repeats a leader's calls, and rests if the replica is idle. Returns whether this must be repeated. */
    boolean review(long nowMs) {
        RestRules rules = ports.rest().rules();
        AwakeReplica parts = awake;
        if (parts == null) {
            return false;
        }
        boolean hasGrown = parts.noteUse(log.endOffset(), rules == null ? nowMs : nowMs + rules.idleMs());
        if (leadership != null) {
            if (leadership.repeatCalls(nowMs) || hasGrown) {
                return true;
            }
            leadership.onQuiet();
        }
        if (rules == null || !RestingLog.suits(id().topic(), log.config())) {
            return false;
        }
        if (parts.isIdle(nowMs) && roleMayRest(rules) && !ports.observer().needs(this) && log.rest()) {
            PartitionState state = followed;
            mustCompare = leadership == null && (state == null || state.leader() == NO_BROKER);
            hasServed |= !mustCompare;
            leaveRole();
            followed = state;
            awake = null;
            ports.rest().forget(this);
            listen();
        }
        return awake != null && log.dir().isOnline();
    }

    private boolean roleMayRest(RestRules rules) {
        if (leadership != null) {
            return leadership.mayRest();
        } else if (followed == null || followed.leader() == NO_BROKER) {
            return awaited == null;
        }
        return awake().followerLog.isCaughtUp() && rules.isInSync().test(id(), followed.leaderEpoch());
    }

    /** Runs work that may wake the replica, and lets it rest again at once: one request may visit all partitions. */
    public <T> T visit(Supplier<T> work) {
        boolean wasResting = isResting();
        try {
            return work.get();
        } finally {
            if (wasResting) {
                review(ports.nowMs());
            }
        }
    }

    void callFollowers() {
        if (leadership != null) {
            leadership.callFollowers();
        }
    }

    /** The leader has something for this follower. */
    void onCall() {
        awake().keepUntil(ports.nowMs() + 2 * ports.rest().tickMs());
    }

    void onOutOfSync() {
        if (isResting() && followed != null && followed.leader() != NO_BROKER) {
            mustCompare = true;
            ports.rest().compare(this);
        }
    }

    /** Notes that the partition has only just been created. */
    void presumeUnwritten() {
        if (isResting() && log.endOffset() == 0 && role.leaderEpoch() < 0) {
            hasServed = true;
            mustCompare = false;
        } else {
            continuity().presumeUnwritten();
        }
    }

    /** Notes that the shard has removed this replica, whose log may go to another. */
    void detach() {
        isDetached = true;
        ports.rest().forget(this);
        ports.rest().calls().forget(id());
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
        return awake().followerLog.continuity();
    }

    /** The state in which this replica leads once it has looked into the bucket; null if it waits for nothing. */
    public @Nullable PartitionState awaitedLeadership() {
        return awaited;
    }

    /** Begins the {@link #awaitedLeadership}: the log lacks nothing that the bucket has. */
    public void takeLeadership() {
        becomeLeader(Objects.requireNonNull(awaited), false);
    }

    /** Fetches of this kind of reader that wait for the partition to change. */
    public FetchWaiters waiters(Reader reader) {
        return awake().parked.of(reader);
    }

    /** The replicas that a reassignment was adding when this one took its last role. */
    List<Integer> adding() {
        return adding;
    }

    ParkedRequests parked() {
        return awake().parked;
    }

    /** A snapshot of this replica. */
    public ReplicaState state() {
        LeaderState leader = leadership;
        return new ReplicaState(
                id(),
                role(),
                leader != null ? leader.maximalIsr() : role instanceof Role.Leader resting ? resting.isr() : List.of(),
                leader != null ? leader.isSureOfHighWatermark() : role instanceof Role.Leader,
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
        return role() instanceof Follower && !isResting() ? awake().followerLog.lag() : 0;
    }

    /** The progress of the followers; empty unless this replica leads. */
    public List<FollowerStatus> followers() {
        if (isResting() && role instanceof Role.Leader leader) {
            return FollowerStatus.atRest(leader, log, ports.brokerId(), ports.nowMs() - roleSinceMs);
        }
        return leadership == null ? List.of() : FollowerStatus.of(leadership, log, ports.nowMs());
    }

    /** Applies a changed topic configuration. */
    void configure(TopicConfig config) {
        if (!isResting() || !config.equals(log.config())) {
            visit(() -> {
                configureAwake(config);
                return this;
            });
        }
    }

    private void configureAwake(TopicConfig config) {
        log.configure(config);
        awake().appends.configure(config);
        if (leadership != null) {
            // A lower min.insync.replicas may let the high watermark advance.
            leadership.advanceHighWatermark();
        }
        ports.rest().watch(this);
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
        if (assigned.leader() == ports.brokerId() && assigned.leaderEpoch() < log.latestEpoch()) {
            LOG.warn(
                    "{}: does not lead, because the log has the higher leader epoch {}: the metadata is older than the log",
                    ports.position(log, assigned.leaderEpoch()),
                    log.epochs().latestEpoch());
            becomeUnassigned();
            return ErrorCode.FENCED_LEADER_EPOCH;
        }
        isHandingOver = false;
        roleSinceMs = ports.nowMs();
        return visit(() -> take(assigned.sharing(ports.rest()::shared)));
    }

    private ErrorCode take(PartitionState assigned) {
        boolean wasResting = isResting();
        try {
            if (wasResting
                    && (assigned.leader() != ports.brokerId()
                            || (continuesIn(assigned) && assigned.adding().isEmpty()))) {
                restIn(assigned);
            } else if (assigned.leader() != ports.brokerId()) {
                becomeFollower(assigned);
            } else if (continuity()
                    .needsBucket(assigned, leadership != null, ports.observer().hasBucket())) {
                awaitBucket(assigned);
            } else {
                becomeLeader(assigned, wasResting);
            }
            adding = assigned.adding();
            if (!isResting() && !assigned.replicas().containsAll(replicas)) {
                log.tier().forgetCached();
            }
            replicas = assigned.replicas();
            log.hold(false);
            return ErrorCode.NONE;
        } catch (ApiException e) {
            return e.error();
        }
    }

    /** Whether a resting log needs no comparison in this state: all leaders since its last role had every committed record. */
    private boolean continuesIn(PartitionState next) {
        return !mustCompare
                && next.leader() != NO_BROKER
                && next.isr().contains(ports.brokerId())
                && Math.max(next.uncleanEpoch(), next.restartEpoch()) <= role.leaderEpoch()
                && !log.config().isUnconfirmed();
    }

    /** The controller logs the change; a line for each replica at rest would cost more than its role. */
    private void restIn(PartitionState assigned) {
        mustCompare = !continuesIn(assigned);
        leaveRoleFor(assigned);
        boolean leads = assigned.leader() == ports.brokerId();
        role = leads ? assigned.asLeader() : assigned.asFollower();
        followed = leads ? null : assigned;
        listen();
    }

    private LeaderState lead(Role.Leader assigned) {
        log.startEpoch(assigned.leaderEpoch());
        continuity().onLeaderAt(log.endOffset());
        awake().followerLog.leaderStart().onLeading();
        leadership = new LeaderState(
                assigned,
                log,
                ports,
                awake().parked,
                () -> ports.onLagPossible().accept(this),
                () -> ports.rest().watch(this));
        return leadership;
    }

    private void awaitBucket(PartitionState assigned) {
        leaveRoleFor(assigned);
        role = new Follower(assigned.leaderEpoch(), assigned.partitionEpoch(), NO_BROKER);
        awaited = assigned;
        awake().parked.refuseAll();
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
    private void becomeLeader(PartitionState assigned, boolean wasResting) {
        Assert.that(assigned.leader() == ports.brokerId(), this, "only the assigned leader leads");
        leaveRoleFor(assigned);
        LeaderState leader = lead(assigned.asLeader());
        long highWatermark = log.highWatermark();
        ports.info(
                LOG,
                log,
                assigned.leaderEpoch(),
                () -> "becomes leader, high watermark " + highWatermark + ", ISR " + StateChanges.ids(assigned.isr())
                        + ", replicas " + StateChanges.ids(assigned.replicas()) + ", partition epoch "
                        + assigned.partitionEpoch());
        if (wasResting) {
            leader.presumeInSync();
        } else if (leader.hasFollowers()) {
            leader.callFollowers();
            ports.onLagPossible().accept(this);
        }
        leader.onIsrSettled();
        awake().parked.wakeFetches();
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
        awake().parked.refuseAll();
        follow(assigned);
        ports.observer().onRole(this);
    }

    private void follow(PartitionState assigned) {
        if (assigned.leader() != NO_BROKER) {
            awake().followerLog.prepare(assigned);
            ports.fetchers().follow(awake().followerLog, assigned.leader(), assigned.leaderEpoch());
        }
    }

    /** In a task of its own: the fetcher is in the middle of a response. */
    @SuppressWarnings("ReferenceEquality") // the same assignment, not an equal one
    private void diverge(String reason) {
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
        awake().followerLog.setAside(reason);
    }

    /** Stops being a replica. Waiting requests fail, and their clients look for another broker. */
    void becomeUnassigned() {
        leaveRole();
        role = new Unassigned(role.leaderEpoch(), role.partitionEpoch());
        mustCompare = true;
        if (!isResting()) {
            awake().parked.refuseAll();
            ports.observer().onRole(this);
        }
    }

    private void leaveRoleFor(PartitionState next) {
        Assert.atMost(role().leaderEpoch(), next.leaderEpoch(), this, "the leader epoch never falls");
        Assert.atMost(role().partitionEpoch(), next.partitionEpoch(), this, "the partition epoch never falls");
        leaveRole();
    }

    private void leaveRole() {
        if (isResting()) {
            stopListening();
        }
        role = role();
        followed = null;
        awaited = null;
        if (leadership != null) {
            leadership.end();
            leadership = null;
        }
        if (awake != null) {
            ports.fetchers().stop(awake.followerLog);
        }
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
        return awake().appends;
    }

    /**
     * Prepares for another leader, so that a controlled shutdown loses no record: refuses records with acks=1 from now
     * on, and replies when the in-sync replicas have all earlier ones. Producers with acks=all are not affected.
     *
     * @param replicated runs on this loop, once, now or later
     */
    void handOver(int timeoutMs, Runnable replicated) {
        isHandingOver = true;
        if (leadership != null && leadership.beginHandOver()) {
            awake().appends.awaitReplicated(timeoutMs, error -> replicated.run());
        } else {
            replicated.run();
        }
    }

    /** Accepts all records again: no other replica could take over. */
    void keepLeading() {
        isHandingOver = false;
        if (leadership != null) {
            leadership.endHandOver();
        }
    }

    /** Reads for a fetch. A follower at the log's end does not count as a use. */
    ReadResult read(ReadRequest request) {
        AwakeReplica parts = awake();
        if (request.reader() instanceof Reader.Consumer || request.offset() < log.endOffset()) {
            parts.onRead();
        }
        return parts.reads.read(request);
    }

    /** The read path of this partition. */
    public Reads reads() {
        return awake().reads;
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
        OffsetWaiters deletions = awake().parked.deletions();
        long target = deleteBefore(offset);
        leader.callFollowers();
        awake().parked.wakeFetches();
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
        log.wake();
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
