package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.runtime.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Deletes a replica's segments that are beyond the topic's local limits, once the bucket has shown them. */
final class LocalRetention implements Duty {
    /** A follower that waits for an upload reads the manifest after doubling pauses, up to this many passes. */
    private static final int MAX_PAUSE_PASSES = 120;

    /** A proof reads the segments, and uploads wait meanwhile. So a step takes one segment, or up to this many bytes. */
    private static final long STEP_BYTES = 64 << 20;

    private final TieredReplica replica;
    private final Log log;
    private final Wakeup wakeup;
    private final CopyProof proof;

    /** Whether the last step has ended without a proof. */
    private boolean unproven;

    /** The end of the segments that were due at the last read, and the pause after it on the monotonic clock. */
    private long askedEnd = -1;

    /** Counts the changes that found tiering off: a manifest that was requested before one may be emptied since. */
    private int interruptions;

    /** The segments that wait for a renewal of the writer's token, and their last append on the monotonic clock. */
    private long awaitingEnd = -1;

    private long awaitingSinceMs;
    private long pauseMs;
    private long pausedUntilMs;

    private record Local(long endOffset, int sizeInBytes, long lastAppendMs, long ageStartMs) {
        /** A timestamp in the future must not keep a segment, and all after it, on the disk. */
        static Local of(Segment segment) {
            long timestamp = segment.knownMaxTimestamp();
            return new Local(
                    segment.endOffset(),
                    segment.sizeInBytes(),
                    segment.lastAppendMs(),
                    timestamp < 0 ? segment.lastAppendMs() : Math.min(timestamp, segment.lastAppendMs()));
        }
    }

    LocalRetention(TieredReplica replica, CopyProof proof) {
        this.proof = proof;
        this.replica = replica;
        this.log = replica.log();
        this.wakeup = new Wakeup(replica);
    }

    @Override
    public String name() {
        return "deleting uploaded segments";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        if (!Tiering.isOn(replica)) {
            return null;
        }
        List<Local> segments = log.describeSegments(Local::of);
        long firstEnd = segments.get(0).endOffset();
        long dueEnd = dueEnd(segments);
        if (dueEnd < firstEnd) {
            sealIfIdle(segments);
            return null;
        } else if (dueEnd <= log.logStartOffset()) {
            return null; // they go without a proof
        } else if (firstEnd > Math.min(log.highWatermark(), log.recoveryPoint()) || !isWorthReading(firstEnd, dueEnd)) {
            return null;
        }
        long allowedEnd = Math.min(dueEnd, renewedEnd(segments, dueEnd));
        if (allowedEnd < firstEnd) {
            wakeup.after(replica.ports().config().get().retryMs());
            return null;
        }
        int truncations = log.integrity().truncations();
        int interruptionsBefore = interruptions;
        BooleanSupplier holds = () -> Tiering.isOn(replica)
                && interruptions == interruptionsBefore
                && truncations == log.integrity().truncations();
        return replica.manifests().read().thenCompose(manifest -> {
            pause(dueEnd);
            unproven = false;
            return manifest != null && holds.getAsBoolean()
                    ? deleteProven(manifest, allowedEnd, holds)
                    : completedFuture(0);
        });
    }

    /** The end of the oldest sealed segments that are beyond a limit; -1 if there are none. */
    private long dueEnd(List<Local> segments) {
        TopicTiering limits = TopicTiering.of(log.config());
        long nowMs = replica.ports().clock().wallMs();
        long restBytes = log.sizeInBytes();
        long end = -1;
        for (Local each : segments.subList(0, segments.size() - 1)) {
            restBytes -= each.sizeInBytes();
            boolean old = limits.localMaxAgeMs() >= 0 && nowMs - each.ageStartMs() > limits.localMaxAgeMs();
            if (!old && (limits.localMaxBytes() < 0 || restBytes < limits.localMaxBytes())) {
                break;
            }
            end = each.endOffset();
        }
        return end;
    }

    /**
     * The end of the due segments whose records are older than the writer's token; -1 until there are such. A copy of the
     * cluster that lacks those records then lacks the token, and cannot replace them in the bucket.
     */
    private long renewedEnd(List<Local> segments, long dueEnd) {
        if (awaitingEnd < segments.get(0).endOffset()) {
            long lastAppendMs = segments.stream()
                    .takeWhile(each -> each.endOffset() <= dueEnd)
                    .mapToLong(Local::lastAppendMs)
                    .max()
                    .orElseThrow();
            Clock clock = replica.ports().clock();
            awaitingEnd = dueEnd;
            awaitingSinceMs = clock.monotonicMs() - Math.max(0, clock.wallMs() - lastAppendMs);
        }
        return replica.ports().writer().hasRenewedSince(awaitingSinceMs) ? awaitingEnd : -1;
    }

