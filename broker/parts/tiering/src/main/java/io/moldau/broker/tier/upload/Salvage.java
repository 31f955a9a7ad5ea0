package io.moldau.broker.tier.upload;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionState;
import io.moldau.broker.partition.Role;
import io.moldau.broker.tier.ManifestKeeper;
import io.moldau.broker.tier.SoleWriter;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.config.TopicTiering;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds a manifest that is lost or old, or lacks a page, from the partition's objects. Their names show such a
 * manifest (see {@link ObjectNames}), whose successors would turn them into orphans. Segments that do not continue the
 * partition are set aside. On the partition's loop; used once.
 */
public final class Salvage {

    private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);

    private final TieredReplica replica;
    private final RemotePartition objects;
    private final Log log;
    private final Manifest basis;
    private final boolean releases;
    private final UnlistedSegments unlisted;
    private final List<SegmentChain> pieces = new ArrayList<>();
    private Map<String, ObjectStore.Entry> present = Map.of();

    /** The names of the segments in the pages of later manifests, or within a lost stray. Each stray has such a page. */
    private final Set<String> maybeStrays = new HashSet<>();

    /** Whether an object belongs to a later manifest. */
    private boolean isOld;

    /** The objects with records that no disk may have, and that a former leader may still delete as a failed upload. */
    private final Set<String> undecided = new HashSet<>();

    private Salvage(TieredReplica replica, @Nullable Manifest found, boolean releases) {
        this.releases = releases;
        this.replica = replica;
        this.objects = replica.objects();
        this.log = replica.log();
        this.basis = found == null ? Manifest.empty(replica.ports().clusterId(), 0) : found;
        this.unlisted = new UnlistedSegments(replica, basis);
    }

    /**
     * Reads the manifest, and rebuilds it first if a listing shows the need; that downloads every segment which it lacks.
     * Within a step of a replica that leads, or is about to.
     *
     * @return null if the bucket has neither a manifest nor records
     */
    public static CompletableFuture<@Nullable Manifest> read(TieredReplica replica) {
        return read(replica, false);
    }

    /**
     * Like {@link #read}, for a leader that has all its records on its disk and is about to delete the listed segments. A
     * rebuilt manifest lists no former stray with other records.
     */
    public static CompletableFuture<@Nullable Manifest> readForRelease(TieredReplica replica) {
        return read(replica, true);
    }

    private static CompletableFuture<@Nullable Manifest> read(TieredReplica replica, boolean releases) {
        ManifestKeeper manifests = replica.manifests();
        return manifests
                .read()
                .thenCompose(found -> new Salvage(replica, found, releases).run())
                .thenCompose(changed -> changed ? manifests.read() : completedFuture(manifests.known()));
    }

    /** Completes with whether the bucket has another manifest now. */
    private CompletableFuture<Boolean> run() {
        if (!basis.clusterId().equals(replica.ports().clusterId())) {
            return completedFuture(false);
        }
        Set<String> lostPages = new HashSet<>();
        basis.pages().forEach(page -> lostPages.add(page.name()));
        basis.setAside().forEach(aside -> lostPages.add(aside.page().name()));
        return objects.list(object -> {
                    lostPages.remove(objects.nameOf(object));
                    if (reachesBeyondLog(object)) {
                        undecided.add(objects.nameOf(object));
                    } else {
                        isOld |= wasListedLater(objects.nameOf(object));
                    }
                })
                .thenCompose(listed -> {
                    if (isOld) {
                        undecided.clear();
                    }
                    isOld |= !undecided.isEmpty();
                    return isOld || !lostPages.isEmpty() ? isOwnTopic() : completedFuture(false);
                })
                .thenCompose(needed -> needed ? objects.manifest().thenCompose(this::replace) : completedFuture(false));
    }

    /**
     * An upload for the very next generation may have failed, or be a former leader's, which deletes it again. It counts
     * if the log relies on it, or if the only replica may lack its records.
     */
    private boolean wasListedLater(String name) {
        long base = ObjectNames.baseOffsetOf(name);
        long ahead = ObjectNames.generationOf(name) - basis.generation();
        if (base < 0 || ahead != 1) {
            return base >= 0 && ahead > 1;
        }
        long border = log.localStartOffset();
        if (log.tier().hasRemoteRecords() && base < border) {
            return Lineage.heldFrom(basis, log.epochs().entries(), border) == border;
        }
        Partition partition = replica.partition();
        PartitionState awaited = partition.awaitedLeadership();
        List<Integer> replicas = awaited != null
                ? awaited.replicas()
                : partition.role() instanceof Role.Leader leader ? leader.replicas() : List.of();
        return replicas.size() == 1
                && (base >= log.endOffset() || partition.continuity().isUnchecked());
    }

    /** Whether an upload for the very next generation has more than the log, and is not that of a later leader. */
    private boolean reachesBeyondLog(ObjectStore.Entry object) {
        String name = objects.nameOf(object);
        long base = ObjectNames.baseOffsetOf(name);
        PartitionState awaited = replica.partition().awaitedLeadership();
        int epoch =
                awaited != null ? awaited.leaderEpoch() : replica.manifests().leaderEpoch();
        if (replica.hasEnded()
                || base < log.localStartOffset()
                || ObjectNames.generationOf(name) != basis.generation() + 1
                || basis.leaderEpoch() > epoch) {
            return false;
        }
        return base >= log.endOffset()
                || replica.partition().continuity().isUnchecked()
                || log.integrity().quarantine().isDamaged(OffsetRange.ALL.from(base))
                || new LocalBytes(replica, new OffsetRange(base, log.endOffset())).size() < object.sizeInBytes();
    }

    private CompletableFuture<Boolean> isOwnTopic() {
        return TopicFile.read(
                        objects.bucket(), Bucket.directoryOf(log.partition().topic(), requireNonNull(log.topicId())))
                .thenApply(stored -> stored == null || stored.file().clusterId().equals(basis.clusterId()));
    }

    private CompletableFuture<Boolean> replace(RemotePartition.@Nullable Stored stored) {
        if ((stored == null ? 0 : stored.manifest().generation()) != basis.generation()) {
            // Another leader has written the later objects.
            return completedFuture(true);
        }
        return objects.entries()
                .thenCompose(entries -> {
                    present = entries;
                    return collect();
                })
                .thenCompose(collected -> findForeign())
                .thenCompose(foreign -> rebuild(foreign, stored == null ? ObjectStore.ABSENT : stored.version()));
    }

    private List<Manifest.SetAside> keptAside() {
        return basis.setAside().stream()
                .filter(each -> present.containsKey(each.page().name()))
                .toList();
    }

    /** Finds the pieces: the segments that the manifest still describes, and those of all other objects. */
    private CompletableFuture<?> collect() {
        List<ManifestPage> pages = basis.pages().stream()
                .filter(page -> present.containsKey(page.name()))
                .toList();
        Set<String> unknown = new TreeSet<>(present.keySet());
        unknown.removeIf(name -> ObjectNames.baseOffsetOf(name) < 0);
        return objects.allSegments(basis.withSegments(pages, basis.segments()))
                .thenCompose(listed -> {
                    for (RemoteSegment each : listed) {
                        // An empty log does not know how far retention has come since.
                        if (unknown.remove(each.name() + SegmentFiles.LOG) || log.endOffset() > 0) {
                            pieces.add(new SegmentChain(
                                    List.of(each),
                                    basis.withOffsets(each.baseOffset(), each.endOffset(), basis.epochs())
                                            .epochs()));
                        }
                    }
                    return objects.segmentsOf(
                            keptAside().stream().map(Manifest.SetAside::page).toList());
                })
                .thenCompose(aside -> {
                    aside.forEach(each -> unknown.remove(each.name() + SegmentFiles.LOG));
                    CompletableFuture<?> last = completedFuture(true);
                    for (String name : unknown) {
                        last = last.thenCompose(before -> unlisted.describe(name, present, pieces))
                                .thenAccept(this::add);
                    }
                    for (String name : present.keySet()) {
                        if (ObjectNames.isPage(name) && !ObjectNames.isDecidedBy(basis, name)) {
                            last = last.thenCompose(before -> objects.segmentsOfPage(name))
                                    .thenAccept(all -> all.forEach(each -> maybeStrays.add(each.name())));
                        }
                    }
                    return last;
                });
    }

    private void add(SegmentChain piece) {
        pieces.add(piece);
        RemoteSegment segment = piece.segments().get(0);
        if (basis.setAside().stream()
                .map(Manifest.SetAside::page)
                .anyMatch(page -> !present.containsKey(page.name())
                        && new OffsetRange(page.baseOffset(), page.endOffset()).contains(segment.offsets()))) {
            maybeStrays.add(segment.name());
        }
    }

    /** What a copy of the cluster has deleted is no order, and this cluster may be that copy. */
    private long orderedStart() {
        long lowest = pieces.stream().mapToLong(SegmentChain::baseOffset).min().orElse(basis.startOffset());
        long own = log.orderedStartOffset();
        return Math.max(
                log.endOffset() > 0 && replica.manifests().isOverruled(basis)
                        ? Math.min(basis.startOffset(), lowest)
                        : basis.startOffset(),
                replica.ports().writer().isOriginal() ? own : Math.min(own, lowest));
    }

    /**
     * A copy may have written the objects of a lost manifest, so an operator's choice of the disks applies to them. It
     * does not apply to a log that may have lost records since.
     */
    private int era() {
        return basis.generation() == 0
                        && replica.ports().writer().disksWin()
                        && !replica.partition().continuity().mayBeShort()
                ? SoleWriter.FIRST_ERA
                : basis.era();
    }

    /** The pieces that are no part of the partition, and that no order covers: the start does not apply to strays. */
    private CompletableFuture<Set<SegmentChain>> findForeign() {
        Set<SegmentChain> foreign = new LinkedHashSet<>();
        CompletableFuture<?> last = completedFuture(true);
        for (SegmentChain piece : pieces) {
            String name = piece.segments().get(0).name();
            if (maybeStrays.contains(name) && present.containsKey(name + SegmentFiles.LOG)) {
                last = last.thenCompose(before ->
                                releases ? LocalBytes.hasAll(replica, piece.segments()) : completedFuture(true))
                        .thenAccept(mayBeOwn -> {
                            if (!mayBeOwn || piece.endOffset() <= orderedStart()) {
                                foreign.add(piece);
                            }
                        });
            }
        }
        return last.thenApply(compared -> foreign);
    }

    /** An empty log would start behind the gap, and a returning replica would delete the only copy of what is missing. */
    private LostRecordsException gapBefore(long start, List<SegmentChain> histories) {
        long from = histories.stream()
                .mapToLong(SegmentChain::endOffset)
                .filter(end -> end < start)
                .max()
                .orElse(start - 1);
        return new LostRecordsException("the manifest is not rebuilt for an empty log while " + objects.directory()
                + " lacks " + new OffsetRange(from, start)
                + ". Put their objects back, let a replica with records lead, or begin anew with "
                + TopicTiering.LEADER_WAITS + "=false");
    }

    private CompletableFuture<Boolean> rebuild(Set<SegmentChain> foreign, String version) {
        long ordered = orderedStart();
        pieces.removeIf(each -> each.endOffset() <= ordered || foreign.contains(each));
        List<SegmentChain> histories = SegmentChain.join(pieces, log.epochs().entries());
        // Replicas take a manifest's start for an order, so it passes no record that the log has.
        long lowest =
                histories.stream().mapToLong(SegmentChain::baseOffset).min().orElse(ordered);
        // A start without an order may hide a loss.
        boolean isChosen = releases || replica.partition().continuity().isAdopted();
        // An empty log that leads already cannot wait for a gap to close: all segments are set aside.
        boolean continuesNewest = log.endOffset() == 0 && !histories.isEmpty();
        boolean beginsAnew = continuesNewest
                && replica.manifests().leaderEpoch() >= 0
                && histories.get(0).baseOffset() > Math.max(ordered, lowest);
        long start = Math.max(
                ordered,
                continuesNewest && !beginsAnew
                        ? histories.get(0).baseOffset()
                        : Math.min(lowest, isChosen ? log.logStartOffset() : ordered));
        SegmentChain main = histories.stream()
                .filter(each -> !beginsAnew && each.baseOffset() <= start)
                .findFirst()
                .orElse(null);
        long end = main == null ? start : main.endOffset();
        if (!isOld && end < basis.endOffset()) {
            // Records are lost with the page. The manifest still serves those after them.
            return completedFuture(false);
        }
        if (start > Math.max(ordered, lowest)) {
            return failedFuture(gapBefore(start, histories));
        }
        histories.addAll(SegmentChain.join(List.copyOf(foreign), List.of()));
        int epoch = histories.stream()
                .flatMap(each -> each.epochs().stream())
                .mapToInt(EpochStart::epoch)
                .reduce(basis.leaderEpoch(), Math::max);
        // The log may have its start from a lost manifest that had only assumed it.
        boolean isAssumed = basis.generation() == 0 || (log.endOffset() == 0 && start > ordered);
        Manifest next = basis.withGeneration(present.keySet().stream()
                        .mapToLong(ObjectNames::generationOf)
                        .reduce(basis.generation(), Math::max))
                .withOffsets(start, end, main == null ? List.of() : main.epochs())
                .withAssumedStart(isAssumed ? start : basis.assumedStart())
                .withEra(era());
        histories.remove(main);
        return (main == null ? completedFuture(List.<RemoteSegment>of()) : unlisted.complete(main, undecided))
                .thenCompose(segments -> listing(next, segments, histories))
                .thenCompose(whole -> objects.bucket()
                        .call(store -> store.putIf(
                                objects.key(RemotePartition.MANIFEST),
                                BucketJson.write(whole.next(basis.clusterId(), epoch)),
                                version)))
                .thenCompose(written -> {
                    if (written == null) {
                        return failedFuture(new IOException("the manifest has changed while it was rebuilt"));
                    }
                    LOG.warn(
                            "{} was lost or old, and is rebuilt from the objects with {}",
                            objects.key(RemotePartition.MANIFEST),
                            start < end ? new OffsetRange(start, end) : "no records");
                    return completedFuture(true);
                });
    }

    private CompletableFuture<Manifest> listing(
            Manifest next, List<RemoteSegment> segments, List<SegmentChain> others) {
        List<ManifestPage> pages = new ArrayList<>();
        List<Manifest.SetAside> aside = new ArrayList<>(keptAside());
        int paged = (segments.size() - 1) / Uploads.PAGE_SEGMENTS * Uploads.PAGE_SEGMENTS;
        CompletableFuture<?> last = completedFuture(true);
        for (int from = 0; from < paged; from += Uploads.PAGE_SEGMENTS) {
            List<RemoteSegment> some = segments.subList(from, from + Uploads.PAGE_SEGMENTS);
            last = last.thenCompose(before -> putPage(next, some)).thenAccept(pages::add);
        }
        for (SegmentChain other : others) {
            // What the leader has on its disk is uploaded again. The disk of a copy is of no use to the original.
            last = last.thenCompose(before -> LocalBytes.hasAll(replica, other.segments()))
                    .thenCompose(isLocal -> isLocal && replica.ports().writer().isOriginal()
                            ? completedFuture(null)
                            : unlisted.complete(other, undecided)
                                    .thenCompose(whole -> putPage(next, whole))
                                    .thenAccept(page -> aside.add(new Manifest.SetAside(
                                            replica.ports().clock().wallMs(), other.epochs(), page))));
        }
        return last.thenApply(stored -> next.withSegments(pages, segments.subList(paged, segments.size()))
                .withSetAside(aside));
    }

    private CompletableFuture<ManifestPage> putPage(Manifest next, List<RemoteSegment> segments) {
        return objects.putPage(ObjectNames.page(next, replica.ports().random()), segments);
    }
}
