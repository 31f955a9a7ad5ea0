package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogTier;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.partition.EmptyLogGuard;
import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.ManifestKeeper;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's first step in the bucket, and its first after a failure there: makes the manifest agree with the log, and
 * writes it with the leader's epoch. No former leader and no earlier request can change it afterwards.
 */
final class Claim implements Duty {
    private static final Logger LOG = LoggerFactory.getLogger(Claim.class);

    private final TieredReplica replica;
    private final ManifestKeeper manifests;
    private final Log log;
    private final Orphans orphans;

    /** The epoch in which the manifest was last read. */
    private int readEpoch = -1;

    /** The epoch in which the manifest was found, or made, to agree with the log of an unconfirmed topic. */
    private int agreedEpoch = -1;

    /** Whether the log has led without the bucket's answer: a quick restart on an old disk keeps its leader epoch. */
    private boolean ledUnchecked;

    /** The writer's era at that time: while the bucket is contested, the manifest is left alone. */
    private int agreedEra;

    /** Whether this run has claimed a manifest. */
    private boolean hasAgreed;

    Claim(TieredReplica replica, Orphans orphans) {
        this.replica = replica;
        this.manifests = replica.manifests();
        this.log = replica.log();
        this.orphans = orphans;
    }

    @Override
    public String name() {
        return "claiming the manifest";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        int epoch = manifests.leaderEpoch();
        if (!Tiering.isInCharge(replica)) {
            manifests.release();
            boolean isDue = agreedEpoch != epoch
                    || agreedEra != replica.ports().writer().era();
            return isUnconfirmedLeader() && isDue ? agreeUnconfirmed(epoch) : null;
        } else if (manifests.claimed() != null || (readEpoch == epoch && awaitsRestore(manifests.known()))) {
            return null;
        }
        return read().thenCompose(found -> {
            readEpoch = epoch;
            if (!stillLeads(epoch) || awaitsRestore(found)) {
                return completedFuture(null);
            }
            return (found == null ? withoutManifest() : claim(found, epoch)).thenAccept(end -> {
                if (stillLeads(epoch)) {
                    manifests.claim(epoch);
                    ledUnchecked = false;
                    hasAgreed = true;
                    replica.partition().continuity().onClaimed();
                    log.tier().setUploadedEnd(end);
                }
            });
        });
    }

    @Override
    public void onChange() {
        if (manifests.leaderEpoch() >= 0 && manifests.leaderEpoch() != readEpoch && manifests.claimed() == null) {
            // What the replica has learned as a follower may be old.
            log.tier().setUploadedEnd(LogTier.UNKNOWN);
        }
    }

    /** An empty log that has waited for the bucket has had its look at the objects, if it needed one. */
    private CompletableFuture<@Nullable Manifest> read() {
        ledUnchecked |= replica.partition().continuity().isUnchecked();
        return (log.endOffset() == 0 && !ledUnchecked) || !isKnownInBucket() ? manifests.read() : Salvage.read(replica);
    }

    private boolean stillLeads(int epoch) {
        return manifests.leaderEpoch() == epoch && Tiering.isInCharge(replica);
    }

    private boolean isUnconfirmedLeader() {
        return manifests.leaderEpoch() >= 0
                && log.config().isUnconfirmed()
                && log.head().isSettled()
                && log.dir().isOnline();
    }

    /** False if only a listing has shown the partition's objects, as after a recovery without the bucket. */
    private boolean isKnownInBucket() {
        return replica.partition().continuity().isKnownInBucket();
    }

