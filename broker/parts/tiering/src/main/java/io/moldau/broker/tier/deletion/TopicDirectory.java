package io.moldau.broker.tier.deletion;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a deleted topic. Remembers nothing; its futures complete on the bucket's loop.
 *
 * @param prefix with a final slash
 * @param clusterId of the cluster that has deleted the topic
 */
record TopicDirectory(Bucket bucket, String prefix, String clusterId) {

    /** What a sweep has found. */
    enum Found {
        /** At most the mark. */
        NOTHING,
        /** Objects or unfinished uploads, which are gone now. */
        REMAINS,
        /** The objects of another cluster, which has restored the topic. They stay. */
        FOREIGN
    }

    /** The fields that the mark, the topic's description and the manifests have in common. */
    record Owner(int version, String clusterId) {}

    private static final int VERSION = 1;
    private static final String DESCRIPTION = "topic.json";

    /** Marks the directory as deleted, and deletes all else in it. */
    CompletableFuture<Found> sweep() {
        List<String> files = new ArrayList<>();
        List<String> partitions = new ArrayList<>();
        return eachPage(false, page -> {
                    page.objects().forEach(object -> files.add(object.key()));
                    partitions.addAll(page.directories());
                    return completedFuture(null);
                })
                .thenCompose(listed -> bucket.call(store -> store.unfinished(prefix)))
                .thenCompose(uploads -> {
                    files.remove(mark());
                    return files.isEmpty() && partitions.isEmpty() && uploads.isEmpty()
                            ? completedFuture(Found.NOTHING)
                            : deleteIfOwn(partitions, uploads);
                });
    }

    /** Removes the mark, and with it the directory. */
    CompletableFuture<Void> unmark() {
        return bucket.call(store -> store.delete(List.of(mark())));
    }

    private String mark() {
        return prefix + Bucket.DELETED;
    }

    /** A restore looks for the mark after it has taken the topic over, so one of the two sees the other. */
    private CompletableFuture<Found> deleteIfOwn(List<String> partitions, List<ObjectStore.Unfinished> uploads) {
        List<String> owned = new ArrayList<>(List.of(mark(), prefix + DESCRIPTION));
        partitions.forEach(partition -> owned.add(partition + RemotePartition.MANIFEST));
        byte[] content = BucketJson.write(new Owner(VERSION, clusterId));
        return isOwn(owned)
                .thenCompose(own -> own
                        ? bucket.call(store -> store.put(mark(), content))
                                .thenCompose(marked -> isOwn(List.of(prefix + DESCRIPTION)))
                        : completedFuture(false))
                .thenCompose(own -> own
                        ? deleteAll(uploads).thenApply(deleted -> Found.REMAINS)
                        : withdrawMark().thenApply(withdrawn -> Found.FOREIGN));
    }

    /** The other cluster may have deleted the topic as well: its mark stays. */
    private CompletableFuture<?> withdrawMark() {
        return isOwn(List.of(mark())).thenCompose(own -> own ? unmark() : completedFuture(null));
    }

    /** Whether none of these objects names another cluster. One at a time, so that uploads and reads do not wait. */
    private CompletableFuture<Boolean> isOwn(List<String> keys) {
        CompletableFuture<Boolean> own = completedFuture(true);
        for (String key : keys) {
            own = own.thenCompose(soFar -> soFar
                    ? bucket.call(store -> store.get(key))
                            .thenApply(found -> found == null
                                    || BucketJson.read(key, found.bytes(), Owner.class, VERSION)
                                            .clusterId()
                                            .equals(clusterId))
                    : completedFuture(false));
        }
        return own;
    }

    private CompletableFuture<?> deleteAll(List<ObjectStore.Unfinished> uploads) {
        CompletableFuture<?> done = completedFuture(null);
        for (ObjectStore.Unfinished upload : uploads) {
            done = done.thenCompose(before -> bucket.call(store -> store.abort(upload)));
        }
        return done.thenCompose(aborted -> eachPage(true, page -> {
            List<String> keys = page.objects().stream()
                    .map(ObjectStore.Entry::key)
                    .filter(key -> !key.equals(mark()))
                    .toList();
            return keys.isEmpty() ? completedFuture(null) : bucket.call(store -> store.delete(keys));
        }));
    }

    private CompletableFuture<Boolean> eachPage(boolean deep, Function<ObjectStore.Page, CompletableFuture<?>> action) {
        var done = new CompletableFuture<Boolean>();
        nextPage(deep, null, action, done);
        return done;
    }

    /** Not a chain of futures, which would grow with the directory. */
    private void nextPage(
            boolean deep,
            @Nullable String from,
            Function<ObjectStore.Page, CompletableFuture<?>> action,
            CompletableFuture<Boolean> done) {
        var unused = bucket.call(store -> store.list(prefix, deep, from))
                .thenCompose(page -> action.apply(page).thenApply(acted -> page))
                .whenComplete((page, error) -> {
                    if (error != null) {
                        done.completeExceptionally(error);
                    } else if (page.next() == null) {
                        done.complete(true);
                    } else {
                        nextPage(deep, page.next(), action, done);
                    }
                });
    }
}
