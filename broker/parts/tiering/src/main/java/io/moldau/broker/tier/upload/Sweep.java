package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.moldau.broker.log.checkpoint.EpochStart;
import io.moldau.broker.log.segment.SegmentFiles;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.LostRecordsException;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects and unfinished uploads that no manifest will list (see {@link ObjectNames}). A segment goes only with
 * an {@link OrphanProof}; a leader sets the others aside. On the partition's loop, within a step of any duty; used once.
 */
public final class Sweep {
    private static final Logger LOG = LoggerFactory.getLogger(Sweep.class);

    private final TieredReplica replica;
    private final RemotePartition objects;
    private final Manifest manifest;
    private final Map<String, ObjectStore.Entry> present;
    private final UnlistedSegments unlisted;

    /** The names of the objects to delete. */
    private final TreeSet<String> orphans = new TreeSet<>();

    private final List<SegmentChain> onlyCopies = new ArrayList<>();

    private Sweep(TieredReplica replica, Manifest manifest, Map<String, ObjectStore.Entry> present) {
        this.replica = replica;
        this.objects = replica.objects();
        this.manifest = manifest;
        this.present = present;
        this.unlisted = new UnlistedSegments(replica, manifest);
    }

    /** Sweeps after the caller has dropped these from the manifest, on an order or with a proof of its own. */
    public static CompletableFuture<Void> after(
            TieredReplica replica, List<ManifestPage> pages, List<RemoteSegment> segments) {
        return replica.objects()
                .segmentsOf(pages)
                .thenCompose(older -> run(
                        replica,
                        Stream.concat(older.stream(), segments.stream()).toList(),
                        () -> {}));
    }

    /**
     * The manifest is read last: an earlier one may since have been deleted, and its generations begun anew.
     *
     * @param onMissing runs if the listing lacks an object that the manifest lists
     */
    static CompletableFuture<Void> run(TieredReplica replica, List<RemoteSegment> dropped, Runnable onMissing) {
        RemotePartition objects = replica.objects();
        return objects.entries()
                .thenCompose(present -> objects.bucket()
                        .call(store -> store.unfinished(objects.directory()))
                        .thenCompose(unfinished -> replica.manifests()
                                .read()
                                .thenCompose(manifest -> manifest != null
                                                && manifest.clusterId()
                                                        .equals(replica.ports().clusterId())
                                        ? new Sweep(replica, manifest, present).run(dropped, unfinished, onMissing)
                                        : completedFuture(null))));
    }

    private CompletableFuture<Void> run(
            List<RemoteSegment> dropped, List<ObjectStore.Unfinished> unfinished, Runnable onMissing) {
        CompletableFuture<Void> swept = findOrphans(onMissing)
                .thenCompose(listed -> findDoubtful(dropped).thenCompose(doubtful -> spareUnproven(doubtful, listed)))
                .thenCompose(proven -> delete());
        for (ObjectStore.Unfinished upload : unfinished) {
            if (ObjectNames.isDecidedBy(
                    manifest, upload.key().substring(objects.directory().length()))) {
                swept = swept.thenCompose(before -> objects.bucket().call(store -> store.abort(upload)));
            }
        }
        return swept.thenCompose(before -> setAside());
    }

    /** Completes with the listed segments. */
    private CompletableFuture<List<RemoteSegment>> findOrphans(Runnable onMissing) {
        List<ManifestPage> pages = Stream.concat(
                        manifest.pages().stream(), manifest.setAside().stream().map(Manifest.SetAside::page))
                .toList();
        return objects.segmentsOf(pages).thenApply(older -> {
            List<RemoteSegment> listed =
                    Stream.concat(older.stream(), manifest.segments().stream()).toList();
            Set<String> keys = new HashSet<>();
            pages.forEach(page -> keys.add(objects.key(page.name())));
            listed.forEach(each -> keys.addAll(objects.keysOf(each)));
            present.forEach((name, object) -> {
                if (!keys.remove(object.key()) && ObjectNames.isDecidedBy(manifest, name)) {
                    orphans.add(name);
                }
            });
            if (!keys.isEmpty()) {
                onMissing.run();
            }
            return listed;
        });
    }