    /**
     * Readers need the records of this history, also after an adoption. The step deletes nothing, so it need not wait for
     * the settings.
     */
    private CompletableFuture<?> agreeUnconfirmed(int epoch) {
        agreedEpoch = -1;
        agreedEra = replica.ports().writer().era();
        return read().thenCompose(found -> {
            if (manifests.leaderEpoch() != epoch || awaitsRestore(found)) {
                agreedEpoch = epoch;
                return completedFuture(null);
            }
            boolean isAdopted = replica.partition().continuity().isAdopted();
            boolean agrees = found == null
                    || manifests.obstacle() != null
                    || (!isKnownInBucket()
                            && (found.segmentCount() == 0 || found.startOffset() != log.logStartOffset()))
                    || (!isAdopted
                            && !mayHaveAdoptedStart(found)
                            && !hasLostHead(found)
                            && !mayShareEpochs(found)
                            && commonEnd(found) >= found.endOffset());
            CompletableFuture<?> agreed = found == null || agrees
                    ? completedFuture(null)
                    : agree(found)
                            .thenCompose(next -> !isAdopted && next.equals(found)
                                    ? completedFuture(found)
                                    : manifests.leaderEpoch() == epoch
                                            ? manifests.write(next.withReleasing(false))
                                            : failedFuture(new IOException("the leader has changed")));
            return agreed.thenRun(() -> agreedEpoch = epoch);
        });
    }

    /** The offset up to which the manifest can have, or have had, the log's records. */
    private long sharedEnd(Manifest found) {
        return Math.min(
                Lineage.commonEnd(log, found), replica.partition().continuity().ownFrom());
    }

    /** Also raises the log's start to what a former leader has deleted. */
    private long commonEnd(Manifest found) {
        long common = sharedEnd(found);
        EmptyLogGuard continuity = replica.partition().continuity();
        // A follower has got every order from its leader, so an earlier start is that of an adopted log.
        boolean copiesAdopted = log.config().isUnconfirmed()
                && !continuity.leadsFromDisk()
                && log.logStartOffset() < found.startOffset();
        if ((continuity.isAdopted() || copiesAdopted) && common <= found.startOffset()) {
            // The manifest's start belongs to the replaced history.
            common = Math.max(
                    log.logStartOffset(), Lineage.heldFrom(found, log.epochs().entries(), log.localStartOffset()));
        }
        // Records that this log has got at the same offsets since the deletion are others.
        log.advanceLogStartOffset(Math.min(found.startOffset(), common));
        return common;
    }

    /** An empty log wins only by an operator's choice, and a leader that has not waited for the bucket steps back. */
    private boolean awaitsRestore(@Nullable Manifest manifest) {
        return manifest != null
                && !replica.partition().continuity().isAdopted()
                && ((log.logStartOffset() == log.endOffset() && manifest.endOffset() > log.endOffset())
                        || (replica.partition().continuity().isUnchecked() && Lineage.isOutrun(log, manifest)));
    }

    /** The first upload creates the manifest. Completes with the bucket's end. */
    private CompletableFuture<Long> withoutManifest() {
        return log.tier().hasRemoteRecords() ? lacks(log.logStartOffset()) : completedFuture(log.logStartOffset());
    }

    /** Completes with the bucket's end. */
    private CompletableFuture<Long> claim(Manifest found, int epoch) {
        String obstacle = manifests.obstacle();
        if (obstacle != null) {
            return failedFuture(
                    new IOException(replica.objects().key(RemotePartition.MANIFEST) + " is left alone: " + obstacle));
        }
        int era = replica.ports().writer().era();
        return agree(found)
                .thenCompose(agreed -> stillLeads(epoch)
                        ? manifests.write(agreed.withReleasing(false).withEra(era))
                        : failedFuture(new IOException("the leader has changed")))
                .thenApply(written -> {
                    orphans.requestTwice();
                    return written.endOffset();
                });
    }

    /** Like {@link #commonEnd}, for a manifest that a copy of this cluster may have written. */
    private CompletableFuture<Long> comparedEnd(Manifest found) {
        long start = log.logStartOffset();
        if (manifests.isOverruled(found) && found.startOffset() > start) {
            // What the copy has deleted is no order of this cluster's users.
            return log.tier().hasRemoteRecords()
                    ? lacks(start, Math.min(found.startOffset(), log.localStartOffset()))
                    : completedFuture(start);
        }
        return mayHaveReusedDeletedOffsets(found)
                ? compareBeforeDeleting(found)
                : new ContentCheck(replica).sameEnd(found, commonEnd(found));
    }

