package io.moldau.sim;

import static io.moldau.sim.SmallCluster.ID;

import io.moldau.admin.StoredLog;
import io.moldau.broker.partition.LostLogs;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.broker.tier.watch.TierAlarms;
import io.moldau.chaos.history.Value;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.report.health.HealthReport;
import io.moldau.sim.check.AcknowledgedRecords.Owed;
import io.moldau.sim.check.Rule;
import io.moldau.sim.client.SimDirectClient;
import io.moldau.sim.client.SimDirectClient.Fetched;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Judges a {@link SequenceRun} by the disks, the bucket, the user's orders, and what a consumer and the commands get. */
final class SequenceRules {

    /** A broker looks for strays every five seconds, and reports a log in place at the second look. */
    private static final int ALARM_LIMIT_MS = 11_000;

    /** A new leader waits so long for the bucket before it raises an alarm. */
    private static final int BUCKET_WAIT_MS = 5_000;

    private static final int READ_LIMIT_MS = 1_500;
    private static final int FETCH_WAIT_MS = 50;
    private static final int ANSWER_MS = 100;

    /** An old disk yields to a bucket that answers, and an empty one waits for the bucket. */
    private static final List<Set<OperatorStep>> BUCKET_WINS_AFTER = List.of(
            withLostDisks(OperatorStep.OLD_LEADER_DISK, OperatorStep.OLD_FOLLOWER_DISK, OperatorStep.OLD_ALL_DISKS),
            withLostDisks(OperatorStep.BUCKET_DOWN, OperatorStep.WRONG_BUCKET, OperatorStep.RIGHT_BUCKET));

    private final Operations operations;
    private final SmallCluster cluster;
    private final World world;
    private final Map<Long, Value> served = new TreeMap<>();

    /** The offsets at which a consumer waits or gets an error: it skips no record from there on. */
    private final Set<Long> blocked = new HashSet<>();

    private boolean isOffline = true;

    SequenceRules(Operations operations) {
        this.operations = operations;
        this.cluster = operations.cluster();
        this.world = cluster.world();
    }

    private static Set<OperatorStep> withLostDisks(OperatorStep... others) {
        Set<OperatorStep> steps = EnumSet.of(
                OperatorStep.KILL_LEADER,
                OperatorStep.KILL_FOLLOWER,
                OperatorStep.START_ALL,
                OperatorStep.EMPTY_LEADER_DISK,
                OperatorStep.EMPTY_FOLLOWER_DISK,
                OperatorStep.EMPTY_ALL_DISKS,
                OperatorStep.REASSIGN);
        steps.addAll(List.of(others));
        return steps;
    }

    void afterStep() {
        requireStored(world.records().owed());
    }

    /**
     * @param taken the steps of the sequence, and the advice after it
     * @param asksHealth otherwise an alarm or a listed stray stands for the report of health, which takes seconds
     */
    void requireAll(Set<OperatorStep> taken, boolean asksHealth) {
        read();
        requireOwnRecords();
        List<Owed> owed = world.records().owed();
        requireStored(owed);
        List<Owed> hidden = owed.stream()
                .filter(record -> !record.value().equals(served.get(record.offset())))
                .toList();
        List<Owed> skipped = hidden.stream()
                .filter(record -> !record.isDestroyed() && !isOffline && !blocked.contains(record.offset()))
                .toList();
        if (BUCKET_WINS_AFTER.stream().anyMatch(steps -> steps.containsAll(taken))) {
            requireNoneInBucket(skipped);
        }
        // A follower keeps what lies below an unordered start of its leader in place, and raises an alarm.
        List<Owed> setAside = skipped.stream()
                .filter(record -> !isBelowStartOnFollower(record) && !isBelowStartInBucket(record))
                .filter(record -> !awaitsSweep(record))
                .filter(record -> blocked.stream().noneMatch(offset -> offset < record.offset()))
                .toList();
        requireListed(setAside);
        if ((asksHealth || (setAside.isEmpty() && !isAlarmed())) && !isTopicUntraceable()) {
            List<Owed> missed = hidden.stream()
                    .filter(record -> !isOnRefusedDisk(record))
                    .filter(record -> !operations.isWrittenOff(record) || isInHole(record) || isLossNoted())
                    .toList();
            if (missed.isEmpty() || !saysHealthy()) {
                return;
            } else if (!isOffline
                    || !cluster.holdsWithin(
                            BUCKET_WAIT_MS, () -> cluster.leader().isPresent())) {
                throw Rule.LOSS_IS_REPORTED.broken(ID, describe(missed));
            }
            // A slow leader has become ready since the consumer's attempt.
            cluster.awaitRest();
            operations.afterStep();
            requireAll(taken, asksHealth);
        }
    }

    /** A broker does not start with the disk of a former cluster, so the new one cannot learn of its records. */
    private boolean isOnRefusedDisk(Owed record) {
        return operations.isNewCluster() && !record.isDestroyed() && operations.isOutOfReach(record);
    }

    /** The store lacks the topic, and the bucket lacks the file that says whose its objects are. */
    private boolean isTopicUntraceable() {
        return cluster.replicas().isEmpty()
                && operations.isTiered()
                && !isLossNoted()
                && world.bucket().keys(Bucket.TOPICS).stream().noneMatch(key -> key.endsWith(TopicFile.NAME));
    }

    /** No leader sweeps while its topic is unconfirmed, or the bucket lacks records. */
    private boolean awaitsSweep(Owed record) {
        return isAlarmed() && record.places().stream().allMatch(place -> place.endsWith("/orphans"));
    }

    private boolean isLossNoted() {
        return cluster.running().stream().anyMatch(node -> node.disk().exists(LostLogs.FILE));
    }