    /** The last records of an idle partition leave the disk as well. */
    private void sealIfIdle(List<Local> segments) {
        TopicTiering limits = TopicTiering.of(log.config());
        long idleMs = replica.ports().clock().wallMs() - log.lastAppendMs();
        if (segments.size() == 1
                && segments.get(0).sizeInBytes() > 0
                && !limits.copyDisabled()
                && limits.localMaxAgeMs() >= 0
                && idleMs
                        > Math.max(
                                limits.localMaxAgeMs(),
                                replica.ports().config().get().intervalMs())) {
            log.integrity().seal(log.config().segments());
        }
    }

    /** A leader knows how far the uploads have come; a follower has to ask. */
    private boolean isWorthReading(long firstEnd, long dueEnd) {
        if (replica.manifests().leaderEpoch() >= 0) {
            Manifest claimed = replica.manifests().claimed();
            return claimed != null && provenEnd(claimed) >= firstEnd;
        }
        return unproven || dueEnd != askedEnd || isPauseOver();
    }

    private boolean isPauseOver() {
        long leftMs = pausedUntilMs - replica.ports().clock().monotonicMs();
        if (leftMs > 0) {
            wakeup.after(leftMs);
        }
        return leftMs <= 0;
    }

    private void pause(long dueEnd) {
        RemoteConfig config = replica.ports().config().get();
        long longestMs = Math.min(config.intervalMs(), Integer.MAX_VALUE) * MAX_PAUSE_PASSES;
        pauseMs = Math.min(longestMs, dueEnd == askedEnd ? 2 * pauseMs : config.retryMs());
        pausedUntilMs = replica.ports().clock().monotonicMs() + pauseMs;
        askedEnd = dueEnd;
    }

    /** The offset up to which a manifest has this log's records from their start; -1 if it has not. */
    private long provenEnd(Manifest manifest) {
        return manifest.clusterId().equals(replica.ports().clusterId())
                        && replica.manifests().rival() == null
                        && manifest.segmentCount() > 0
                        && !manifest.releasing()
                        && manifest.startOffset() <= log.logStartOffset()
                ? Lineage.commonEnd(log, manifest)
                : -1;
    }

    private CompletableFuture<Integer> deleteProven(Manifest manifest, long dueEnd, BooleanSupplier holds) {
        long provenEnd = provenEnd(manifest);
        if (provenEnd < 0) {
            return completedFuture(0);
        }
        log.tier().setUploadedEnd(provenEnd);
        long limit = Math.min(dueEnd, provenEnd);
        long end = -1;
        long bytes = 0;
        for (Local each : log.describeSegments(Local::of)) {
            if (each.endOffset() <= limit && bytes < STEP_BYTES) {
                end = each.endOffset();
                bytes += each.sizeInBytes();
            }
        }
        unproven = true;
        return proof.upTo(manifest, end).thenCompose(shown -> {
            String objection = shown.objection();
            unproven = objection != null;
            return (holds.getAsBoolean() ? delete(manifest, shown.endOffset(), holds) : completedFuture(0))
                    .thenCompose(deleted -> objection == null
                            ? completedFuture(deleted)
                            : failedFuture(new LostRecordsException(objection + "; the disk keeps its segments")));
        });
    }

    private CompletableFuture<Integer> delete(Manifest manifest, long endOffset, BooleanSupplier holds) {
        Supplier<CompletableFuture<Boolean>> stillProven =
                () -> proof.stillExist(manifest, endOffset).thenApply(exist -> exist && holds.getAsBoolean());
        return log.tier()
                .deleteLocalBelow(endOffset, log.config().segments(), stillProven)
                .thenApply(deleted -> {
                    if (deleted > 0) {
                        // The uploads move, so the next ones are near.
                        pauseMs =
                                Math.min(pauseMs, replica.ports().config().get().retryMs());
                        pausedUntilMs = replica.ports().clock().monotonicMs() + pauseMs;
                    }
                    return deleted;
                });
    }

    @Override
    public void onChange() {
        askedEnd = -1;
        awaitingEnd = -1;
        if (!TopicTiering.of(log.config()).enabled()) {
            interruptions++;
        }
    }
}
