package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Shows that the records of an orphan are deleted by an order, or that the disk or the listed segments have them. On the
 * partition's loop; for one {@link Sweep}.
 */
final class OrphanProof {
    private final TieredReplica replica;
    private final RemotePartition objects;
    private final Log log;
    private final Manifest manifest;
    private final Map<Long, List<RemoteSegment>> listedByBase;
    private final List<RemoteSegment> lost;

    /**
     * @param listed the manifest's segments, also those that are set aside
     * @param present the names of the partition's objects
     */
    OrphanProof(TieredReplica replica, Manifest manifest, List<RemoteSegment> listed, Set<String> present) {
        this.lost = listed.stream()
                .filter(each -> !present.contains(each.name() + SegmentFiles.LOG))
                .toList();
        this.replica = replica;
        this.objects = replica.objects();
        this.log = replica.log();
        this.manifest = manifest;
        this.listedByBase = listed.stream().collect(Collectors.groupingBy(RemoteSegment::baseOffset));
    }

    /** Whether the only segment of a history may be deleted. */
    CompletableFuture<Boolean> mayGo(SegmentChain orphan) {
        RemoteSegment segment = orphan.segments().get(0);
        if (segment.endOffset() <= manifest.orderedStart()) {
            return completedFuture(true);
        }
        return hasCopy(segment, segment.baseOffset(), 0)
                .thenApply(copied -> copied || (!isComparable(segment) && hasSameEpochs(orphan)));
    }

    /** Whether the bytes from the batch at an offset and a position on exist elsewhere. Leaders roll at other offsets. */
    private CompletableFuture<Boolean> hasCopy(RemoteSegment orphan, long offset, long position) {
        long rest = orphan.sizeInBytes() - position;
        CompletableFuture<Boolean> found = rest == 0 ? completedFuture(true) : isOnDisk(orphan, offset, position);
        for (RemoteSegment other : listedByBase.getOrDefault(offset, List.of())) {
            found = found.thenCompose(
                    earlier -> earlier ? completedFuture(true) : continuesIn(other, orphan, position));
        }
        return found;
    }

    private CompletableFuture<Boolean> continuesIn(RemoteSegment other, RemoteSegment orphan, long position) {
        long bytes = Math.min(orphan.sizeInBytes() - position, other.sizeInBytes());
        return checksumOf(orphan, position, bytes)
                .thenCombine(
                        objects.checksumOf(other, 0, bytes), (own, listed) -> own.isPresent() && own.equals(listed))
                .thenCompose(
                        same -> same ? hasCopy(orphan, other.endOffset(), position + bytes) : completedFuture(false));
    }

    private CompletableFuture<Boolean> isOnDisk(RemoteSegment orphan, long offset, long position) {
        if (offset < log.localStartOffset() || offset >= orphan.endOffset()) {
            return completedFuture(false);
        }
        return checksumOf(orphan, position, orphan.sizeInBytes() - position)
                .thenCompose(crc -> crc.isEmpty()
                        ? completedFuture(false)
                        : LocalBytes.has(replica, orphan.offsets().from(offset), crc.getAsLong()));
    }

    private CompletableFuture<OptionalLong> checksumOf(RemoteSegment orphan, long position, long bytes) {
        return bytes == orphan.sizeInBytes()
                ? completedFuture(OptionalLong.of(orphan.crc32c()))
                : objects.checksumOf(orphan, position, bytes);
    }

    /** Whether the log's own records at these offsets would have the same bytes, from a known position on. */
    private boolean isComparable(RemoteSegment orphan) {
        return !log.compaction().mayHaveGaps()
                && orphan.baseOffset() >= log.logStartOffset()
                && (orphan.baseOffset() >= log.localStartOffset() || listedByBase.containsKey(orphan.baseOffset()));
    }

    private boolean hasSameEpochs(SegmentChain orphan) {
        long end = orphan.endOffset();
        return end <= log.endOffset()
                && orphan.baseOffset() >= manifest.assumedStart()
                && lost.stream()
                        .noneMatch(each ->
                                each.offsets().overlaps(orphan.segments().get(0).offsets()))
                && Math.min(end, log.localStartOffset()) <= Math.max(manifest.endOffset(), log.orderedStartOffset())
                && Lineage.commonEnd(log.epochs().entries(), orphan.epochs(), end) == end;
    }
}