    /** Whether the disk's records below the manifest's start may be later ones, although their epochs agree. */
    private boolean mayHaveReusedDeletedOffsets(Manifest found) {
        return !replica.partition().continuity().isAdopted()
                && mayShareEpochs(found)
                && Math.max(log.logStartOffset(), log.head().firstStoredOffset()) < found.startOffset()
                && sharedEnd(found) > found.startOffset();
    }

    /** The manifest's start is an order for the disk's records only if an equal segment vouches for them. */
    private CompletableFuture<Long> compareBeforeDeleting(Manifest found) {
        int epoch = manifests.leaderEpoch();
        return new ContentCheck(replica).sameEnd(found, sharedEnd(found)).thenCompose(same -> {
            if (manifests.leaderEpoch() != epoch) {
                return failedFuture(new IOException("the leader has changed"));
            } else if (same > found.startOffset()) {
                return completedFuture(Math.min(same, commonEnd(found)));
            }
            log.advanceLogStartOffset(Math.min(found.startOffset(), log.head().firstStoredOffset()));
            return completedFuture(log.logStartOffset());
        });
    }

    private CompletableFuture<Manifest> agree(Manifest found) {
        if (hasLostHead(found)) {
            return agree(found, -1);
        }
        Supplier<CompletableFuture<Manifest>> compared = () -> (manifests.isUncompared(found) || mayShareEpochs(found)
                        ? comparedEnd(found)
                        : completedFuture(commonEnd(found)))
                .thenCompose(common -> agree(found, common));
        if (!replica.partition().continuity().isAdopted()) {
            return mayHaveAdoptedStart(found) ? agree(found, -1) : compared.get();
        }
        return adoptedFrom(found)
                .thenCompose(
                        source -> source.map(own -> revive(found, own.page().baseOffset(), own))
                                .orElseGet(() -> startsElsewhere(found) ? agree(found, -1) : compared.get()));
    }

    /**
     * Whether a log that was just adopted replaces all of the manifest's records, because either would take the other's
     * start for an order. A stray may begin behind damage, and its adoption sets the older records aside.
     */
    private boolean startsElsewhere(Manifest found) {
        long start = found.startOffset();
        return found.leaderEpoch() < manifests.leaderEpoch()
                && !manifests.isOverruled(found)
                && !log.tier().hasRemoteRecords()
                && log.logStartOffset() != start
                && Lineage.heldFrom(found, log.epochs().entries(), start) <= log.logStartOffset();
    }

    /** Whether the log may be the copy of an adopted one, whose leader has failed before it could change the manifest. */
    private boolean mayHaveAdoptedStart(Manifest found) {
        return log.config().isUnconfirmed()
                && (log.orderedStartOffset() > found.startOffset() || log.logStartOffset() < found.startOffset())
                && startsElsewhere(found);
    }

    /** Whether the log has records below a start that no user has ordered. An adopted one may have them in a stray. */
    private boolean hasLostHead(Manifest found) {
        long start = replica.partition().continuity().isAdopted() ? log.logStartOffset() : log.localStartOffset();
        return start < Math.min(found.assumedStart(), log.endOffset());
    }

    /** The later start of an adopted log, or of a cluster that may be a copy, is no order for the logs that it has replaced. */
    private Manifest withAdoptedStart(Manifest found, Manifest next) {
        return (log.config().isUnconfirmed()
                                || replica.partition().continuity().isAdopted()
                                || !replica.ports().writer().isOriginal())
                        && next.startOffset() > found.startOffset()
                ? next.withAssumedStart(next.startOffset())
                : next;
    }

