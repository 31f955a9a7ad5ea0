package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.Quarantine;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows that the bucket has a replica's records now: the objects exist, and have the checksum of the batches on the
 * disk. A leader downloads them for that, and a follower takes the manifest's checksum. An object that is missing or
 * damaged is uploaded again, if the disk has its bytes. On the partition's loop.
 */
final class CopyProof {

    private static final Logger LOG = LoggerFactory.getLogger(CopyProof.class);

    private final TieredReplica replica;
    private final RemotePartition objects;
    private final Log log;

    /** The last segment that the log had in full, with the same bytes: its first part may leave the disk before the rest. */
    private @Nullable Compared same;

    /** The last one that differed. Damage on the disk looks the same, so the first difference asks for an audit. */
    private @Nullable Compared suspected;

    private record Compared(RemoteSegment segment, int truncations) {}

    /**
     * How far the bucket has the log's records.
     *
     * @param endOffset exclusive
     * @param objection why it is no further; null if it has all that were asked for
     */
    record Result(long endOffset, @Nullable String objection) {}

    CopyProof(TieredReplica replica) {
        this.replica = replica;
        this.objects = replica.objects();
        this.log = replica.log();
    }

    /** Checks the local records below an offset, which is at most the manifest's {@link Lineage#commonEnd}. */
    CompletableFuture<Result> upTo(Manifest manifest, long endOffset) {
        return check(manifest, endOffset, each -> objection(manifest, each));
    }

    /** Whether the objects that {@link #upTo} has shown still exist. Does not wait for the disk. */
    CompletableFuture<Boolean> stillExist(Manifest manifest, long endOffset) {
        return check(
                        manifest,
                        endOffset,
                        each -> exists(each, false)
                                .thenApply(
                                        exists -> exists ? Optional.empty() : Optional.of(each.name() + " is missing")))
                .thenApply(result -> result.objection() == null);
    }

    private CompletableFuture<Result> check(
            Manifest manifest, long endOffset, Function<RemoteSegment, CompletableFuture<Optional<String>>> objection) {
        var wanted = new OffsetRange(log.localStartOffset(), endOffset);
        List<ManifestPage> pages = manifest.pages().stream()
                .filter(page -> wanted.overlaps(new OffsetRange(page.baseOffset(), page.endOffset())))
                .toList();
        return objects.allSegments(manifest.withSegments(pages, manifest.segments()))
                .thenCompose(segments -> {
                    CompletableFuture<Result> result = completedFuture(new Result(endOffset, null));
                    for (RemoteSegment each : segments) {
                        if (each.offsets().overlaps(wanted)) {
                            result = result.thenCompose(soFar -> soFar.objection() != null
                                    ? completedFuture(soFar)
                                    : objection
                                            .apply(each)
                                            .thenApply(found -> found.map(why -> new Result(each.baseOffset(), why))
                                                    .orElse(soFar)));
                        }
                    }
                    return result;
                });
    }

    private CompletableFuture<Optional<String>> objection(Manifest manifest, RemoteSegment segment) {
        String key = objects.key(segment, SegmentFiles.LOG);
        return exists(
                        segment,
                        replica.manifests().leaderEpoch() >= 0 && !now(segment).equals(same))
                .thenCompose(exists -> exists ? completedFuture(true) : putBack(segment))
                .thenCompose(exists -> exists
                        ? isSame(manifest, segment)
                                .thenApply(isSame -> isSame
                                        ? Optional.<String>empty()
                                        : Optional.of(key + " has other records than the disk at " + segment.offsets()))
                        : completedFuture(Optional.of(key + " or its index of transactions is missing or damaged, with "
                                + segment.offsets())));
    }

    private Compared now(RemoteSegment segment) {
        return new Compared(segment, log.integrity().truncations());
    }

    /** Whether the objects exist that a reader needs. */
    private CompletableFuture<Boolean> exists(RemoteSegment segment, boolean readsAll) {
        long from = readsAll ? 0 : segment.sizeInBytes() - 1L;
        return objects.checksumOf(segment, from, segment.sizeInBytes() - from).thenCompose(crc -> {
            boolean hasRecords = crc.isPresent() && (!readsAll || crc.getAsLong() == segment.crc32c());
            return hasRecords && segment.aborted() > 0
                    ? objects.readIfIntact(segment, SegmentFiles.TXN_INDEX).thenApply(Optional::isPresent)
                    : completedFuture(hasRecords);
        });
    }

