package io.moldau.broker.partition;

import io.moldau.broker.log.EpochEnd;
import io.moldau.broker.log.LastChecksum;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteCopy;
import io.moldau.broker.log.RemoteLog;
import io.moldau.broker.partition.ReadResult.DivergingEpoch;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.wire.Uuid;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Makes a follower's log equal to its leader's. Owned by the partition's loop.
 *
 * <p>The log is truncated where the leader epochs of the two logs diverge, never at the high watermark: the follower's
 * high watermark is out of date, and records above it may be acknowledged (KIP-101). Where {@link Proof} objects to a
 * truncation, the replica sets its log aside and copies the leader's.
 */
public final class FollowerLog {

    private static final Logger LOG = LoggerFactory.getLogger(FollowerLog.class);

    private final Log log;
    private final PartitionPorts ports;
    private final Counters<TopicMetric> metrics;

    /** Runs when consumers may see more records, or fewer. */
    private final Runnable onVisible;

    /** The leader epoch in which this replica follows. */
    private int followedEpoch;

    /** Of an unclean election that this log may have missed, or −1. */
    private int uncleanEpoch = -1;

    /** Of the last unclean election or restore, whether or not this replica is in the ISR; or −1. */
    private int assignedUncleanEpoch = -1;

    /** Of a restart of the ISR that this log may have missed, or −1. */
    private int restartEpoch = -1;

    /** Whether a reassignment adds this replica. */
    private boolean isAdded;

    /** Whether the controller had this replica in the ISR when it began to follow. */
    private boolean wasInSync;

    /** Whether this replica last began to follow outside the ISR; false until it has had a leader. */
    private boolean wasOutOfSync;

    /** Whether the log has taken a response of its present leader. */
    private boolean hasAgreed;

    /** The read of {@link RemoteLog#assumedStart} under the present leader, or null. */
    private @Nullable CompletableFuture<Long> assumedStart;

    /** From the leader's last response. */
    private long leaderHighWatermark;

    /** Receives the reason why this log cannot become the leader's; the log is unchanged. */
    private final Consumer<String> onDiverged;

    /** The end of the records that the log had when it was opened; 0 once it agrees with a leader's. */
    private long uncomparedEnd;

    private final EmptyLogGuard continuity;
    private final LeaderStart leaderStart;

    FollowerLog(Log log, boolean lostWrites, PartitionPorts ports, Runnable onVisible, Consumer<String> onDiverged) {
        this.onDiverged = onDiverged;
        this.continuity = new EmptyLogGuard(log, lostWrites);
        this.leaderStart = new LeaderStart(log);
        this.uncomparedEnd = log.endOffset();
        this.log = log;
        this.ports = ports;
        this.metrics = ports.metrics().total();
        this.onVisible = onVisible;
    }

    EmptyLogGuard continuity() {
        return continuity;
    }

    LeaderStart leaderStart() {
        return leaderStart;
    }

    /** Continues after the rest of a replica that has led, or agreed with a leader, since its log was opened. */
    void onServedBefore() {
        uncomparedEnd = 0;
        continuity.onLeaderAt(log.endOffset());
        leaderStart.onLeading();
    }

    /** Notes that the log has only committed records, which a leader from the ISR has too; after {@link #prepare}. */
    void presumeAgreed() {
        hasAgreed = true;
    }

    /** Whether the log agrees with its present leader's, and has all that this one has reported as committed. */
    boolean isCaughtUp() {
        return hasAgreed && lag() == 0;
    }

    /** The partition of this replica. */
    public TopicPartition partition() {
        return log.partition();
    }

    /** The topic's id, or null if it is unknown. */
    public @Nullable Uuid topicId() {
        return log.topicId();
    }

    /** Whether the replication quota applies to this follower on broker {@code brokerId} (KIP-73). */
    public boolean isThrottledOn(int brokerId) {
        return log.config().throttled().followers().contains(partition().partition(), brokerId);
    }

    /** How far the log is behind the leader's high watermark, in records, when the leader last answered. */
    long lag() {
        return Math.max(0, leaderHighWatermark - log.endOffset());
    }

    /** The position of the next fetch. */
    public ReplicaPosition position() {
        return new ReplicaPosition(
                log.endOffset(),
                log.epochs().latestEpoch(),
                leaderStart.reported(log.logStartOffset()),
                lastChecksum());
    }