    /** Whether the log may have other records than the bucket in the same leader epoch, which checksums would show. */
    private boolean mayShareEpochs(Manifest found) {
        return (replica.partition().continuity().isAdopted()
                        || (!hasAgreed
                                && mayHaveUncomparedRecords(found)
                                && Lineage.commonEnd(log, found) >= found.endOffset())
                        || (ledUnchecked && found.leaderEpoch() == manifests.leaderEpoch()))
                && !log.compaction().mayHaveGaps()
                && log.integrity().quarantine().damaged().stream()
                        .allMatch(range -> range.end() <= log.head().firstStoredOffset());
    }

    /** An earlier run may have led without the bucket, and so may a former leader whose epoch the manifest lacks. */
    private boolean mayHaveUncomparedRecords(Manifest found) {
        return replica.partition().continuity().leadsFromDisk() || found.leaderEpoch() < manifests.leaderEpoch() - 1;
    }

    /** The stray of the bucket from which the log's segments are copied, if it continues the manifest's older ones. */
    private CompletableFuture<Optional<Manifest.SetAside>> adoptedFrom(Manifest found) {
        long border = log.localStartOffset();
        RemotePartition objects = replica.objects();
        return objects.segmentAt(found, border - 1).thenCompose(before -> {
            boolean continues = !log.tier().hasRemoteRecords()
                    || (before != null && before.endOffset() == border && Lineage.commonEnd(log, found) >= border);
            CompletableFuture<Optional<Manifest.SetAside>> source = completedFuture(Optional.empty());
            for (Manifest.SetAside each : found.setAside()) {
                if (continues && each.page().baseOffset() == border && found.startOffset() <= log.logStartOffset()) {
                    source = source.thenCompose(earlier -> objects.segmentsOf(each.page())
                            .thenCompose(segments -> LocalBytes.hasAll(replica, segments))
                            .thenApply(same -> same ? Optional.of(each) : earlier));
                }
            }
            return source;
        });
    }

    /** The manifest with only this log's records, from the log's start or below up to at least its first segment. */
    private CompletableFuture<Manifest> agree(Manifest found, long common) {
        long start = log.logStartOffset();
        long end = Math.max(start, common);
        if (end < log.localStartOffset()) {
            return revive(found, end);
        } else if (common >= found.endOffset()) {
            return completedFuture(found);
        }
        return replica.objects().allSegments(found).thenCompose(all -> {
            // Nothing is kept below the start: the next upload begins with the batch that has it.
            List<RemoteSegment> kept = new ArrayList<>(common <= start ? List.of() : below(all, common));
            List<RemoteSegment> diverged = all.stream()
                    .filter(each -> common <= start || each.endOffset() > end)
                    .toList();
            CompletableFuture<?> cut =
                    common > start && !diverged.isEmpty() && diverged.get(0).baseOffset() < common
                            ? new SegmentCopy(replica, found)
                                    .cut(diverged.get(0), common)
                                    .thenAccept(kept::add)
                            : completedFuture(null);
            long keptStart = common <= start ? start : found.startOffset();
            return cut.thenCompose(done -> setAside(found, diverged, common))
                    .thenApply(next -> listing(next, kept, common <= start ? -1 : common)
                            .withOffsets(keptStart, end, found.epochs()))
                    .thenApply(next -> withAdoptedStart(found, next));
        });
    }

    /**
     * For a log whose own records an earlier leader has set aside, after they had left this disk: puts them back. They
     * include the whole segment in which the lineages part.
     */
    private CompletableFuture<Manifest> revive(Manifest found, long common) {

        Manifest.SetAside own = found.setAside().stream()
                .filter(each -> each.page().baseOffset() <= common && reach(each) > common)
                .max(Comparator.comparingLong(this::reach))
                .orElse(null);
        return own == null ? lacks(common) : revive(found, common, own);
    }

    /** The offset up to which segments that are set aside have the log's leader epochs. */
    private long reach(Manifest.SetAside aside) {
        return Lineage.commonEnd(
                log.epochs().entries(),
                aside.epochs(),
                Math.min(log.endOffset(), aside.page().endOffset()));
    }

