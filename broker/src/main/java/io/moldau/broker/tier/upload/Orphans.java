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
 * A leader's sweep: deletes the objects and unfinished uploads of which the manifest proves that no manifest will list
 * them (see {@link ObjectNames}), and nothing else.
 */
final class Orphans implements Duty {
    /** The passes between the sweep after a claim and its repetition, which finds what has landed late. */
    static final int REPEAT_PASSES = 20;

    /** The passes between later sweeps, as long as the manifest changes. */
    static final int RARE_PASSES = 2_880;

    private final TieredReplica replica;
    private boolean requested;
    private boolean repeats;
    private long sweptMs;
    private long sweptGeneration;

    Orphans(TieredReplica replica) {
        this.replica = replica;
        this.sweptMs = replica.ports().clock().monotonicMs();
    }

    /** Asks for a sweep. */
    void request() {
        requested = true;
    }

    /** Asks for a sweep and its repetition: failed requests, and those of former leaders, may still take effect. */
    void onClaim() {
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
        if (claimed == null || claimed.generation() == 0) {
            return null;
        }
        long nowMs = replica.ports().clock().monotonicMs();
        long passes = (nowMs - sweptMs) / replica.ports().config().get().intervalMs();
        if (!requested
                && !(repeats && passes >= REPEAT_PASSES)
                && !(claimed.generation() != sweptGeneration && passes >= RARE_PASSES)) {
            return null;
        }
        RemotePartition objects = replica.objects();
        // The manifest is read last: a listing could show the objects of one that has since been deleted and begun anew.
        return objects.listAll()
                .thenCompose(keys -> objects.bucket()
                        .call(store -> store.unfinished(objects.directory()))
                        .thenCompose(unfinished -> replica.manifests().read().thenCompose(manifest ->
                                manifest == null || Tiering.claimed(replica) == null
                                        ? completedFuture(null)
                                        : sweep(manifest, keys, unfinished))))
                .thenRun(() -> {
                    repeats &= requested;
                    requested = false;
                    sweptMs = nowMs;
                    sweptGeneration = claimed.generation();
                });
    }

    private CompletableFuture<Void> sweep(Manifest manifest, List<String> keys, List<ObjectStore.Unfinished> unfinished) {
        RemotePartition objects = replica.objects();
        List<ManifestPage> pages = Stream.concat(
                        manifest.pages().stream(), manifest.setAside().stream().map(Manifest.SetAside::page))
                .toList();
        CompletableFuture<Void> swept = objects.segmentsOf(pages).thenCompose(older -> {
            Set<String> listed = new HashSet<>();
            pages.forEach(page -> listed.add(objects.key(page.name())));
            Stream.concat(older.stream(), manifest.segments().stream()).forEach(each -> listed.addAll(objects.keysOf(each)));
            List<String> orphans = keys.stream()
                    .filter(key -> !listed.contains(key) && isDecided(manifest, key))
                    .toList();
            return orphans.isEmpty() ? completedFuture(null) : objects.bucket().call(store -> store.delete(orphans));
        });
        for (ObjectStore.Unfinished upload : unfinished) {
            if (isDecided(manifest, upload.key())) {
                swept = swept.thenCompose(before -> objects.bucket().call(store -> store.abort(upload)));
            }
        }
        return swept;
    }

    private boolean isDecided(Manifest manifest, String key) {
        return ObjectNames.isDecidedBy(manifest, key.substring(replica.objects().directory().length()));
    }
}
