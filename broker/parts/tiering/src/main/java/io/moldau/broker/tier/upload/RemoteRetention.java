package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.Retention;
import io.moldau.broker.log.SegmentRetention;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentExtent;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.config.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A leader's retention in the bucket. It raises the log start offset past the segments that are beyond the topic's
 * limits. The manifest follows the ordered start, which DeleteRecords raises as well, and then the objects go.
 */
public final class RemoteRetention implements Duty {
    private final TieredReplica replica;
    private final Log log;
    private final Orphans orphans;
    private final UploadMeter meter;

    /** The first segment of a page, so that a pass needs no request to see that nothing is due. */
    private @Nullable Oldest oldest;

    /** The local segment inside of which the bucket ends, so that a pass reads no file either. */
    private @Nullable Shared shared;

    private record Oldest(ManifestPage page, RemoteSegment segment) {}

    private record Shared(SegmentExtent segment, long end, long bytes) {}

    RemoteRetention(TieredReplica replica, Orphans orphans, UploadMeter meter) {
        this.replica = replica;
        this.log = replica.log();
        this.orphans = orphans;
        this.meter = meter;
    }

    /** What retention does with each segment in the bucket, oldest first. On the partition's loop; reads all pages. */
    public static CompletableFuture<List<SegmentRetention>> explain(TieredReplica replica, long nowMs) {
        return replica.objects()
                .manifest()
                .thenCompose(stored -> stored == null
                        ? completedFuture(List.<SegmentRetention>of())
                        : replica.objects()
                                .allSegments(stored.manifest())
                                .thenApply(segments -> decide(
                                                replica.log(),
                                                sizeInBytes(replica.log(), stored.manifest()),
                                                segments,
                                                nowMs)
                                        .toList()));
    }

    private static Stream<SegmentRetention> decide(Log log, long totalBytes, List<RemoteSegment> oldest, long nowMs) {
        var retention =
                new Retention(log.config().retention(), log.logStartOffset(), Long.MAX_VALUE, nowMs, totalBytes);
        return oldest.stream()
                .map(each -> retention.explainNext(
                        each.baseOffset(),
                        each.endOffset(),
                        each.sizeInBytes(),
                        each.maxTimestampMs(),
                        each.lastAppendMs()));
    }

    /**
     * The size of a partition in both tiers: the manifest's segments, and the local batches beyond their end. On the
     * partition's loop; may read a few headers.
     */
    public static long sizeInBytes(Log log, Manifest manifest) {
        return sizeInBytes(log, manifest, segment -> Uploads.bytesBelow(log, segment, manifest.endOffset()));
    }

    /** Asks {@code uploadedBytes} about a local segment inside of which the bucket ends. */
    private static long sizeInBytes(Log log, Manifest manifest, ToLongFunction<SegmentExtent> uploadedBytes) {
        long end = manifest.endOffset();
        long bytes = manifest.sizeInBytes();
        for (SegmentExtent each : log.describeSegments(Segment::extent)) {
            if (each.endOffset() > end) {
                boolean isShared = each.baseOffset() < end && end >= log.localStartOffset();
                bytes += each.logBytes() - (isShared ? uploadedBytes.applyAsLong(each) : 0);
            }
        }
        return bytes;
    }

    private long uploadedBytes(SegmentExtent segment, long end) {
        if (shared == null || shared.end() != end || !segment.continues(shared.segment())) {
            shared = new Shared(segment, end, Uploads.bytesBelow(log, segment, end));
        }
        return shared.bytes();
    }

