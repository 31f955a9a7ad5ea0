package io.moldau.broker.tier.upload;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.Duty;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ManifestPage;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The sweep: deletes the objects and unfinished uploads of which the manifest proves that no manifest will list them (see
 * {@link ObjectNames}), and nothing else. The proof holds for any reader, so a former leader sweeps after its own failed
 * upload, which its successor may have missed.
 */
public final class Orphans implements Duty {
    /** The pauses of a repetition between two sweeps without a cause: a day by default. */
    static final int RARE_PAUSES = 144;

    private final TieredReplica replica;
    private final Turn turn;
    private final Runnable onMissing;
    private boolean requested;
    private boolean repeats;

    /** On the monotonic clock. */
    private long sweptMs;

    /** Of the manifest at the last sweep without a cause. An idle partition gets one such sweep. */
    private long rareGeneration;

    /** @param onMissing runs if a sweep has not seen every object that the manifest lists */
    Orphans(TieredReplica replica, Turns turns, Runnable onMissing) {
        this.onMissing = onMissing;
        this.replica = replica;
        this.turn = new Turn(replica, turns);
        this.sweptMs = replica.ports().clock().monotonicMs();
    }

    /** Asks for a sweep. */
    void request() {
        requested = true;
    }

    /** Asks for a sweep and its repetition: failed requests, and those of former leaders, may still take effect. */
    void requestTwice() {
        requested = true;
        repeats = true;
    }

    @Override
    public String name() {
        return "deleting orphans";
    }

    @Override
    public @Nullable CompletableFuture<?> step() {
        Manifest claimed = Tiering.claimed(replica);
        // A leader claims first: that decides the objects of the upload that has failed.
        if (!Tiering.isUsable(replica)
                || !replica.ports().writer().isOriginal()
                || (claimed == null && Tiering.isInCharge(replica))) {
            return null;
        }
        long nowMs = replica.ports().clock().monotonicMs();
        long pauses = (nowMs - sweptMs) / replica.ports().config().get().recheckMs();
        boolean hasCause = requested || (repeats && pauses > 0);
        if (!hasCause && (claimed == null || claimed.generation() == rareGeneration || pauses < RARE_PAUSES)) {
            return null;
        }
        return turn.take(
                0,
                () -> sweep(replica, onMissing).thenRun(() -> {
                    repeats &= requested;
                    requested = false;
                    sweptMs = nowMs;
                    if (!hasCause && claimed != null) {
                        rareGeneration = claimed.generation();
                    }
                }));
    }

    @Override
    public boolean isWaiting() {
        return turn.isAwaited();
    }

    /**
     * Sweeps once, within a step of any duty. The manifest is read last: an earlier one may since have been deleted, and
     * its generations begun anew.
     */
    public static CompletableFuture<Void> sweep(TieredReplica replica) {
        return sweep(replica, () -> {});
    }

    private static CompletableFuture<Void> sweep(TieredReplica replica, Runnable onMissing) {
        RemotePartition objects = replica.objects();
        return objects.listAll()
                .thenCompose(keys -> objects.bucket()
                        .call(store -> store.unfinished(objects.directory()))
                        .thenCompose(unfinished -> replica.manifests()
                                .read()
                                .thenCompose(manifest -> manifest != null
                                                && manifest.clusterId()
                                                        .equals(replica.ports().clusterId())
                                        ? sweep(replica.objects(), manifest, keys, unfinished, onMissing)
                                        : completedFuture(null))));
    }

    private static CompletableFuture<Void> sweep(
            RemotePartition objects,
            Manifest manifest,
            List<String> keys,
            List<ObjectStore.Unfinished> unfinished,
            Runnable onMissing) {
        List<ManifestPage> pages = Stream.concat(
                        manifest.pages().stream(), manifest.setAside().stream().map(Manifest.SetAside::page))
                .toList();
        CompletableFuture<Void> swept = objects.segmentsOf(pages).thenCompose(older -> {
            Set<String> listed = new HashSet<>();
            pages.forEach(page -> listed.add(objects.key(page.name())));
            Stream.concat(older.stream(), manifest.segments().stream())
                    .forEach(each -> listed.addAll(objects.keysOf(each)));
            if (keys.stream().filter(listed::contains).count() < listed.size()) {
                onMissing.run();
            }
            List<String> orphans = keys.stream()
                    .filter(key -> !listed.contains(key) && isDecided(objects, manifest, key))
                    .toList();
            return orphans.isEmpty() ? completedFuture(null) : objects.bucket().call(store -> store.delete(orphans));
        });
        for (ObjectStore.Unfinished upload : unfinished) {
            if (isDecided(objects, manifest, upload.key())) {
                swept = swept.thenCompose(before -> objects.bucket().call(store -> store.abort(upload)));
            }
        }
        return swept;
    }

    private static boolean isDecided(RemotePartition objects, Manifest manifest, String key) {
        return ObjectNames.isDecidedBy(
                manifest, key.substring(objects.directory().length()));
    }
}
