package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Compares the bucket's segments with a leader's log by their checksums: a copy of the cluster writes other records under
 * the same leader epochs. On the partition's loop; used once.
 */
final class ContentCheck {

    private final TieredReplica replica;
    private final Log log;

    ContentCheck(TieredReplica replica) {
        this.replica = replica;
        this.log = replica.log();
    }

    /**
     * The offset up to which the manifest has this log's records. A segment that begins below the disk's first is the log's:
     * records leave a disk only while the cluster is the sole writer.
     *
     * @param limit up to which the leader epochs agree
     */
    CompletableFuture<Long> sameEnd(Manifest manifest, long limit) {
        return replica.objects().allSegments(manifest).thenCompose(all -> {
            List<RemoteSegment> doubtful = all.stream()
                    .filter(each -> each.baseOffset() >= log.head().firstStoredOffset() && each.baseOffset() < limit)
                    .toList();
            return doubtful.isEmpty() ? completedFuture(limit) : search(doubtful, doubtful.size() - 1, limit);
        });
    }

    /** Histories part once, so an equal segment vouches for those before it. Mostly the last one is equal. */
    private CompletableFuture<Long> search(List<RemoteSegment> segments, int index, long limit) {
        RemoteSegment segment = segments.get(index);
        return isInLog(segment, limit).thenCompose(same -> {
            List<RemoteSegment> rest = same ? segments.subList(index + 1, segments.size()) : segments.subList(0, index);
            return rest.isEmpty()
                    ? completedFuture(same ? segment.endOffset() : segment.baseOffset())
                    : search(rest, rest.size() / 2, limit);
        });
    }

    private CompletableFuture<Boolean> isInLog(RemoteSegment segment, long limit) {
        OffsetRange served = segment.offsets().from(log.localStartOffset());
        if (segment.endOffset() > Math.min(limit, log.endOffset()) || replica.hasEnded()) {
            return completedFuture(false);
        } else if (served.isEmpty() || served.equals(segment.offsets())) {
            return served.isEmpty() ? completedFuture(true) : LocalBytes.hasAll(replica, List.of(segment));
        }
        // The log's start lies within the segment, so only the object's end can be compared.
        var local = new LocalBytes(replica, served);
        long from = segment.sizeInBytes() - local.size();
        return from < 0 || local.size() == 0
                ? completedFuture(false)
                : local.whileOpen(local::checksum)
                        .thenCompose(crc -> replica.objects()
                                .checksumOf(segment, from, local.size())
                                .thenApply(OptionalLong.of(crc)::equals));
    }
}
