package io.moldau.broker.maintenance.audit;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogIntegrity.Sealed;
import io.moldau.broker.log.RemoteCopy;
import io.moldau.broker.log.RemoteLog;
import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.broker.log.recovery.SegmentRecovery;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.maintenance.audit.Finding.Result;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/**
 * Audits the sealed segments of one replica, oldest first, and repairs the damaged ones. On the partition's loop; used
 * once.
 */
final class ReplicaAudit {
    /** How often a segment is read at most: again after each repair, and after each change by the log. */
    private static final int MAX_ROUNDS = 5;

    /** Receives the results, on the partition's loop. */
    interface Listener {
        /** Bytes of this replica were read. */
        void onRead(long bytes);

        /** A segment is healthy; {@code compared} says whether another replica confirms its checksum. */
        void onHealthy(boolean compared);

        void onFinding(Finding finding);
    }

    private final AuditSteps steps;
    private final Log log;
    private final CleanerThrottle repairThrottle;
    private final SegmentRecovery rules;
    private final boolean acceptsLoss;
    private final Listener listener;
    private boolean everySegment;
    private boolean withoutCopy;

    ReplicaAudit(
            AuditSteps steps,
            CleanerThrottle repairThrottle,
            SegmentRecovery rules,
            boolean acceptsLoss,
            Listener listener) {
        this.steps = steps;
        this.log = steps.log();
        this.repairThrottle = repairThrottle;
        this.rules = rules;
        this.acceptsLoss = acceptsLoss;
        this.listener = listener;
    }

    /**
     * Audits segments that are sealed now. The future fails only for a defect of the broker.
     *
     * @param wanted {@link OffsetRange#ALL} for every segment; of any other range only the damaged and suspected ones
     */
    CompletableFuture<Void> run(OffsetRange wanted) {
        everySegment = wanted.equals(OffsetRange.ALL);
        return completedFuture(wanted)
                .thenCompose(this::auditAll)
                .thenCompose(done -> auditBucket())
                .exceptionally(error -> {
                    Throwable cause = AuditSteps.causeOf(error);
                    if (!(cause instanceof ApiException || cause instanceof AuditSteps.Outdated)) {
                        throw new CompletionException(cause);
                    }
                    if (!steps.context().isClosed() && !steps.isCancelled().getAsBoolean()) {
                        OffsetRange offsets =
                                wanted.from(log.localStartOffset()).below(log.endOffset());
                        listener.onFinding(new Finding(
                                log.partition(),
                                offsets.start(),
                                offsets,
                                Result.NOT_AUDITED,
                                String.valueOf(cause.getMessage())));
                    }
                    return null;
                });
    }

    static boolean usesBucket(Log log) {
        return log.tier().hasRemoteRecords() || TopicTiering.of(log.config()).enabled();
    }

    private CompletableFuture<Void> auditBucket() {
        RemoteLog remote =
                everySegment && usesBucket(log) && !steps.isCancelled().getAsBoolean()
                        ? log.tier().remote()
                        : null;
        RemoteCopy copy = remote == null ? null : remote.copy();
        if (copy == null) {
            return completedFuture(null);
        }
        return copy.audit().handle((losses, error) -> {
            if (error == null) {
                losses.forEach(loss -> report(
                        loss.offsets(), loss.isRepaired() ? Result.REPAIRED : Result.LOST_IN_BUCKET, loss.detail()));
            } else if (!steps.context().isClosed()) {
                report(
                        new OffsetRange(log.logStartOffset(), log.endOffset()),
                        Result.NOT_AUDITED,
                        "the bucket's objects: " + AuditSteps.causeOf(error).getMessage());
            }
            return null;
        });
    }

    private void report(OffsetRange offsets, Result result, String detail) {
        listener.onFinding(new Finding(log.partition(), offsets.start(), offsets, result, detail));
    }

    private CompletableFuture<Void> auditAll(OffsetRange wanted) {
        log.integrity().sealIfSuspected(log.config().segments());
        OffsetRange suspected = steps.quarantine().toAudit();
        OffsetRange range = wanted.below(log.integrity().sealedEnd());
        boolean coversAll = !log.isTruncating();
        return auditFrom(range, 1).thenAccept(rest -> {
            // What became suspect meanwhile may have been read before it was damaged.
            OffsetRange audited = suspected == null
                    ? wanted.below(0)
                    : suspected.from(wanted.start()).below(wanted.end());
            steps.quarantine()
                    .audited(rest.isEmpty() && coversAll ? audited : audited.below(rest.start()), withoutCopy);
        });
    }

