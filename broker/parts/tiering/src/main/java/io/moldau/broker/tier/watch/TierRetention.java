package io.moldau.broker.tier.watch;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.SegmentRetention;
import io.moldau.broker.log.SegmentRetention.Reason;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.upload.RemoteRetention;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.message.DescribeRetentionResponse.PartitionTiers;
import io.moldau.protocol.message.DescribeRetentionResponse.RetentionSegment;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Explains the retention of a partition in both tiers. On the partition's loop. */
public final class TierRetention {
    /** How long an explanation waits for the bucket. */
    private static final long MAX_WAIT_MS = 5_000;

    private TierRetention() {}

    /** The replica's partition in the bucket, if its topic is tiered or its records have not returned. */
    private static @Nullable TieredReplica replicaOf(Log log) {
        return (log.tier().hasRemoteRecords() || TopicTiering.of(log.config()).enabled())
                        && log.tier().remote() instanceof TieredReplica replica
                ? replica
                : null;
    }

    /** The tiers of a log as one row; none if it is not tiered. Sends no request. */
    public static List<PartitionTiers> tiers(Log log) {
        TieredReplica replica = replicaOf(log);
        if (replica == null) {
            return List.of();
        }
        TierStatus status = TierStatus.of(replica);
        TierStatus.Remote remote = status.remote();
        return List.of(new PartitionTiers(
                status.state().word(),
                status.logStartOffset(),
                status.localStartOffset(),
                status.uploadedEnd(),
                status.localBytes(),
                remote == null ? -1 : remote.bytes(),
                remote == null ? -1 : remote.segments(),
                status.lag().bytes(),
                status.problem()));
    }

    /** Passes on the decisions for the segments in the bucket: none if no record is only there, or if it does not answer in time. */
    public static void readRemote(Log log, long nowMs, Consumer<List<SegmentRetention>> done) {
        TieredReplica replica = log.tier().hasRemoteRecords() ? replicaOf(log) : null;
        if (replica == null) {
            done.accept(List.of());
            return;
        }
        CompletableFuture<List<SegmentRetention>> found = new CompletableFuture<>();
        Loop.Timer timer = replica.loop().schedule(MAX_WAIT_MS, () -> found.complete(List.of()));
        var unused = RemoteRetention.explain(replica, nowMs)
                .whenComplete((segments, error) -> found.complete(error == null ? segments : List.of()));
        var unusedPassed = found.thenAccept(segments -> {
            timer.cancel();
            done.accept(segments);
        });
    }

    /**
     * Every segment of a partition, oldest first: those that only the bucket has, and then the local ones. May wait for the disk.
     *
     * @param remote from {@link #readRemote}
     */
    public static List<RetentionSegment> explain(Log log, List<SegmentRetention> remote, long nowMs) {
        List<SegmentRetention> local = log.segmentRetention(nowMs);
        List<RetentionSegment> all = new ArrayList<>();
        long border = log.localStartOffset();
        boolean isBehind = false;
        long dueMs = -1;
        long explainedEnd = log.logStartOffset();
        if (!log.head().isSettled() && replicaOf(log) != null) {
            // The bucket may have records below the start, which then return.
            isBehind = true;
            all.add(unread(log.orderedStartOffset(), explainedEnd));
        }
        for (SegmentRetention each : remote) {
            if (each.baseOffset() < border) {
                explainedEnd = Math.min(each.endOffset(), border);
                isBehind |= !each.reason().isDeletable();
                dueMs = Math.max(dueMs, each.dueMs());
                all.add(row(each, isBehind, dueMs)
                        .endOffset(explainedEnd)
                        .localReason("REMOTE_ONLY")
                        .build());
            }
        }
        if (explainedEnd < border) {
            isBehind = true;
            all.add(unread(explainedEnd, border));
        }
        OffsetRange missing = replicaOf(log) == null ? null : log.head().missing();
        TopicTiering tiering = TopicTiering.of(log.config());
        List<Long> appendedMs = log.describeSegments(Segment::lastAppendMs);
        long restBytes = log.sizeInBytes();
        long localDueMs = -1;
        for (int i = 0; i < local.size(); i++) {
            SegmentRetention each = local.get(i);
            if (missing != null && each.endOffset() <= missing.end()) {
                all.add(unread(each.baseOffset(), each.endOffset()));
                continue;
            }
            RetentionSegment.Builder row = row(each, isBehind, dueMs);
            restBytes -= each.sizeInBytes();
            if (tiering.enabled()) {
                if (tiering.localMaxAgeMs() >= 0) {
                    long ageStartMs = Math.min(each.ageStartMs(), appendedMs.get(i));
                    localDueMs = Math.max(
                            localDueMs, ageStartMs + Math.min(tiering.localMaxAgeMs(), Long.MAX_VALUE - ageStartMs));
                }
                long bytesUntilDue =
                        tiering.localMaxBytes() < 0 ? -1 : Math.max(0, tiering.localMaxBytes() - restBytes);
                boolean isDue = bytesUntilDue == 0 || (localDueMs >= 0 && localDueMs < nowMs);
                row.localDueMs(localDueMs)
                        .localBytesUntilDue(bytesUntilDue)
                        .localReason(i == local.size() - 1 ? "ACTIVE" : whyLocal(log, each, tiering, isDue));
            }
            all.add(row.build());
        }
        return all;
    }

    /** Its size and times are unknown, not zero. */
    private static RetentionSegment unread(long baseOffset, long endOffset) {
        return new RetentionSegment(baseOffset, endOffset, 0, -1, -1, "BUCKET_UNREAD", -1, -1, "REMOTE_ONLY", -1, -1);
    }

    private static String whyLocal(Log log, SegmentRetention sealed, TopicTiering tiering, boolean isDue) {
        if (sealed.endOffset() <= log.tier().uploadedEnd()) {
            return isDue ? "DUE" : "WITHIN_LIMITS";
        } else if (tiering.copyDisabled()) {
            return "UPLOADS_PAUSED";
        }
        return sealed.endOffset() > log.lastStableOffset() ? "NOT_STABLE" : "NOT_UPLOADED";
    }

    /** A segment goes after all older ones: {@code isBehind} if one of these stays, and not before {@code dueMs}. */
    private static RetentionSegment.Builder row(SegmentRetention segment, boolean isBehind, long dueMs) {
        Reason reason = isBehind && segment.reason().isDeletable() ? Reason.BEHIND_OLDER : segment.reason();
        return RetentionSegment.builder()
                .baseOffset(segment.baseOffset())
                .endOffset(segment.endOffset())
                .sizeInBytes(segment.sizeInBytes())
                .maxTimestampMs(segment.maxTimestampMs())
                .ageStartMs(segment.ageStartMs())
                .reason(reason.name())
                .dueMs(Math.max(dueMs, segment.dueMs()))
                .bytesUntilDue(segment.bytesUntilDue());
    }
}
