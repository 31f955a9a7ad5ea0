package io.moldau.broker.tier.watch;

import static java.util.Objects.requireNonNull;

import io.moldau.config.RemoteConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Raises alarms while work on the bucket fails, or uploads fall behind: the disks fill then. On the controller loop. */
public final class TierAlarms {
    public static final String FAILING = "bucket-failing";
    public static final String LAGGING = "uploads-lagging";
    public static final String LOST = "bucket-lacks-records";

    /** An upload takes a while, so a lag counts only after this many delays. */
    private static final int LAG_DELAYS = 10;

    /** With a disk that lasts less, a lag counts after one delay. */
    private static final long URGENT_MS = 3_600_000;

    private final Alarms alarms;
    private final Clock clock;
    private final Supplier<Optional<String>> whyNotInForce;
    private final ToLongFunction<String> msUntilFull;
    private final Supplier<Optional<String>> deletionFailure;
    private long deletionFailingSinceMs = Long.MAX_VALUE;
    private Map<TopicPartition, Long> failingSinceMs = Map.of();
    private Map<TopicPartition, Backlog> backlogs = Map.of();

    /** What a leader had to upload at some time on the monotonic clock. */
    private record Backlog(long endOffset, long bytes, long sinceMs) {
        /** Neither a busy leader that keeps up nor one that works off a large backlog is behind. */
        boolean remains(TierStatus now) {
            return now.uploadedEnd() < endOffset && now.lag().bytes() >= bytes;
        }
    }

    /**
     * Raises nothing before the first update.
     *
     * @param whyNotInForce what keeps the feature out of force, with the remedy
     * @param msUntilFull of a log directory; {@link Long#MAX_VALUE} if it does not fill
     * @param deletionFailure why the objects of a deleted topic stay, as a clause
     */
    public TierAlarms(
            Alarms alarms,
            Clock clock,
            Supplier<Optional<String>> whyNotInForce,
            ToLongFunction<String> msUntilFull,
            Supplier<Optional<String>> deletionFailure) {
        this.alarms = alarms;
        this.clock = clock;
        this.whyNotInForce = whyNotInForce;
        this.msUntilFull = msUntilFull;
        this.deletionFailure = deletionFailure;
    }

    /** Judges all tiered replicas of the broker; {@code delayMs} is how long a failure may last without an alarm. */
    public void update(List<TierStatus> replicas, long delayMs) {
        long nowMs = clock.monotonicMs();
        Map<TopicPartition, Long> failing = new HashMap<>();
        Map<TopicPartition, Backlog> waiting = new HashMap<>();
        List<TierStatus> failed = new ArrayList<>();
        List<TierStatus> behind = new ArrayList<>();
        List<TierStatus> lost = new ArrayList<>();
        for (TierStatus replica : replicas) {
            TopicPartition id = replica.partition();
            if (replica.failure() != null && replica.failure().isLoss()) {
                lost.add(replica);
                continue;
            } else if (replica.failure() != null) {
                long sinceMs = failingSinceMs.getOrDefault(id, nowMs);
                failing.put(id, sinceMs);
                if (nowMs - sinceMs >= delayMs) {
                    failed.add(replica);
                }
            }
            if (replica.state() == TierStatus.State.TIERED && replica.lag().segments() > 0) {
                Backlog before = backlogs.get(id);
                Backlog backlog = before != null && before.remains(replica)
                        ? before
                        : new Backlog(replica.sealedEnd(), replica.lag().bytes(), nowMs);
                waiting.put(id, backlog);
                int delays = msUntilFull.applyAsLong(replica.logDir()) < URGENT_MS ? 1 : LAG_DELAYS;
                if (nowMs > backlog.sinceMs() && (nowMs - backlog.sinceMs()) / delays >= delayMs) {
                    behind.add(replica);
                }
            }
        }
        failingSinceMs = failing;
        backlogs = waiting;
        Optional<String> deletion = deletionFailure.get();
        deletionFailingSinceMs = deletion.isPresent() ? Math.min(deletionFailingSinceMs, nowMs) : Long.MAX_VALUE;
        reportFailures(failed, deletion.filter(reason -> nowMs - deletionFailingSinceMs >= delayMs));
        behind.removeAll(new HashSet<>(failed));
        reportLag(behind);
        reportLosses(lost);
    }

    private void reportLosses(List<TierStatus> lost) {
        if (lost.isEmpty()) {
            alarms.clear(LOST);
            return;
        }
        alarms.raise(
                LOST,
                Alarm.Level.WARNING,
                "the bucket lacks records of " + named(lost) + ": "
                        + requireNonNull(lost.get(0).failure()).reason(),
                "Check " + RemoteConfig.URL
                        + " and the bucket's lifecycle rules. moldau log audit lists the objects, and uploads again what a disk has; put the others back from a backup or from earlier versions.");
    }

    private void reportFailures(List<TierStatus> failed, Optional<String> deletion) {
        if (failed.isEmpty()) {
            deletion.ifPresentOrElse(
                    problem -> alarms.raise(
                            FAILING,
                            Alarm.Level.WARNING,
                            problem,
                            "Repair the bucket or the way to it; the controller keeps trying."),
                    () -> alarms.clear(FAILING));
            return;
        }
        alarms.raise(
                FAILING,
                Alarm.Level.WARNING,
                "for " + named(failed) + " " + failed.get(0).problem() + outlook(failed),
                "Repair the bucket or the way to it; the broker keeps trying, and keeps on its disks what it cannot upload. The relation tiered_replicas has every failure.");
    }

    private void reportLag(List<TierStatus> behind) {
        if (behind.isEmpty()) {
            alarms.clear(LAGGING);
            return;
        }
        long megabytes = behind.stream().mapToLong(each -> each.lag().bytes()).sum() / 1_000_000;
        alarms.raise(
                LAGGING,
                Alarm.Level.WARNING,
                "the uploads of " + named(behind) + " are " + (megabytes == 0 ? "less than 1" : megabytes)
                        + " MB behind, and do not catch up" + outlook(behind),
                whyNotInForce
                        .get()
                        .map(reason -> "No broker uploads: " + reason + ".")
                        .orElse(
                                "Check the speed of the bucket and remote.log.manager.copy.max.bytes.per.second. An open transaction holds uploads back as well: moldau txn find-hanging."));
    }

    private static String named(List<TierStatus> replicas) {
        return replicas.get(0).partition() + (replicas.size() == 1 ? "" : " and " + (replicas.size() - 1) + " more");
    }

    /** How long the disk lasts that fills first. */
    private String outlook(List<TierStatus> replicas) {
        String logDir = replicas.stream()
                .map(TierStatus::logDir)
                .min(Comparator.comparingLong(msUntilFull))
                .orElseThrow();
        long ms = msUntilFull.applyAsLong(logDir);
        return ms == Long.MAX_VALUE
                ? "; no growth of the disk is measured so far"
                : "; at the present growth " + logDir + " is full in " + rounded(Duration.ofMillis(ms));
    }

    private static String rounded(Duration time) {
        if (time.toDays() >= 2) {
            return time.toDays() + " days";
        }
        return time.toHours() >= 2 ? time.toHours() + " hours" : time.toMinutes() + " min";
    }
}