    /** The orphans that need a proof. Retention leaves whole pages of segments to the sweep, which need none. */
    private CompletableFuture<Set<String>> findDoubtful(List<RemoteSegment> dropped) {
        Set<String> doubtful = new TreeSet<>(orphans);
        doubtful.removeIf(name -> ObjectNames.baseOffsetOf(name) < 0);
        dropped.forEach(each -> doubtful.remove(each.name() + SegmentFiles.LOG));
        CompletableFuture<?> last = completedFuture(true);
        for (String name : orphans) {
            if (ObjectNames.isPage(name) && !doubtful.isEmpty()) {
                // The segments of an unreadable page stay doubtful.
                last = last.thenCompose(before -> objects.segmentsOfPage(name).exceptionally(error -> List.of()))
                        .thenAccept(paged -> paged.stream()
                                .filter(each -> each.endOffset() <= manifest.orderedStart())
                                .forEach(each -> doubtful.remove(each.name() + SegmentFiles.LOG)));
            }
        }
        return last.thenApply(read -> doubtful);
    }

    private CompletableFuture<?> spareUnproven(Set<String> doubtful, List<RemoteSegment> listed) {
        var proof = new OrphanProof(replica, manifest, listed, present.keySet());
        CompletableFuture<?> last = completedFuture(true);
        for (String name : doubtful) {
            last = last.thenCompose(before -> unlisted.describe(name, present, List.of())
                    .thenCompose(orphan -> proof.mayGo(orphan).thenAccept(mayGo -> {
                        if (!mayGo) {
                            onlyCopies.add(orphan);
                            spare(name);
                        }
                    }))
                    .exceptionallyCompose(error -> spareIfDamaged(name, error)));
        }
        return last;
    }

    private CompletableFuture<Void> spareIfDamaged(String name, Throwable error) {
        if (!(error.getCause() instanceof LostRecordsException)) {
            return failedFuture(error);
        }
        LOG.warn("no manifest lists {}. It is damaged and cannot be compared, so it stays", objects.key(name));
        spare(name);
        return completedFuture(null);
    }

    /** Keeps a segment's records, and the objects beside them. */
    private void spare(String name) {
        String stem = name.substring(0, name.length() - SegmentFiles.LOG.length());
        orphans.subSet(stem, stem + Character.MAX_VALUE).clear();
    }

    private CompletableFuture<Void> delete() {
        List<String> keys = orphans.stream().map(objects::key).toList();
        return keys.isEmpty() ? completedFuture(null) : objects.bucket().call(store -> store.delete(keys));
    }

    /** Lists copies under new names, because an uploader that has given up may still delete its objects. */
    private CompletableFuture<Void> setAside() {
        if (onlyCopies.isEmpty()
                || replica.manifests().leaderEpoch() < 0
                || replica.manifests().obstacle() != null) {
            return completedFuture(null);
        }
        List<Manifest.SetAside> all = new ArrayList<>(manifest.setAside());
        CompletableFuture<?> last = completedFuture(true);
        for (SegmentChain history : SegmentChain.join(onlyCopies, List.of())) {
            // A stray starts with its first epoch.
            long start = Math.max(history.baseOffset(), manifest.orderedStart());
            List<EpochStart> epochs = manifest.withOffsets(start, history.endOffset(), history.epochs())
                    .epochs();
            last = last.thenCompose(before -> unlisted.complete(history, present.keySet()))
                    .thenCompose(this::putPage)
                    .thenAccept(page -> {
                        LOG.warn(
                                "{}: only an unlisted upload has these records from offset {} to {}."
                                        + " They are set aside in {}. See moldau log strays",
                                replica.partition().id(),
                                page.baseOffset(),
                                page.endOffset() - 1,
                                objects.key(page.name()));
                        all.add(new Manifest.SetAside(replica.ports().clock().wallMs(), epochs, page));
                    });
        }
        List<RemoteSegment> originals =
                onlyCopies.stream().flatMap(each -> each.segments().stream()).toList();
        return last.thenCompose(stored -> replica.manifests().write(manifest.withSetAside(all)))
                .thenCompose(written -> after(replica, List.of(), originals));
    }

    /** Deletes the copies if it fails, as each attempt makes new ones. */
    private CompletableFuture<ManifestPage> putPage(List<RemoteSegment> copies) {
        List<String> keys =
                copies.stream().flatMap(each -> objects.keysOf(each).stream()).toList();
        return objects.putPage(ObjectNames.page(manifest, replica.ports().random()), copies)
                .exceptionallyCompose(error ->
                        objects.bucket().call(store -> store.delete(keys)).thenCompose(deleted -> failedFuture(error)));
    }
}
