package io.moldau.broker.partition;

import io.moldau.broker.log.Assert;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.ReadResult.Throttle;
import io.moldau.broker.partition.Reader.Replica;
import io.moldau.broker.partition.ReplicaChoice.Candidate;
import io.moldau.broker.partition.Role.Leader;
import io.moldau.controller.cluster.StateChanges;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leadership of one replica in one epoch: tracks the followers, raises the high watermark and maintains the ISR. It
 * begins without knowledge of any follower's log, since followers may truncate theirs when the epoch changes. Owned by
 * the partition's loop.
 */
final class LeaderState {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderState.class);
    private static final int NO_BROKER = -1;

    private final PartitionPorts ports;
    private final Log log;
    private final ParkedRequests parked;
    private final IsrState isr;
    private final IsrNegotiation negotiation;
    private final long epochStartOffset;
    private final Map<Integer, FollowerProgress> followers = new TreeMap<>();

    /** Whether another in-sync replica is about to lead. Records that it lacks then are lost. */
    private boolean handingOver;

    private final Runnable onLagPossible;
    private final Runnable onCalled;

    /** Whether {@link #checkLag} has ended the checks. */
    private boolean checksEnded;

    /** Whether followers may have stopped fetching, so that the next change has to call them. */
    private boolean isQuiet = true;

    /**
     * Begins the epoch at the end of the log.
     *
     * @param onLagPossible runs when {@link #checkLag} is needed again
     * @param onCalled runs when {@link #repeatCalls} is needed again
     */
    LeaderState(
            Leader leader,
            Log log,
            PartitionPorts ports,
            ParkedRequests parked,
            Runnable onLagPossible,
            Runnable onCalled) {
        this.onCalled = onCalled;
        this.ports = ports;
        this.log = log;
        this.parked = parked;
        this.onLagPossible = onLagPossible;
        this.isr = new IsrState(leader);
        this.negotiation = new IsrNegotiation(isr, log, ports, this::onIsrSettled);
        this.epochStartOffset = log.endOffset();
        log.onStartDurable(this::completeDeletions);
        long nowMs = ports.nowMs();
        long longAgoMs = nowMs - ports.replication().maxLagMs() - 1;
        for (int replica : leader.replicas()) {
            if (replica != ports.brokerId()) {
                followers.put(replica, new FollowerProgress(nowMs, leader.isr().contains(replica) ? nowMs : longAgoMs));
            }
        }
    }

    /** Proposes no further ISR changes, and ignores the controller's responses. */
    void end() {
        negotiation.end();
        log.onStartDurable(() -> {});
    }

    /** The role, with the ISR that the controller has confirmed. */
    Leader role() {
        return isr.confirmed();
    }

    /** The confirmed ISR and the proposed one: see {@link IsrState}. */
    List<Integer> maximalIsr() {
        return isr.maximal();
    }

    Map<Integer, FollowerProgress> followers() {
        return followers;
    }

    boolean hasFollowers() {
        return !followers.isEmpty();
    }

    /**
     * Begins to hand over leadership, if the ISR has another member.
     *
     * @return whether the high watermark will reach the end of the log
     */
    boolean beginHandOver() {
        handingOver = role().isr().size() > 1;
        return handingOver && !isUnderMinIsr();
    }

    /** Cancels the handover. */
    void endHandOver() {
        handingOver = false;
    }

    /**
     * Refuses a record that would be acknowledged before another replica has it, while another replica is about to
     * lead.
     *
     * @throws ApiException NOT_LEADER_OR_FOLLOWER
     */
    void requireNoHandOver() {
        if (handingOver) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
    }

    /** Whether the ISR is smaller than {@code min.insync.replicas}, or than the number of replicas if that is lower. */
    boolean isUnderMinIsr() {
        Leader leader = role();
        return leader.isr().size()
                < Math.min(log.config().minInSyncReplicas(), leader.replicas().size());
    }

    /**
     * Refuses a record that too few in-sync replicas can confirm.
     *
     * @throws ApiException NOT_ENOUGH_REPLICAS
     */
    void requireMinIsr() {
        if (isUnderMinIsr()) {
            throw new ApiException(
                    ErrorCode.NOT_ENOUGH_REPLICAS,
                    "%d in sync, min.insync.replicas=%d"
                            .formatted(role().isr().size(), log.config().minInSyncReplicas()));
        }
    }

    /**
     * Whether the high watermark is known to be at least that of every earlier leader. Until followers have fetched in
     * this epoch it may be lower, and consumers must not see it go back (KIP-207).
     */
    boolean isSureOfHighWatermark() {
        return log.highWatermark() >= epochStartOffset;
    }

    /** The controller has confirmed an ISR, or refused a change of it. */
    void onIsrSettled() {
        parked.replicas().changed();
        if (isUnderMinIsr()) {
            parked.acknowledgements().failReplicating(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
        }
        advanceHighWatermark();
        completeDeletions();
    }

    /**
     * Raises the high watermark to the end of what every in-sync replica has. While the ISR is too small the high
     * watermark stays, so that consumers do not read records that the last replicas may still lose (KIP-966).
     */
    void advanceHighWatermark() {
        if (isUnderMinIsr()) {
            return;
        }
        long replicated = replicatedEnd();
        if (replicated > log.highWatermark()) {
            Assert.atMost(replicated, log.endOffset(), log.partition(), "the leader has what it acknowledges");
            log.setHighWatermark(replicated);
            parked.acknowledgements().replicated();
            parked.replicas().changed();
            parked.wakeConsumers();
        }
    }

    /**
     * Exclusive end of what every in-sync replica has, and every replica that is about to join the ISR: a follower must
     * reach the high watermark to join, which would otherwise stay ahead of it under load.
     */
    private long replicatedEnd() {
        long nowMs = ports.nowMs();
        long end = log.endOffset();
        for (Map.Entry<Integer, FollowerProgress> each : followers.entrySet()) {
            if (isr.mayContain(each.getKey()) || isAboutToJoin(each.getKey(), each.getValue(), nowMs)) {
                end = Math.min(end, each.getValue().endOffset());
            }
        }
        return end;
    }

    private boolean isAboutToJoin(int replica, FollowerProgress progress, long nowMs) {
        return progress.isCaughtUp(log.endOffset(), nowMs, ports.replication().maxLagMs())
                && ports.replication().isAlive().test(replica);
    }

    /** The first offset that every live replica has: all of them have deleted the records before it, durably. */
    long lowWatermark() {
        long low = log.durableStartOffset();
        for (Map.Entry<Integer, FollowerProgress> each : followers.entrySet()) {
            if (ports.replication().isAlive().test(each.getKey())) {
                low = Math.min(low, each.getValue().logStartOffset());
            }
        }
        return low;
    }

    boolean followersStartAt(long offset) {
        return followers.values().stream().allMatch(each -> each.logStartOffset() >= offset);
    }

    private void completeDeletions() {
        if (!parked.deletions().isEmpty()) {
            parked.deletions().completeUpTo(lowWatermark());
        }
    }

    /**
     * Reads for a follower. The offset that it requests tells which records it has, and may raise the high watermark.
     *
     * @throws ApiException with the error for the response
     */
    ReadResult read(Replica replica, ReadRequest request) {
        requireFollower(replica, request.currentLeaderEpoch());
        ReadResult mismatch = Reads.checkPosition(log, request);
        if (mismatch != null) {
            return mismatch;
        }
        Reads.requireSameHistory(log, request);
        onFetch(replica, request.offset(), request.logStartOffset());
        advanceHighWatermark();
        completeDeletions();
        // A caught-up in-sync follower needs no further read until the log grows. Whether another
        // follower may join the ISR also depends on other things, such as whether its broker is live.
        ReadResult records = Reads.records(log, request, isr.mayContain(replica.brokerId()), throttle(replica));
        if (role().adding().contains(replica.brokerId())) {
            ports.metrics()
                    .total()
                    .add(TopicMetric.REASSIGNMENT_BYTES_OUT, records.slice().sizeInBytes());
        }
        return records;
    }

    /**
     * Refuses a broker that is not a follower of this partition.
     *
     * @throws ApiException UNKNOWN_LEADER_EPOCH if the controller has not named such a replica to this broker, or
     *     NOT_LEADER_OR_FOLLOWER if the request has no epoch, or was sent before the follower's restart
     */
    private void requireFollower(Replica replica, int requestEpoch) {
        FollowerProgress progress = followers.get(replica.brokerId());
        if (progress == null) {
            throw new ApiException(
                    requestEpoch < 0 ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_LEADER_EPOCH);
        }
        if (progress.isOutdated(replica)) {
            throw new ApiException(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        }
    }

    /** A follower requests {@code offset} in this epoch, so it has every record from its log's start to there. */
    private void onFetch(Replica replica, long offset, long logStartOffset) {
        FollowerProgress progress = followers.get(replica.brokerId());
        if (progress == null) {
            throw new IllegalArgumentException(replica + " is no follower of " + log.partition());
        }
        progress.fetched(replica, offset, logStartOffset, log.endOffset(), ports.nowMs());
        if (offset < log.endOffset()) {
            resumeChecks();
        }
        if (!isr.mayContain(replica.brokerId())
                && mayJoin(replica.brokerId(), offset)
                && !hasUncompared(offset, logStartOffset)
                && negotiation.mayPropose()) {
            List<Integer> larger = new ArrayList<>(role().isr());
            larger.add(replica.brokerId());
            propose(larger);
        }
    }

    /**
     * A follower that has reached the high watermark has every acknowledged record only if it has also reached the
     * start of this epoch: until the followers have fetched, this leader's high watermark may be lower than that of the
     * leader before. It also needs what the in-sync replicas have beyond the high watermark, which stays while the ISR
     * is too small. A follower that joined there would soon lag and leave again; each time, producers would send again
     * what is in the log already, and the follower would never catch up.
     */
    private boolean mayJoin(int replica, long offset) {
        return offset >= log.highWatermark()
                && offset >= epochStartOffset
                && offset >= replicatedEnd()
                && ports.replication().isAlive().test(replica);
    }

    /**
     * Whether a follower has records, and all of them lie below the ordered start. No epoch is left to show that they
     * were ever committed, and as a leader it would serve them. The response makes it delete them.
     */
    private boolean hasUncompared(long offset, long logStartOffset) {
        return offset <= log.orderedStartOffset() && logStartOffset >= 0 && logStartOffset < offset;
    }

    /**
     * How the replication quota applies to a follower. Only out-of-sync followers are throttled, so that the quota
     * cannot shrink the ISR (KIP-73).
     */
    private Throttle throttle(Replica replica) {
        if (!log.config().throttled().leaders().contains(log.partition().partition(), ports.brokerId())) {
            return Throttle.NONE;
        }
        boolean catchesUp = !role().isr().contains(replica.brokerId());
        return catchesUp && ports.replication().leaderQuota().isExceeded() ? Throttle.HELD_BACK : Throttle.COUNTS;
    }

    /** Called before each append. */
    void beforeAppend() {
        if (hasFollowers()) {
            resumeChecks();
            callFollowers();
            long nowMs = ports.nowMs();
            followers.values().forEach(progress -> progress.beforeAppend(log.endOffset(), nowMs));
        }
    }

    /** Counts the ISR as caught up without a fetch; only while the high watermark is at the end of the log. */
    void presumeInSync() {
        Assert.atMost(log.endOffset(), log.highWatermark(), log.partition(), "only replicated records need no fetch");
        checksEnded = true;
        followers.forEach((replica, progress) -> {
            if (isr.mayContain(replica)) {
                progress.presumeAt(log.highWatermark());
            }
        });
    }

    /** Calls the followers for a change that they must learn of, unless they have just had one. */
    void callFollowers() {
        if (isQuiet && ports.rest().isCalling()) {
            isQuiet = false;
            onCalled.run();
            for (int replica : followers.keySet()) {
                if (ports.replication().isAlive().test(replica)) {
                    ports.rest().calls().call(replica, log.partition());
                }
            }
        }
    }

    /** Calls the silent followers for which this leader waits, and returns whether it waits for any. */
    boolean repeatCalls(long nowMs) {
        if (isQuiet) {
            return false;
        }
        boolean waits = false;
        for (Map.Entry<Integer, FollowerProgress> each : followers.entrySet()) {
            FollowerProgress progress = each.getValue();
            if ((progress.endOffset() < log.endOffset() || progress.logStartOffset() < log.orderedStartOffset())
                    && (isr.mayContain(each.getKey())
                            || !parked.deletions().isEmpty()
                            || isAboutToJoin(each.getKey(), progress, nowMs))) {
                waits = true;
                if (progress.isSilentSince(nowMs - ports.rest().tickMs())) {
                    ports.rest().calls().call(each.getKey(), log.partition());
                }
            }
        }
        return waits;
    }

    /** Notes a pause in which the leader waits for no follower. */
    void onQuiet() {
        isQuiet = true;
    }

    /** Whether the role says all that a later {@link #presumeInSync} needs. */
    boolean mayRest() {
        return !isr.isChanging()
                && role().adding().isEmpty()
                && followers.entrySet().stream()
                        .allMatch(each -> !isr.mayContain(each.getKey())
                                || each.getValue().endOffset() >= log.endOffset());
    }

    private void resumeChecks() {
        if (checksEnded) {
            checksEnded = false;
            onLagPossible.run();
        }
    }

    /**
     * Proposes an ISR without the followers that have lagged for too long.
     *
     * @return whether this must be repeated. Time alone changes nothing for a follower that has all records
     */
    boolean checkLag() {
        long nowMs = ports.nowMs();
        // Set before the high watermark advances: a reply that this releases may append, which resumes the checks.
        checksEnded = followers.entrySet().stream()
                .allMatch(each -> each.getValue().endOffset() >= log.endOffset()
                        || (!isr.mayContain(each.getKey()) && lags(each.getKey(), nowMs)));

        maybeShrinkIsr();
        advanceHighWatermark(); // a follower that was about to join may have fallen silent
        return !checksEnded;
    }

    private void maybeShrinkIsr() {
        long nowMs = ports.nowMs();
        List<Integer> members = role().isr();
        List<Integer> remaining =
                members.stream().filter(replica -> !lags(replica, nowMs)).toList();
        if (remaining.size() < members.size() && negotiation.mayPropose()) {
            LOG.info(
                    "{}: Shrinking ISR {}, high watermark {}, out of sync: {}",
                    ports.position(log, role().leaderEpoch()),
                    StateChanges.change(members, remaining),
                    log.highWatermark(),
                    members.stream()
                            .filter(member -> !remaining.contains(member))
                            .map(member -> member + " at " + followers.get(member))
                            .collect(Collectors.joining("; ")));
            propose(remaining);
        }
    }

    private void propose(List<Integer> members) {
        Map<Integer, Long> brokerEpochs = new TreeMap<>();
        for (int member : members) {
            FollowerProgress progress = followers.get(member);
            if (progress != null && progress.brokerEpoch() >= 0) {
                brokerEpochs.put(member, progress.brokerEpoch());
            }
        }
        negotiation.propose(members, brokerEpochs);
    }

    private boolean lags(int replica, long nowMs) {
        FollowerProgress progress = followers.get(replica);
        return progress != null
                && !progress.isCaughtUp(
                        log.endOffset(), nowMs, ports.replication().maxLagMs());
    }

    /** The follower that a consumer is to read; else −1, or {@link ReplicaChoice#UNDECIDED}. */
    int replicaFor(Reader.Consumer consumer, long offset) {
        ReplicaChoice choice = consumer.choice();
        if (choice == null) {
            return closerReplica(consumer.rack(), offset);
        }
        int chosen = choice.choose(log.partition(), ports.loop(), () -> candidates(offset));
        return chosen == ReplicaChoice.UNDECIDED || canServe(chosen, offset) ? chosen : NO_BROKER;
    }

    private List<Candidate> candidates(long offset) {
        List<Candidate> candidates = new ArrayList<>(List.of(new Candidate(ports.brokerId(), log.endOffset(), 0)));
        followers.forEach((replica, progress) -> {
            if (canServe(replica, offset)) {
                candidates.add(new Candidate(
                        replica, progress.endOffset(), progress.behindMs(log.endOffset(), ports.nowMs())));
            }
        });
        return candidates;
    }

    /** Whether a broker is an in-sync follower that has an offset. */
    private boolean canServe(int replica, long offset) {
        FollowerProgress progress = followers.get(replica);
        return progress != null
                && progress.endOffset() >= offset
                && progress.logStartOffset() <= offset
                && role().isr().contains(replica);
    }

    /**
     * The in-sync follower in the consumer's rack that has the offset and the most records (KIP-392); −1 if there is
     * none, or if the leader is in that rack as well.
     */
    private int closerReplica(String rack, long offset) {
        if (rack.isEmpty() || rack.equals(rackOf(ports.brokerId()))) {
            return NO_BROKER;
        }
        int closest = NO_BROKER;
        long furthest = -1;
        for (int replica : role().isr()) {
            FollowerProgress progress = followers.get(replica);
            if (progress != null
                    && progress.endOffset() > furthest
                    && canServe(replica, offset)
                    && rack.equals(rackOf(replica))) {
                closest = replica;
                furthest = progress.endOffset();
            }
        }
        return closest;
    }

    private @Nullable String rackOf(int broker) {
        return ports.replication().rackOf().apply(broker);
    }
}
