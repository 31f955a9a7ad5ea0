package io.moldau.broker.tier.read;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds the segments of one partition in the bucket. It keeps using a manifest until that lacks an offset, belongs to
 * another history than the log, or names an object that is gone; or until more records leave the disk.
 * On the partition's loop.
 */
final class RemoteSegmentFinder {
    /** The heap of a segment's or a page's entry. */
    private static final int ENTRY_BYTES = 160;

    /** Consecutive segments. */
    record Listing(ManifestHistory lineage, List<RemoteSegment> segments) {}

    private final Log log;
    private final RemotePartition objects;
    private final ObjectCache cache;
    private final int chunkBytes;

    /** The local start offset at the last request for the manifest. */
    private long border = -1;

    RemoteSegmentFinder(Log log, RemotePartition objects, ObjectCache cache, int chunkBytes) {
        this.log = log;
        this.objects = objects;
        this.cache = cache;
        this.chunkBytes = chunkBytes;
    }

    RemotePartition objects() {
        return objects;
    }

    /** A manifest of this log's history that reaches beyond an offset. */
    CompletableFuture<Manifest> manifestWith(long offset) {
        return manifest().thenCompose(known -> {
            if (defect(known, offset) == null) {
                return CompletableFuture.completedFuture(known);
            }
            forgetManifest();
            return manifest().thenApply(fresh -> {
                String defect = defect(fresh, offset);
                if (defect != null) {
                    throw failure(defect);
                }
                return fresh;
            });
        });
    }

    private @Nullable String defect(Manifest manifest, long offset) {
        long start = !manifest.pages().isEmpty()
                ? manifest.pages().get(0).baseOffset()
                : manifest.segments().isEmpty()
                        ? manifest.endOffset()
                        : manifest.segments().get(0).baseOffset();
        if (offset < start || offset >= manifest.endOffset()) {
            return "lists offsets " + start + " to " + manifest.endOffset() + ", not " + offset;
        }
        return ManifestHistory.of(manifest).isOf(log) ? null : "has other leader epochs than the log";
    }

    private CompletableFuture<Manifest> manifest() {
        if (border != log.localStartOffset()) {
            // Above its border a manifest may list the segments of a copy of the cluster, under the same leader epochs.
            border = log.localStartOffset();
            forgetManifest();
        }
        return cache.get(
                objects.key(RemotePartition.MANIFEST),
                () -> objects.manifest().thenApply(stored -> {
                    if (stored == null) {
                        throw failure("is missing");
                    }
                    return stored.manifest();
                }),
                manifest -> (long) ENTRY_BYTES
                        * (manifest.pages().size()
                                + manifest.segments().size()
                                + manifest.epochs().size()));
    }

    private ApiException failure(String defect) {
        return new ApiException(ErrorCode.KAFKA_STORAGE_ERROR, objects.key(RemotePartition.MANIFEST) + " " + defect);
    }

    void forgetManifest() {
        cache.forget(objects.key(RemotePartition.MANIFEST));
    }

    /** The segment with an offset, and those after it that take no further request. */
    CompletableFuture<Listing> from(long offset) {
        return manifestWith(offset)
                .thenCompose(manifest -> from(manifest, offset, Long.MIN_VALUE).thenApply(segments -> {
                    if (segments.isEmpty() || segments.get(0).baseOffset() > offset) {
                        throw failure("lists no segment with offset " + offset);
                    }
                    return new Listing(ManifestHistory.of(manifest), segments);
                }));
    }

    /** The segments that end after an offset, of the first page that has such and reaches a timestamp. */
    CompletableFuture<List<RemoteSegment>> from(Manifest manifest, long offset, long timestamp) {
        return manifest.pages().stream()
                .filter(page -> page.endOffset() > offset && page.maxTimestampMs() >= timestamp)
                .findFirst()
                .map(this::segmentsOf)
                .orElseGet(() -> CompletableFuture.completedFuture(manifest.segments()))
                .thenApply(segments -> segments.stream()
                        .dropWhile(segment -> segment.endOffset() <= offset)
                        .toList());
    }

    CompletableFuture<List<RemoteSegment>> segmentsOf(ManifestPage page) {
        return cache.get(
                objects.key(page.name()),
                () -> objects.segmentsOf(page),
                segments -> (long) ENTRY_BYTES * segments.size());
    }

    CompletableFuture<SegmentMap> mapOf(RemoteSegment segment) {
        return cache.get(
                objects.key(segment, SegmentFiles.OFFSET_INDEX), () -> readMap(segment), SegmentMap::heapBytes);
    }

    void forgetMap(RemoteSegment segment) {
        cache.forget(objects.key(segment, SegmentFiles.OFFSET_INDEX));
    }

    private CompletableFuture<SegmentMap> readMap(RemoteSegment segment) {
        CompletableFuture<List<AbortedTransaction>> aborted = objects.abortedIn(segment);
        return index(segment, SegmentFiles.OFFSET_INDEX)
                .thenCombine(
                        aborted,
                        (index, transactions) -> new SegmentMap(
                                objects.key(segment, SegmentFiles.LOG), segment, index, transactions, chunkBytes));
    }

    /** An index is a hint. It counts as empty if it is missing or damaged, or if the segment is one chunk anyway. */
    CompletableFuture<ByteBuffer> index(RemoteSegment segment, String suffix) {
        if (segment.sizeInBytes() <= SegmentMap.largestChunk(chunkBytes)) {
            return CompletableFuture.completedFuture(ByteBuffer.allocate(0));
        }
        return objects.readIfIntact(segment, suffix).thenApply(found -> ByteBuffer.wrap(found.orElse(new byte[0])));
    }
}