    @Override
    public String name() {
        return "deleting remote segments";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        Manifest manifest = Tiering.claimed(replica);
        if (manifest == null || !replica.ports().writer().isOriginal()) {
            return null;
        } else if (manifest.startOffset() < log.orderedStartOffset()) {
            return follow(manifest, Math.max(manifest.startOffset(), log.orderedStartOffset()));
        }
        TopicConfig.Retention rules = log.config().retention();
        if (!rules.enabled() || (rules.maxAgeMs() < 0 && rules.maxBytes() < 0)) {
            return null;
        } else if (manifest.pages().isEmpty()) {
            long start = startAfter(manifest, manifest.segments());
            return start > log.logStartOffset() ? completedFuture(start).thenAccept(log::advanceLogStartOffset) : null;
        }
        ManifestPage page = manifest.pages().get(0);
        if (oldest != null
                && oldest.page().equals(page)
                && startAfter(manifest, List.of(oldest.segment())) <= log.logStartOffset()) {
            return null;
        }
        return replica.objects().segmentsOf(page).thenAccept(segments -> {
            oldest = new Oldest(page, segments.get(0));
            if (manifest.equals(Tiering.claimed(replica))) {
                log.advanceLogStartOffset(startAfter(manifest, segments));
            }
        });
    }

    @Override
    public boolean isWaiting() {
        return Tiering.isInCharge(replica) && replica.manifests().claimed() == null;
    }

    /** The end of those of the oldest segments that retention deletes; -1 if it keeps the first. */
    private long startAfter(Manifest manifest, List<RemoteSegment> segments) {
        long totalBytes = log.config().retention().maxBytes() < 0
                ? 0
                : sizeInBytes(log, manifest, segment -> uploadedBytes(segment, manifest.endOffset()));
        return decide(log, totalBytes, segments, replica.ports().clock().wallMs())
                .takeWhile(each -> each.reason().isDeletable())
                .mapToLong(SegmentRetention::endOffset)
                .max()
                .orElse(-1);
    }

    /** Stores a manifest without what lies below the start, and then deletes that. */
    private CompletableFuture<Void> follow(Manifest manifest, long start) {
        Manifest shorter = manifest.withOffsets(start, Math.max(start, manifest.endOffset()), manifest.epochs());
        List<ManifestPage> pages = new ArrayList<>(manifest.pages());
        List<String> keys = new ArrayList<>();
        boolean dropsPages = pages.size() > 1 && pages.get(1).baseOffset() < start;
        if (dropsPages) {
            // Their objects are left to a sweep, which need not read them.
            pages.removeIf(page -> page.endOffset() <= start);
        }

        return trimFirst(pages, shorter, keys)
                .thenCompose(trimmed ->
                        replica.manifests().write(shorter.withSegments(pages, kept(manifest.segments(), start, keys))))
                .thenCompose(written -> {
                    if (dropsPages) {
                        orphans.request();
                    }
                    meter.deleteRequested(log.partition().topic(), manifest.segmentCount() - written.segmentCount());
                    return keys.isEmpty()
                            ? completedFuture(null)
                            : replica.objects().bucket().call(store -> store.delete(keys));
                })
                .whenComplete((deleted, error) -> {
                    if (error != null) {
                        meter.deleteFailed(log.partition().topic());
                        replica.manifests().release();
                    }
                });
    }

    /** Removes the segments below the start from the first of the pages, which makes it another page or none. */
    private CompletableFuture<?> trimFirst(List<ManifestPage> pages, Manifest basis, List<String> keys) {
        if (pages.isEmpty() || pages.get(0).baseOffset() >= basis.startOffset()) {
            return completedFuture(null);
        }
        RemotePartition objects = replica.objects();
        return objects.segmentsOf(pages.get(0)).thenCompose(all -> {
            List<RemoteSegment> kept = kept(all, basis.startOffset(), keys);
            if (kept.size() == all.size()) {
                return completedFuture(null);
            }
            keys.add(objects.key(pages.get(0).name()));
            if (kept.isEmpty()) {
                pages.remove(0);
                return completedFuture(null);
            }
            return objects.putPage(ObjectNames.page(basis, replica.ports().random()), kept)
                    .thenAccept(page -> {
                        pages.set(0, page);
                        oldest = new Oldest(page, kept.get(0));
                    });
        });
    }

    /** The segments that end after the start; adds the keys of the others. */
    private List<RemoteSegment> kept(List<RemoteSegment> segments, long start, List<String> keys) {
        segments.stream()
                .filter(each -> each.endOffset() <= start)
                .forEach(each -> keys.addAll(replica.objects().keysOf(each)));
        return segments.stream().filter(each -> each.endOffset() > start).toList();
    }
}