    /** Returns the offsets that remain because their segments are not committed yet. */
    private CompletableFuture<OffsetRange> auditFrom(OffsetRange range, int round) {
        Sealed segment = log.integrity()
                .sealed(range)
                .filter(each -> everySegment || round > 1 || needsAudit(each.offsets()))
                .findFirst()
                .orElse(null);
        if (segment == null) {
            return completedFuture(range.from(log.integrity()
                    .sealed(range)
                    .mapToLong(each -> each.offsets().end())
                    .max()
                    .orElse(log.localStartOffset())));
        }
        if (round > MAX_ROUNDS) {
            throw new AuditSteps.Outdated();
        }
        return audit(segment)
                .exceptionally(error -> {
                    if (AuditSteps.causeOf(error) instanceof AuditSteps.Outdated) {
                        return false;
                    }
                    throw new CompletionException(AuditSteps.causeOf(error));
                })
                .thenCompose(done -> done || segment.offsets().end() <= log.localStartOffset()
                        ? auditFrom(range.from(segment.offsets().end()), 1)
                        : auditFrom(range.from(segment.offsets().start()), round + 1));
    }

    private boolean needsAudit(OffsetRange offsets) {
        return steps.quarantine().isDamaged(offsets) || steps.quarantine().isSuspected(offsets);
    }

    /** Returns false if the segment was replaced, so that its successor needs an audit. */
    private CompletableFuture<Boolean> audit(Sealed segment) {
        AuditSteps own = steps.on(List.of(segment));
        var check = new SegmentCheck(own, segment, rules, new TransactionReplay(log));
        return check.run(listener::onRead)
                .thenCompose(read -> {
                    // Before any wait for another replica.
                    check.defects()
                            .forEach(defect -> steps.quarantine()
                                    .update(defect.offsets().from(log.localStartOffset()), List.of(defect.offsets())));
                    return new SegmentComparison(own, check).judge();
                })
                .thenCompose(verdict -> {
                    if (verdict instanceof Verdict.Damaged damaged) {
                        return repair(own, check, damaged, true);
                    } else if (verdict instanceof Verdict.Unproven unproven) {
                        return repair(own, check, unproven.damage(), false);
                    } else if (verdict instanceof Verdict.Healthy healthy) {
                        steps.quarantine().update(segment.offsets(), List.of());
                        listener.onHealthy(healthy.compared());
                    } else if (verdict instanceof Verdict.Undecided undecided) {
                        report(check, check.served(), Result.UNDECIDED, undecided.problem());
                    }
                    return completedFuture(true);
                });
    }

    private CompletableFuture<Boolean> repair(
            AuditSteps own, SegmentCheck check, Verdict.Damaged damage, boolean proven) {
        List<OffsetRange> ranges = damage.defects().stream()
                .map(Defect::offsets)
                .filter(range -> !range.isEmpty())
                .toList();
        OffsetRange offsets = ranges.stream().reduce(OffsetRange::span).orElse(check.served());
        if (proven) {
            steps.quarantine().update(check.served().from(log.localStartOffset()), ranges);
        }
        var repair = new Repair(own.limitedBy(repairThrottle), check, damage, rules, proven && acceptsLoss);
        return repair.run().handle((installed, error) -> {
            if (error == null) {
                report(
                        check,
                        offsets,
                        repair.lost().isEmpty() ? Result.REPAIRED : Result.DROPPED,
                        damage.problem() + "; " + describe(repair));
                return false;
            }
            own.requireCurrent();
            Throwable cause = AuditSteps.causeOf(error);
            boolean isTransient =
                    cause instanceof ApiException || ReadFailure.of(cause).isTransient();
            Result result = isTransient ? Result.WAITING : Result.NO_HEALTHY_COPY;
            withoutCopy |= proven && !isTransient;
            report(check, offsets, proven ? result : Result.UNDECIDED, damage.problem() + "; " + cause.getMessage());
            return true;
        });
    }

    private static String describe(Repair repair) {
        if (!repair.lost().isEmpty()) {
            return repair.lost().stream().map(OffsetRange::toString).collect(Collectors.joining(", ", "", " are lost"));
        }
        return repair.sources().isEmpty()
                ? "written again from its own batches"
                : repair.sources().stream()
                        .map(broker -> "broker " + broker)
                        .collect(Collectors.joining(" and ", "fetched from ", ""));
    }

    private void report(SegmentCheck check, OffsetRange offsets, Result result, String detail) {
        listener.onFinding(new Finding(log.partition(), check.sealed().offsets().start(), offsets, result, detail));
    }
}