    /** The offsets of a segment that the disk has in the same leader epochs. */
    private OffsetRange onDisk(Manifest manifest, RemoteSegment segment) {
        if (replica.hasEnded() || log.integrity().context().isClosed()) {
            throw new UncheckedIOException(new IOException("the log is closed"));
        }
        OffsetRange common = segment.offsets().below(Lineage.commonEnd(log, manifest));
        OffsetRange served = common.from(log.localStartOffset());
        // A file keeps the records that DeleteRecords has removed from its beginning.
        return !served.isEmpty() && log.describeSegments(Segment::baseOffset).contains(segment.baseOffset())
                ? common
                : served;
    }

    CompletableFuture<Boolean> isSame(Manifest manifest, RemoteSegment segment) {
        OffsetRange offsets = onDisk(manifest, segment);
        boolean hasHead = offsets.start() == segment.baseOffset();
        boolean hasTail = offsets.end() == segment.endOffset();
        Compared compared = now(segment);
        Quarantine quarantine = log.integrity().quarantine();
        // Only the epochs can be compared if each replica has compacted for itself, if the disk's copy is damaged, or
        // if
        // its place in the object is unknown.
        if (compared.equals(same)
                || offsets.isEmpty()
                || log.compaction().mayHaveGaps()
                || quarantine.isDamaged(offsets)
                || !(hasHead || hasTail)) {
            return completedFuture(true);
        }
        var local = new LocalBytes(replica, offsets);
        long rest = segment.sizeInBytes() - local.size();
        return local.whileOpen(local::checksum)
                .thenCompose(crc -> (hasHead && hasTail) || rest < 0 || local.size() == 0
                        ? completedFuture(local.size() == 0 || (rest == 0 && crc == segment.crc32c()))
                        : objects.checksumOf(segment, hasHead ? 0 : rest, local.size())
                                .thenApply(OptionalLong.of(crc)::equals))
                .whenComplete((isSame, error) -> {
                    if (error == null && isSame) {
                        same = hasTail ? compared : null;
                    } else if (!compared.equals(suspected) && !replica.hasEnded()) {
                        suspected = compared;
                        quarantine.suspect(offsets);
                    }
                })
                .thenCompose(isSame -> !isSame && quarantine.isSuspected(offsets)
                        ? failedFuture(new IOException(offsets + " differ from the bucket's, and wait for an audit"))
                        : completedFuture(isSame));
    }

    /**
     * Uploads a segment's objects again; completes with whether a reader has all that it needs then. Fails if the
     * partition no longer has the segment.
     */
    CompletableFuture<Boolean> putBack(RemoteSegment segment) {
        return objects.manifest()
                .thenCompose(stored -> stored == null
                        ? completedFuture(false)
                        : objects.segmentAt(stored.manifest(), segment.baseOffset())
                                .thenCompose(listed -> segment.equals(listed)
                                        ? putBack(stored.manifest(), segment)
                                        : failedFuture(new IOException("the manifest has changed meanwhile"))));
    }

    /** Whether the disk may have a segment's bytes. */
    boolean mayPutBack(Manifest manifest, RemoteSegment segment) {
        return onDisk(manifest, segment).equals(segment.offsets());
    }

    private CompletableFuture<Boolean> putBack(Manifest manifest, RemoteSegment segment) {
        if (!mayPutBack(manifest, segment)) {
            return completedFuture(false);
        }
        var local = new LocalBytes(replica, segment.offsets());
        return local.whileOpen(() -> local.checksum().thenCompose(crc -> {
            if (crc != segment.crc32c() || local.size() != segment.sizeInBytes()) {
                return completedFuture(false);
            }
            LOG.warn(
                    "{}: the bucket has lost objects of {}, which are uploaded again. Check its lifecycle rules",
                    log.partition(),
                    segment.offsets());
            return new SegmentCopy(replica, manifest)
                    .putBack(segment, local)
                    .thenCompose(stored -> exists(segment, false));
        }));
    }
}