    /**
     * A restored store gives out leader epochs a second time, so that equal epochs do not show equal records. Its topics
     * are unconfirmed; no other log pays for the read.
     */
    private long lastChecksum() {
        if (hasAgreed || !log.config().isUnconfirmed()) {
            return LastChecksum.NONE;
        }
        try {
            return log.checksumBefore(log.endOffset());
        } catch (ApiException e) {
            // The failure has taken the directory offline, and must not stop the fetches of other logs.
            return LastChecksum.NONE;
        }
    }

    /** Sets the log aside: the leader has another batch than the one that {@link #position} names. */
    public void onOtherHistory() {
        onDiverged.accept(
                "the leader has other records at offset " + (log.endOffset() - 1) + ", in the same leader epoch");
    }

    /** The log start offset that survives a crash: the leader answers DeleteRecords once every follower reports it. */
    public long durableStartOffset() {
        return leaderStart.reported(log.durableStartOffset());
    }

    /** Whether the log accepts no records because a truncation is not on disk yet. */
    public boolean isTruncating() {
        return log.isTruncating();
    }

    /** Runs {@code action} once when the truncation is on disk. */
    public void onceTruncated(Runnable action) {
        log.onceTruncated(action);
    }

    /**
     * Begins to follow a leader. A log without leader epochs cannot be compared with the leader's: only the records
     * below the high watermark are certain.
     */
    void prepare(PartitionState assigned) {
        followedEpoch = assigned.leaderEpoch();
        isAdded = assigned.adding().contains(ports.brokerId());
        wasInSync = assigned.isr().contains(ports.brokerId());
        if (wasInSync && wasOutOfSync) {
            // A leader has compared this log and admitted it, even if its response is still outstanding.
            uncomparedEnd = 0;
        }
        wasOutOfSync = !wasInSync;
        // A member of the ISR has caught up with the leader of that election, or with a later one.
        uncleanEpoch = wasInSync ? -1 : assigned.uncleanEpoch();
        assignedUncleanEpoch = assigned.uncleanEpoch();
        restartEpoch = wasInSync ? -1 : assigned.restartEpoch();
        hasAgreed = false;
        assumedStart = null;
        leaderStart.onNewLeader(wasInSync);
        if (log.epochs().latestEpoch() < 0) {
            truncateToHighWatermark();
        }
    }

    /**
     * Removes the records that may not be the leader's, where the two logs cannot be compared.
     *
     * @return false if the log has kept them, and is set aside instead
     */
    public boolean truncateToHighWatermark() {
        if (log.endOffset() > log.highWatermark()) {
            truncate(
                    Proof.againstTruncation(log, log.highWatermark(), uncomparedEnd, uncleanEpoch),
                    () -> log.truncateTo(log.highWatermark(), nowMs()));
        }
        return log.endOffset() <= log.highWatermark();
    }

    /**
     * Applies the leader's response to a fetch: truncates the log, or appends the records and adopts the leader's high
     * watermark and log start.
     *
     * @param leaderEpoch the epoch of that leader
     * @throws ApiException CORRUPT_MESSAGE if the first batch is damaged, OFFSET_OUT_OF_RANGE if it does not continue
     *     this log, OFFSET_NOT_AVAILABLE while it asks the bucket, KAFKA_STORAGE_ERROR
     */
    public void take(LeaderFetchResult result, int leaderEpoch) {
        DivergingEpoch diverging = result.diverging();
        if (diverging != null) {
            truncateTo(commonEnd(diverging));
            return;
        }
        String objection = againstStart(result.orderedStartOffset());
        if (objection != null && (log.endOffset() < result.highWatermark() || bucketMayLackStart())) {
            onDiverged.accept(objection);
            return;
        }
        ByteBuffer records = result.records();
        ByteBuffer valid =
                records.hasRemaining() ? records.slice(records.position(), validBytes(records, leaderEpoch)) : records;
        if (valid.hasRemaining() && givesWayTo(new RecordBatch().wrapStored(valid, 0))) {
            return;
        }
        uncomparedEnd = 0;
        hasAgreed = true;
        append(valid);
        adoptBounds(result);
    }

    /**
     * A log that reaches the high watermark may have joined the ISR with its first fetch, so a mere suspicion must not
     * empty it. Throws until the bucket has answered, and the fetcher tries again.
     */
    private boolean bucketMayLackStart() {
        RemoteLog remote = log.tier().remote();
        if (remote == null) {
            return true;
        }
        if (assumedStart == null || assumedStart.isCompletedExceptionally()) {
            assumedStart = remote.assumedStart();
        }
        long start = assumedStart.isCompletedExceptionally() ? -1 : assumedStart.getNow(-1L);
        if (start < 0) {
            throw new ApiException(
                    ErrorCode.OFFSET_NOT_AVAILABLE, "the bucket has yet to confirm the start of the leader's log");
        }
        return start > log.localStartOffset();
    }

