package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/**
 * Compares the bucket's segments with a leader's log by their checksums: a copy of the cluster writes other records under
 * the same leader epochs. On the partition's loop; used once.
 */
final class ContentCheck {
    /** A step occupies a background thread, for which flushes may wait. */
    private static final int STEP_BYTES = 4 << 20;

    private final TieredReplica replica;
    private final Log log;
    private final int leaderEpoch;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer buffer = ByteBuffer.allocate(64 * 1024);

    ContentCheck(TieredReplica replica) {
        this.replica = replica;
        this.log = replica.log();
        this.leaderEpoch = replica.manifests().leaderEpoch();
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
                    .filter(each -> each.baseOffset() >= log.localStartOffset() && each.baseOffset() < limit)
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
        if (segment.endOffset() > limit || segment.baseOffset() < log.logStartOffset()) {
            return completedFuture(false);
        }
        crc.reset();
        return sum(segment.baseOffset(), segment.endOffset()).thenApply(done -> crc.getValue() == segment.crc32c());
    }

    /** Adds the batches between two offsets. Another replica may have uploaded them, whose segments end elsewhere. */
    private CompletableFuture<Boolean> sum(long from, long end) {
        if (from >= end) {
            return completedFuture(true);
        } else if (replica.manifests().leaderEpoch() != leaderEpoch) {
            return failedFuture(new IOException("the leader has changed"));
        }
        long next = log.describeSegments(Segment::endOffset).stream()
                .filter(each -> each > from)
                .reduce(end, Math::min);
        LogSlice slice = log.read(from, Integer.MAX_VALUE, next, true);
        var read = new CompletableFuture<Boolean>();
        read(slice, 0, read);
        return read.whenComplete((done, error) -> slice.close()).thenCompose(done -> sum(next, end));
    }

    private void read(LogSlice slice, int from, CompletableFuture<Boolean> read) {
        int end = from + Math.min(STEP_BYTES, slice.sizeInBytes() - from);
        replica.ports().background().run(() -> add(slice, from, end), replica.loop(), (added, error) -> {
            if (error != null) {
                read.completeExceptionally(error);
            } else if (end < slice.sizeInBytes()) {
                read(slice, end, read);
            } else {
                read.complete(true);
            }
        });
    }

    /** Blocks. */
    private boolean add(LogSlice slice, int from, int end) throws IOException {
        for (long at = from; at < end; at += buffer.capacity()) {
            slice.read((int) at, buffer.clear());
            crc.update(buffer.flip());
        }
        return true;
    }
}
