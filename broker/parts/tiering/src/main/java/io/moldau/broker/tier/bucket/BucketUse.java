package io.moldau.broker.tier.bucket;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.RulesNode;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreLayout;
import io.moldau.controller.store.StoreOp;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The nodes {@code /moldau/remote_partitions/<topic id>/<partition>}, without data. Each says that the bucket has had a
 * manifest of the partition, which an empty or wrong bucket and a new disk cannot say. Any thread; the futures complete
 * on the store's loop, and fail with an {@link IOException}.
 */
public record BucketUse(MetadataStore store, Loop loop) {

    public static final String PARENT = RulesNode.PARENT + "/remote_partitions";

    /** Whether the partition has a node. */
    public CompletableFuture<Boolean> isNoted(Uuid topicId, int partition) {
        return call(done ->
                store.read(path(topicId, partition), read -> done.accept(read.map(node -> node.isPresent()))));
    }

    /** The ids of the topics that have a node. */
    public CompletableFuture<List<String>> topicIds() {
        return call(done -> store.children(PARENT, listed -> done.accept(unlessGone(listed, List.of()))));
    }

    /** Creates the nodes of these partitions, as far as they do not exist. */
    public CompletableFuture<Boolean> note(Uuid topicId, List<Integer> partitions) {
        List<String> paths = new ArrayList<>(List.of(RulesNode.PARENT, PARENT, path(topicId)));
        partitions.forEach(partition -> paths.add(path(topicId, partition)));
        return call(done -> StoreLayout.create(store, paths, done));
    }

    /** Deletes the nodes of a deleted topic. */
    public CompletableFuture<Boolean> forget(Uuid topicId) {
        String topic = path(topicId);
        return this.<List<String>>call(done ->
                        store.children(topic, listed -> done.accept(unlessGone(listed, List.of()))))
                .thenCompose(names -> {
                    CompletableFuture<Boolean> last = CompletableFuture.completedFuture(true);
                    for (String name : names) {
                        last = last.thenCompose(before -> delete(topic + "/" + name));
                    }
                    return last.thenCompose(before -> delete(topic));
                });
    }

    private CompletableFuture<Boolean> delete(String path) {
        return call(done -> store.commit(
                List.of(new StoreOp.Delete(path, StoreOp.ANY_VERSION)),
                deleted -> done.accept(unlessGone(deleted.map(results -> true), true))));
    }

    private static <T> Outcome<T> unlessGone(Outcome<T> outcome, T otherwise) {
        return outcome.failedWith(StoreError.NO_NODE) ? Outcome.done(otherwise) : outcome;
    }

    private static String path(Uuid topicId) {
        return PARENT + "/" + topicId;
    }

    private static String path(Uuid topicId, int partition) {
        return path(topicId) + "/" + partition;
    }

    private <T> CompletableFuture<T> call(Consumer<Consumer<Outcome<T>>> request) {
        var result = new CompletableFuture<T>();
        loop.execute(() -> request.accept(outcome -> {
            if (outcome instanceof Outcome.Refused<T> refused) {
                result.completeExceptionally(
                        new IOException("the metadata store answers " + refused.reason() + ": " + refused.detail()));
            } else {
                result.complete(outcome.value());
            }
        }));
        return result;
    }
}
