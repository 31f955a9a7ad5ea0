package io.moldau.sim.check;

import io.moldau.broker.partition.ReplicaState;
import io.moldau.broker.partition.Role;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules of one partition, over all its replicas and its state in the metadata store. Records below a leader's high
 * watermark count as committed, and from then on every replica that can become leader must have them.
 */
final class PartitionRules {

    private final TopicPartition partition;

    private final Retained retained;

    /** Whether a broker is known to have lost writes and has not left the ISR yet. */
    private final IntPredicate excused;

    private final CommittedLog committed = new CommittedLog();
    private final CommittedKeys committedKeys = new CommittedKeys();
    private final Map<Integer, Integer> leaders = new HashMap<>();
    private final Map<Integer, Replica> replicas = new TreeMap<>();
    private final Set<Integer> restored = new HashSet<>();
    private @Nullable LeaderAndIsr stored;
    private int newestEpoch = -1;
    private long highestStart;
    private long highestStable;

    PartitionRules(TopicPartition partition, Retained retained, IntPredicate excused) {
        this.partition = partition;
        this.retained = retained;
        this.excused = excused;
    }

    /** The highest high watermark that a leader has ever had. */
    long committedEnd() {
        return committed.end();
    }

    long highestStable() {
        return highestStable;
    }

    List<BatchMark> committed(long from, long to) {
        return committed.between(from, to);
    }

    /** An offset inside a committed batch: see {@link CommittedLog#insideBatch}. */
    long insideBatch(long offset) {
        return committed.insideBatch(offset);
    }

    /** The highest log start offset that any replica has ever had. */
    long highestStart() {
        return highestStart;
    }

    /** The state in the metadata store has changed. */
    void onStored(LeaderAndIsr now) {
        LeaderAndIsr before = stored;
        stored = now;
        if (before != null
                && (now.leaderEpoch() < before.leaderEpoch()
                        || now.partitionEpoch() <= before.partitionEpoch()
                        || now.controllerEpoch() < before.controllerEpoch())) {
            throw Rule.METADATA_RISES.broken(partition, now + " after " + before);
        }
        if (now.leader() != LeaderAndIsr.NO_LEADER && !now.isr().contains(now.leader())) {
            throw Rule.LEADER_IN_SYNC.broken(partition, now.toString());
        }
        requireMaximalIsr();
        reviewCandidates();
    }

    /** A replica of a running broker is new or has changed. */
    void onReplica(int broker, Object process, ReplicaState state, ReplicaLog log) {
        Replica replica = replicas.computeIfAbsent(broker, Replica::new);
        ReplicaState before = replica.process == process ? replica.state : null;
        replica.see(process, state, log);
        if (!log.awaitsStart()) {
            highestStart = Math.max(highestStart, state.logStartOffset());
        }
        if (retained == Retained.ALL && highestStart > 0) {
            throw Rule.RETAINED_STAYS.broken(partition, replica + " starts at " + highestStart);
        }
        if (before != null) {
            requireRisingEpochs(broker, before.role(), state.role());
        }
        if (state.role() instanceof Role.Leader leader) {
            onLeader(replica, leader, before, state);
        } else if (state.highWatermark() > committed.end()) {
            throw Rule.FOLLOWER_HIGH_WATERMARK_TRAILS.broken(
                    partition, replica + " up to " + state.highWatermark() + " of " + committed.end());
        }
        requireMaximalIsr();
        reviewCandidates();
        if (!restored.contains(broker)) {
            replica.verify(Math.min(state.highWatermark(), committed.end()));
        }
    }

    /** See {@link Invariants#onRestored}. */
    void onRestored(int broker) {
        restored.add(broker);
    }

    /** A broker process has ended; its log stays on disk. */
    void onStopped(int broker) {
        Replica replica = replicas.get(broker);
        if (replica != null) {
            replica.stop();
        }
    }

    /** A running broker has deleted its log and created a new one. */
    void onReplaced(int broker) {
        Replica replica = replicas.get(broker);
        if (replica != null) {
            replica.lose();
        }
    }

    /** A broker has restarted and has no log of this partition any more. */
    void onMissing(int broker) {
        Replica replica = replicas.get(broker);
        if (replica != null) {
            replica.lose();
            reviewCandidates();
        }
    }

    /** A producer received the acknowledgement that all in-sync replicas have the record at {@code offset}. */
    void onAcknowledged(long offset) {
        if (offset >= committed.end()) {
            throw Rule.ACKNOWLEDGED_IS_COMMITTED.broken(partition, offset + " of " + committed.end());
        }
    }

    private void requireRisingEpochs(int broker, Role before, Role now) {
        boolean back = now.leaderEpoch() < before.leaderEpoch()
                || (now.leaderEpoch() == before.leaderEpoch() && now.partitionEpoch() < before.partitionEpoch());
        if (back) {
            throw Rule.METADATA_RISES.broken(partition, "on broker " + broker + ": " + now + " after " + before);
        }
    }