    /** Whether the leader's log spans the offset and has no record there: that shows the loss, whatever else is gone. */
    private boolean isInHole(Owed record) {
        return !isOffline
                && !served.containsKey(record.offset())
                && record.offset() >= world.replicas().startOffset(ID)
                && record.offset() < world.replicas().endOffset(ID);
    }

    private boolean isBelowStartOnFollower(Owed record) {
        return record.offset() < world.replicas().startOffset(ID)
                && cluster.followers().stream()
                        .anyMatch(node -> record.places().contains(node.disk().name() + "/" + ID));
    }

    /** The manifest lists another history below an unordered start, and the alarm names these offsets. */
    private boolean isBelowStartInBucket(Owed record) {
        return record.offset() < world.replicas().startOffset(ID)
                && record.places().stream().anyMatch(place -> place.startsWith(Bucket.TOPICS) && place.endsWith("/"))
                && cluster.hasAlarm(TierAlarms.LOST);
    }

    private void requireStored(List<Owed> owed) {
        List<Owed> lost = owed.stream()
                .filter(record -> !record.isDestroyed() && record.places().isEmpty())
                .toList();
        String preview = operations.preview();
        if (lost.isEmpty()) {
            return;
        } else if (preview != null && lost.get(0).value().sequence() < SmallCluster.OLD_RECORDS) {
            throw Rule.PREVIEW_IS_TRUE.broken(ID, describe(lost) + " after " + preview.replaceAll("\\s+", " "));
        }
        throw Rule.ACKNOWLEDGED_ON_DISK.broken(ID, describe(lost));
    }

    /** Like any consumer it follows the leadership, which may return to the preferred replica meanwhile. */
    private void read() {
        cluster.leader().ifPresent(leader -> {
            blocked.clear();
            try (SimDirectClient client = new SimDirectClient(world, leader.address(), ID)) {
                long offset = world.replicas().startOffset(ID);
                long end = world.replicas().endOffset(ID);
                for (isOffline = false; offset < end; ) {
                    offset = read(client, offset);
                }
            }
            if (!blocked.isEmpty() && !cluster.leader().orElse(leader).equals(leader)) {
                read();
            }
        });
        world.timeline().note("a consumer gets " + served + ", and no answer at " + blocked);
    }

    /** Returns the next offset. */
    private long read(SimDirectClient client, long offset) {
        long untilMs = world.timeline().nowMs() + READ_LIMIT_MS;
        do {
            Fetched answer = client.fetch(offset, FETCH_WAIT_MS).orElse(null);
            if (answer != null && !answer.records().isEmpty()) {
                served.putAll(answer.records());
                return Math.max(offset, answer.records().lastKey()) + 1;
            } else if (answer != null && answer.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                return offset + 1;
            }
            world.runFor(FETCH_WAIT_MS);
        } while (blocked.isEmpty() && !isAlarmed() && world.timeline().nowMs() < untilMs);
        blocked.add(offset);
        return offset + 1;
    }

    private void requireOwnRecords() {
        served.forEach((offset, value) -> {
            if (cluster.offsetOf(value)
                    .filter(written -> written < 0 || written.equals(offset))
                    .isEmpty()) {
                throw Rule.ONLY_OWN_RECORDS.broken(ID, value + " at offset " + offset);
            }
        });
    }

    private static void requireNoneInBucket(List<Owed> hidden) {
        List<Owed> uploaded = hidden.stream()
                .filter(record -> record.places().stream().anyMatch(place -> place.startsWith(Bucket.TOPICS)))
                .toList();
        if (!uploaded.isEmpty()) {
            throw Rule.BUCKET_WINS.broken(ID, describe(uploaded));
        }
    }

    private void requireListed(List<Owed> hidden) {
        if (hidden.isEmpty()) {
            return;
        }
        List<StoredLog> strays = new SimCommands(world).strays();
        if (!unlisted(hidden, strays).isEmpty()) {
            // The bucket has a new manifest a moment before its writer gets the answer.
            world.runFor(ANSWER_MS);
            strays = new SimCommands(world).strays();
        }
        List<Owed> unlisted = unlisted(hidden, strays);
        if (!unlisted.isEmpty()) {
            throw Rule.SERVED_OR_LISTED.broken(
                    ID,
                    describe(unlisted) + "; the strays are "
                            + strays.stream()
                                    .map(stray -> "%s of broker %d with offsets %d to %d"
                                            .formatted(
                                                    stray.directory(),
                                                    stray.broker(),
                                                    stray.startOffset(),
                                                    stray.endOffset() - 1))
                                    .toList());
        }
    }

    private static List<Owed> unlisted(List<Owed> hidden, List<StoredLog> strays) {
        return hidden.stream()
                .filter(record -> strays.stream().noneMatch(stray -> has(stray, record)))
                .toList();
    }

    private static boolean has(StoredLog stray, Owed record) {
        return stray.startOffset() <= record.offset() && record.offset() < stray.endOffset();
    }

    private boolean saysHealthy() {
        cluster.holdsWithin(ALARM_LIMIT_MS, this::isAlarmed);
        HealthReport health = new SimCommands(world).health();
        Advice.requireSteps(health);
        return health.verdict() == HealthReport.Verdict.HEALTHY;
    }

    private boolean isAlarmed() {
        // Health does not call a partition offline that the store lacks.
        return (isOffline && !cluster.replicas().isEmpty())
                || cluster.isUnconfirmed()
                || cluster.running().stream()
                        .anyMatch(node -> !node.alarms().raised().isEmpty());
    }

    private static String describe(List<Owed> records) {
        Owed first = records.get(0);
        return "offsets " + records.stream().map(Owed::offset).toList() + "; the first is "
                + (first.isDestroyed() ? "destroyed" : "in " + first.places());
    }
}