    private CompletableFuture<Manifest> revive(Manifest found, long common, Manifest.SetAside own) {
        long border = own.page().baseOffset();
        boolean isOriginal = replica.ports().writer().isOriginal();
        RemotePartition objects = replica.objects();
        return objects.allSegments(found)
                .thenCompose(all -> objects.segmentsOf(own.page()).thenCompose(revived -> {
                    List<RemoteSegment> kept = new ArrayList<>(below(all, border));
                    long start = Math.max(found.startOffset(), log.logStartOffset());
                    List<RemoteSegment> others = all.subList(kept.size(), all.size());
                    if (border <= log.logStartOffset()) {
                        // The start of an adopted log, or a copy's, is no order for the records that it replaces.
                        others = replica.partition().continuity().isAdopted() || !isOriginal ? all : others;
                        kept.clear();
                    }
                    if ((kept.isEmpty() ? start : kept.get(kept.size() - 1).endOffset()) < border) {
                        return lacks(common);
                    }
                    long unchangedEnd = kept.isEmpty() ? -1 : border;
                    long listedStart = kept.isEmpty() ? Lineage.startOf(own) : found.startOffset();
                    kept.addAll(revived);
                    List<Manifest.SetAside> rest = found.setAside().stream()
                            .filter(each -> !each.equals(own))
                            .toList();
                    // Stored on its own, so that the next round finds the pages and compares again.
                    return setAside(found.withSetAside(rest), others, common)
                            .thenApply(next -> listing(next, kept, unchangedEnd)
                                    .withOffsets(
                                            Math.min(isOriginal ? start : listedStart, log.logStartOffset()),
                                            own.page().endOffset(),
                                            own.epochs()))
                            .thenCompose(next -> manifests.write(withAdoptedStart(found, next)))
                            .thenCompose(written -> agree(written, reach(own)));
                }));
    }

    private static List<RemoteSegment> below(List<RemoteSegment> segments, long offset) {
        return segments.stream().filter(each -> each.endOffset() <= offset).toList();
    }

    /** With these segments, which begin as the manifest's own do; its pages stay as far as they have only those. */
    private static Manifest listing(Manifest manifest, List<RemoteSegment> segments, long unchangedEnd) {
        List<ManifestPage> pages = manifest.pages().stream()
                .filter(page -> page.endOffset() <= unchangedEnd)
                .toList();
        int paged = pages.stream().mapToInt(ManifestPage::segments).sum();
        return manifest.withSegments(pages, segments.subList(paged, segments.size()));
    }

    private CompletableFuture<Manifest> setAside(Manifest found, List<RemoteSegment> diverged, long common) {
        if (diverged.isEmpty()) {
            return completedFuture(found);
        }
        return replica.objects()
                .putPage(ObjectNames.page(found, replica.ports().random()), diverged)
                .thenApply(page -> {
                    LOG.warn(
                            "{}: the leader does not have the bucket's records from offset {} to {}, as after an adoption."
                                    + " They are set aside in {}. See moldau log strays",
                            log.partition(),
                            Math.max(common, page.baseOffset()),
                            page.endOffset() - 1,
                            replica.objects().key(page.name()));
                    List<Manifest.SetAside> all = new ArrayList<>(found.setAside());
                    all.add(new Manifest.SetAside(replica.ports().clock().wallMs(), found.epochs(), page));
                    return found.withSetAside(all);
                });
    }

    private <T> CompletableFuture<T> lacks(long offset) {

        Manifest known = manifests.known();
        long localStart = log.localStartOffset();
        long held = known == null
                ? localStart
                : Lineage.heldFrom(known, log.epochs().entries(), localStart);
        return lacks(offset, held > offset ? held : localStart);
    }

    private <T> CompletableFuture<T> lacks(long offset, long end) {
        return failedFuture(new LostRecordsException(replica.ports().store().name() + " lacks "
                + new OffsetRange(offset, end) + ", which have left the disk"));
    }
}
