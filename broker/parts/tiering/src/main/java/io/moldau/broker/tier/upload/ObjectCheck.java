package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.RemoteCopy;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.Role;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the manifest with a listing of the partition's objects: in an audit, and after a sign of a loss. The duty
 * fails for as long as records are missing.
 */
final class ObjectCheck implements Duty, RemoteCopy {

    private final TieredReplica replica;
    private final RemotePartition objects;
    private final Log log;
    private final CopyProof proof;
    private final Turn turn;
    private boolean requested;
    private boolean readersFail;
    private boolean moves;

    ObjectCheck(TieredReplica replica, CopyProof proof, UploadLimiter turns) {
        this.replica = replica;
        this.objects = replica.objects();
        this.log = replica.log();
        this.proof = proof;
        this.turn = new Turn(replica, turns);
    }

    void request() {
        requested = true;
    }

    @Override
    public String name() {
        return "checking the objects";
    }

    @Override
    public void onChange() {
        // A new replica skips what the manifest lists, and the old ones then go.
        boolean adds = replica.partition().role() instanceof Role.Leader leader
                && !leader.adding().isEmpty();
        requested |= adds && !moves;
        moves = adds;
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        boolean fails = replica.readersSuspectLoss();
        requested |= fails && !readersFail;
        readersFail = fails;
        return requested ? turn.take(0, () -> check().thenCompose(ObjectCheck::requireRepaired)) : null;
    }

    @Override
    public boolean isWaiting() {
        return turn.isAwaited();
    }

    private static CompletableFuture<Boolean> requireRepaired(List<Loss> losses) {
        List<Loss> left = losses.stream().filter(each -> !each.isRepaired()).toList();
        if (left.isEmpty()) {
            return completedFuture(true);
        }
        OffsetRange span =
                left.stream().map(Loss::offsets).reduce(OffsetRange::span).orElseThrow();
        return failedFuture(new LostRecordsException(left.get(0).detail()
                + (left.size() == 1 ? ", with " : ", and " + (left.size() - 1) + " more, within ")
                + span));
    }

    @Override
    public CompletableFuture<List<Loss>> audit() {
        return replica.submit(this::check);
    }

    private CompletableFuture<List<Loss>> check() {
        CompletableFuture<@Nullable Manifest> read = replica.manifests().leaderEpoch() >= 0
                ? Salvage.read(replica)
                : replica.manifests().read();
        return read.thenCompose(this::check).thenApply(losses -> {
            requested = !losses.stream().allMatch(Loss::isRepaired);
            return losses;
        });
    }

    private CompletableFuture<List<Loss>> check(@Nullable Manifest manifest) {
        List<Loss> losses = new ArrayList<>();
        var unlisted = new OffsetRange(log.logStartOffset(), log.localStartOffset())
                .from(manifest == null ? 0 : manifest.endOffset());
        // A follower's start lags, and it may be of a history that is set aside.
        if (!unlisted.isEmpty() && replica.manifests().leaderEpoch() >= 0) {
            losses.add(new Loss(
                    unlisted,
                    objects.key(RemotePartition.MANIFEST) + (manifest == null ? " is missing" : " lacks segments"),
                    false));
        }
        if (manifest == null || !isOwn(manifest)) {
            return completedFuture(losses);
        }
        return objects.entries().thenCompose(present -> {
            List<ManifestPage> pages = new ArrayList<>();
            for (ManifestPage page : manifest.pages()) {
                if (present.containsKey(page.name())) {
                    pages.add(page);
                } else {
                    losses.add(new Loss(
                            new OffsetRange(page.baseOffset(), page.endOffset()),
                            objects.key(page.name()) + " is missing",
                            false));
                }
            }
            return objects.allSegments(manifest.withSegments(pages, manifest.segments()))
                    .thenCompose(segments -> {
                        CompletableFuture<?> last = completedFuture(true);
                        for (RemoteSegment each : segments) {
                            List<String> lacking = lacking(each, present);
                            if (!lacking.isEmpty()) {
                                last = last.thenCompose(before -> mend(manifest, each, lacking, losses));
                            }
                        }
                        return last.thenCompose(mended -> confirmed(manifest, losses));
                    });
        });
    }

    private boolean isOwn(Manifest manifest) {
        return manifest.clusterId().equals(replica.ports().clusterId());
    }

    /** The suffixes of a segment's objects that are missing, or of the wrong size; those that readers need come first. */
    private static List<String> lacking(RemoteSegment segment, Map<String, ObjectStore.Entry> present) {
        ObjectStore.Entry records = present.get(segment.name() + SegmentFiles.LOG);
        return Stream.concat(
                        records == null || records.sizeInBytes() != segment.sizeInBytes()
                                ? Stream.of(SegmentFiles.LOG)
                                : Stream.<String>empty(),
                        segment.smallSuffixes().stream()
                                .filter(suffix -> !present.containsKey(segment.name() + suffix)))
                .sorted(Comparator.comparing(suffix -> !isNeeded(suffix)))
                .toList();
    }

    private static boolean isNeeded(String suffix) {
        return suffix.equals(SegmentFiles.LOG) || suffix.equals(SegmentFiles.TXN_INDEX);
    }

    private CompletableFuture<Void> mend(
            Manifest manifest, RemoteSegment segment, List<String> lacking, List<Loss> losses) {
        String problem = objects.key(segment, lacking.get(0)) + " is missing or cut off";
        return (proof.mayPutBack(manifest, segment) ? proof.putBack(segment) : completedFuture(false))
                .thenAccept(repaired -> {
                    if (repaired || isNeeded(lacking.get(0))) {
                        losses.add(
                                new Loss(segment.offsets(), problem + (repaired ? "; uploaded again" : ""), repaired));
                    }
                });
    }

    /** Retention may have deleted objects between the read of the manifest and the listing. */
    private CompletableFuture<List<Loss>> confirmed(Manifest manifest, List<Loss> losses) {
        losses.removeIf(each -> each.offsets().end() <= log.orderedStartOffset());
        if (losses.stream().allMatch(Loss::isRepaired)) {
            return completedFuture(losses);
        }
        return replica.manifests()
                .read()
                .thenCompose(now -> now != null
                                && now.startOffset() == manifest.startOffset()
                                && now.endOffset() >= manifest.endOffset()
                        ? completedFuture(losses)
                        : check(now));
    }

    @Override
    public CompletableFuture<Boolean> isWhole() {
        return objects.manifest()
                .thenCompose(stored -> stored == null
                        ? completedFuture(false)
                        : objects.allSegments(stored.manifest())
                                .thenCombine(
                                        objects.entries(),
                                        (segments, present) -> segments.stream()
                                                .flatMap(each -> lacking(each, present).stream())
                                                .noneMatch(ObjectCheck::isNeeded)));
    }

    @Override
    public CompletableFuture<Optional<String>> againstDeletion() {
        return objects.manifest().thenCompose(stored -> {
            if (stored == null || !isOwn(stored.manifest())) {
                return failedFuture(new IOException("the manifest has changed meanwhile"));
            }
            long common = Lineage.commonEnd(log, stored.manifest());
            var other = new OffsetRange(common, log.highWatermark()).from(log.localStartOffset());
            return other.isEmpty()
                    ? proof.upTo(stored.manifest(), common).thenApply(result -> Optional.ofNullable(result.objection()))
                    : completedFuture(Optional.of("the bucket has other records at " + other));
        });
    }
}