    /**
     * A new leader's high watermark may be lower than this replica's, which never goes back: consumers have seen the
     * records.
     */
    private void adoptBounds(LeaderFetchResult result) {
        leaderHighWatermark = result.highWatermark();
        continuity.onLeaderAt(leaderHighWatermark);
        long highWatermark = Math.min(result.highWatermark(), log.endOffset());
        boolean moved = highWatermark > log.highWatermark();
        if (moved) {
            log.setHighWatermark(highWatermark);
        }
        onLeaderStart(result.logStartOffset(), result.orderedStartOffset());
        moved |= leaderStart.adopt(log.endOffset() >= leaderHighWatermark);
        if (moved) {
            onVisible.run();
        }
    }

    /**
     * The smaller end offset of the largest epoch that both logs have: only the records before it are common for
     * certain.
     */
    private long commonEnd(DivergingEpoch diverging) {
        EpochEnd own = log.endOfEpoch(diverging.epoch());
        return own.endOffset() < 0 ? diverging.endOffset() : Math.min(own.endOffset(), diverging.endOffset());
    }

    /**
     * Truncates the log if the leader's next batch spans its end. Where either log has records of format 0 or 1, no
     * epoch shows that divergence.
     */
    private boolean givesWayTo(RecordBatch next) {
        long end = log.endOffset();
        boolean diverges = !next.isLegacy()
                && next.baseOffset() < end
                && next.lastOffset() >= end
                && log.sizeInBytes() > 0
                && log.epochs().epochFor(end - 1) != next.partitionLeaderEpoch();
        if (diverges) {
            truncateTo(next.baseOffset());
        }
        return diverges;
    }

    private void append(ByteBuffer valid) {
        if (valid.hasRemaining()) {
            int bytes = log.appendAsFollower(valid, nowMs());
            metrics.add(TopicMetric.REPLICATION_BYTES_IN, bytes);
            if (isAdded) {
                metrics.add(TopicMetric.REASSIGNMENT_BYTES_IN, bytes);
            }
        }
    }

    /** The number of bytes up to the first invalid batch, which the next fetch returns again. */
    private int validBytes(ByteBuffer records, int leaderEpoch) {
        var batches = new RecordBatches(records);
        int end = records.position();
        try {
            while (batches.next()) {
                RecordBatch batch = batches.batch();
                // A batch of a later epoch than the leader's was not written by this leader (KAFKA-18723).
                if (!batch.isCrcValid() || batch.partitionLeaderEpoch() > leaderEpoch) {
                    return requireValid(end - records.position(), "batch " + batch.baseOffset());
                }
                end = batches.nextPosition();
            }
        } catch (InvalidBatchException e) {
            return requireValid(end - records.position(), String.valueOf(e.getMessage()));
        }
        return end - records.position();
    }

    private int requireValid(int validBytes, String damage) {
        if (validBytes == 0) {
            throw new ApiException(
                    ErrorCode.CORRUPT_MESSAGE, log.partition() + ": the leader sent a damaged batch: " + damage);
        }
        return validBytes;
    }

    /** Removes the records from {@code offset} on, where the leader's log ends or diverges. */
    public void truncateTo(long offset) {
        // The first ISR of a restored topic has every live replica, also one whose log is older than the restore.
        int missed = log.epochs().latestEpoch() >= 0 ? assignedUncleanEpoch : uncleanEpoch;
        truncate(
                Proof.againstDivergence(log, offset, uncomparedEnd, missed, restartEpoch),
                () -> log.truncateTo(offset, nowMs()));
    }

    /** Notes where the leader's log starts, and how far orders explain that; −1 for what the leader does not say. */
    public void onLeaderStart(long startOffset, long orderedStartOffset) {
        leaderStart.note(startOffset, orderedStartOffset);
    }

    /** Removes all records and continues at {@code offset}, the start of the leader's log. */
    public void restartAt(long offset) {
        String objection = againstRestart(offset);
        truncate(
                objection != null ? objection : leaderStart.againstRestartAt(offset, nowMs()),
                () -> leaderStart.restartAt(offset));
    }