    private void onLeader(Replica replica, Role.Leader leader, @Nullable ReplicaState before, ReplicaState state) {
        int epoch = leader.leaderEpoch();
        Integer known = leaders.putIfAbsent(epoch, replica.broker);
        if (known != null && known != replica.broker) {
            throw Rule.ONE_LEADER.broken(partition, "epoch " + epoch + ", brokers " + known + " and " + replica.broker);
        }
        boolean sameTerm = before != null
                && before.role() instanceof Role.Leader
                && before.role().leaderEpoch() == epoch;
        if (before != null && sameTerm && state.highWatermark() < before.highWatermark()) {
            throw Rule.HIGH_WATERMARK_RISES.broken(
                    partition, replica + " from " + before.highWatermark() + " to " + state.highWatermark());
        }
        newestEpoch = Math.max(newestEpoch, epoch);
        if (epoch == newestEpoch) {
            if (!sameTerm) {
                replica.requireCommitted();
                replica.requireKeys();
            }
            requireReplicated(state);
        }
        if (state.highWatermark() > committed.end()) {
            if (retained == Retained.LAST_OF_EACH_KEY) {
                committedKeys.extend(replica.log().keys(committed.end(), state.highWatermark()));
            }
            committed.extend(replica.log().marks(committed.end(), state.highWatermark()), state.highWatermark());
        }
        if (epoch == newestEpoch && state.highWatermarkSure() && state.highWatermark() < committed.end()) {
            throw Rule.VISIBLE_HIGH_WATERMARK_RISES.broken(
                    partition, replica + " has " + state.highWatermark() + " after " + committed.end());
        }
        if (epoch == newestEpoch && state.highWatermarkSure()) {
            long stable = replica.log().lastStableOffset();
            if (stable < highestStable) {
                throw Rule.LAST_STABLE_OFFSET_RISES.broken(
                        partition, replica + " has " + stable + " after " + highestStable);
            }
            highestStable = stable;
        }
    }

    /** Each replica that the leader and the controller count as in sync has everything below the high watermark. */
    private void requireReplicated(ReplicaState leader) {
        LeaderAndIsr now = stored;
        if (now == null || now.leaderEpoch() != leader.role().leaderEpoch()) {
            return;
        }
        for (int member : now.isr()) {
            Replica replica = replicas.get(member);
            if (replica != null
                    && leader.maximalIsr().contains(member)
                    && !excused.test(member)
                    && replica.endOffset() < leader.highWatermark()) {
                throw Rule.HIGH_WATERMARK_REPLICATED.broken(
                        partition, leader + " but " + replica + " ends at " + replica.endOffset());
            }
        }
    }

    /** The leader of the stored epoch counts at least the replicas that the store counts as in sync. */
    private void requireMaximalIsr() {
        LeaderAndIsr now = stored;
        Replica leader = now == null ? null : replicas.get(now.leader());
        ReplicaState state = leader == null || !leader.isRunning() ? null : leader.state;
        if (now != null
                && state != null
                && state.role() instanceof Role.Leader
                && state.role().leaderEpoch() == now.leaderEpoch()
                && !state.maximalIsr().containsAll(now.isr())) {
            throw Rule.MAXIMAL_ISR.broken(partition, now + ", leader " + state);
        }
    }

    /** An in-sync replica can become leader, and must have every committed record. */
    private void reviewCandidates() {
        forEachCandidate(Replica::requireCommitted);
    }

    /**
     * Runs the check that takes too long to run after each event: it compares the records of every replica that can
     * become leader.
     */
    void onEnd() {
        forEachCandidate(Replica::requireKeys);
        forEachCandidate(replica -> {
            if (retained == Retained.ALL && replica.isRunning() && replica.log().awaitsStart()) {
                throw Rule.RETAINED_STAYS.broken(partition, replica + " has not found its oldest records");
            }
        });
    }

    private void forEachCandidate(Consumer<Replica> action) {
        LeaderAndIsr now = stored;
        if (now == null) {
            return;
        }
        for (int member : now.isr()) {
            Replica replica = replicas.get(member);
            if (replica != null && !excused.test(member)) {
                action.accept(replica);
            }
        }
    }

    /** One replica and its last known state. */
    private final class Replica {
        private final int broker;
        private @Nullable Object process;
        private @Nullable ReplicaState state;
        private @Nullable ReplicaLog log;
        private long endOffset;
        private long verifiedTo;

        Replica(int broker) {
            this.broker = broker;
        }

        void see(Object seenProcess, ReplicaState seen, ReplicaLog seenLog) {
            if (process != seenProcess) {
                verifiedTo = 0;
            }
            process = seenProcess;
            state = seen;
            log = seenLog;
            endOffset = seen.endOffset();
            verifiedTo = Math.min(verifiedTo, endOffset);
        }

        void stop() {
            process = null;
            log = null;
        }

        void lose() {
            stop();
            state = null;
            endOffset = 0;
        }

        boolean isRunning() {
            return process != null;
        }

        long endOffset() {
            return endOffset;
        }

        ReplicaLog log() {
            return Objects.requireNonNull(log);
        }

        void requireCommitted() {
            restored.remove(broker);
            if (endOffset < committed.end()) {
                throw Rule.COMMITTED_STAYS.broken(
                        partition, this + " ends at " + endOffset + " of " + committed.end() + ", " + stored);
            }
            verify(committed.end());
        }

        /** For a compacted log: requires that the last record of each key is the committed one. */
        void requireKeys() {
            ReplicaLog seen = log;
            String difference = seen == null || retained != Retained.LAST_OF_EACH_KEY
                    ? null
                    : committedKeys.difference(seen.keys(0, committed.end()));
            if (difference != null) {
                throw Rule.LAST_RECORD_OF_KEY_STAYS.broken(partition, this + " has " + difference);
            }
        }

        /** Compares the batches that were not compared before. */
        void verify(long to) {
            ReplicaState seen = state;
            if (log == null || seen == null || to <= verifiedTo || retained == Retained.LAST_OF_EACH_KEY) {
                return;
            }
            long start = Math.max(seen.logStartOffset(), log.localStartOffset());
            String difference = committed.difference(log, Math.max(verifiedTo, start), to);
            if (difference != null) {
                throw Rule.COMMITTED_STAYS.broken(partition, this + " has " + difference);
            }
            verifiedTo = to;
        }

        @Override
        public String toString() {
            return "broker " + broker;
        }
    }
}