    /**
     * Whether the replica should skip what the bucket has, although the leader may still have it. One that is in sync
     * must not: producers would wait for the store. Nor does one of an unconfirmed topic: after an adoption the bucket may
     * still have the replaced history.
     */
    public boolean prefersTail() {
        return !wasInSync
                && !log.config().isUnconfirmed()
                && log.sizeInBytes() == 0
                && TopicTiering.of(log.config()).enabled();
    }

    /**
     * The offset below which a replica outside the ISR relies on the bucket although tiering is off, or −1. The leader may
     * have deleted those objects while the replica was not assigned, or since its disk was copied.
     */
    public long unrecalledEnd() {
        return !wasInSync
                        && log.tier().hasRemoteRecords()
                        && !log.config().isUnconfirmed()
                        && !TopicTiering.of(log.config()).enabled()
                ? log.localStartOffset()
                : -1;
    }

    /**
     * Removes all records and continues where the bucket ends, if that is beyond this log's records.
     *
     * @param startOfLeader the leader's log start offset, or −1
     * @param stillWanted asked before the log changes
     * @return whether the log has restarted, on the loop; fails if the bucket cannot be read
     */
    public CompletableFuture<Boolean> restartAtTail(long startOfLeader, BooleanSupplier stillWanted) {
        RemoteLog remote = log.tier().remote();
        if (remote == null) {
            return CompletableFuture.failedFuture(new ApiException(
                    ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE,
                    "the leader has these records in a bucket, and this broker has none"));
        }
        return remote.tail().thenCompose(tail -> {
            // An empty log begins again at the same offset: a crash may have taken the epochs and producers of that
            // start.
            long lastKept = log.sizeInBytes() == 0 ? log.endOffset() - 1 : log.endOffset();
            if (tail == null || !stillWanted.getAsBoolean() || tail.endOffset() <= Math.max(lastKept, startOfLeader)) {
                return CompletableFuture.completedFuture(false);
            }
            long start = Math.max(leaderStart.orderedPartOf(startOfLeader), tail.startOffset());
            return maySkip(remote.copy(), startOfLeader >= 0, stillWanted)
                    .thenCompose(may -> may && stillWanted.getAsBoolean()
                            ? restartAt(tail, start, stillWanted)
                            : CompletableFuture.completedFuture(false));
        });
    }

    /** A log whose records the bucket does not show is set aside. An empty one copies what the bucket has lost, if it can. */
    private CompletableFuture<Boolean> maySkip(
            @Nullable RemoteCopy copy, boolean leaderLacks, BooleanSupplier stillWanted) {
        if (copy == null || log.sizeInBytes() == 0) {
            return copy == null || leaderLacks ? CompletableFuture.completedFuture(true) : copy.isWhole();
        }
        return copy.againstDeletion().thenApply(objection -> {
            if (stillWanted.getAsBoolean()) {
                objection.ifPresent(onDiverged);
            }
            return objection.isEmpty();
        });
    }

    private CompletableFuture<Boolean> restartAt(RemoteLog.Tail tail, long start, BooleanSupplier stillWanted) {
        String objection = againstRestart(start);
        if (objection != null) {
            onDiverged.accept(objection);
            return CompletableFuture.completedFuture(false);
        }
        return log.tier()
                .restartAt(tail, start, log.config().segments(), stillWanted)
                .thenApply(restarted -> {
                    if (restarted) {
                        uncomparedEnd = 0;
                        LOG.info("{}: begins where the bucket ends", ports.position(log, followedEpoch));
                        onVisible.run();
                    }
                    return restarted;
                });
    }

    private @Nullable String againstRestart(long start) {
        String objection = Proof.againstRestart(log);
        return objection != null ? objection : againstStart(start);
    }

    private @Nullable String againstStart(long start) {
        return hasAgreed ? null : Proof.againstStart(log, start, uncleanEpoch, nowMs());
    }

    void setAside(String reason) {
        onDiverged.accept(reason);
    }

    private void truncate(@Nullable String objection, Runnable truncation) {
        if (objection != null) {
            onDiverged.accept(objection);
            return;
        }
        long end = log.endOffset();
        long highWatermark = log.highWatermark();
        truncation.run();
        if (log.endOffset() != end) {
            LOG.atLevel(log.endOffset() < highWatermark ? Level.WARN : Level.INFO)
                    .log(
                            "{}: truncated, the log ended at offset {} with high watermark {}",
                            ports.position(log, followedEpoch),
                            end,
                            highWatermark);
        }
        onVisible.run();
    }

    private long nowMs() {
        return ports.clock().wallMs();
    }

    @Override
    public String toString() {
        return "follower " + log;
    }
}
