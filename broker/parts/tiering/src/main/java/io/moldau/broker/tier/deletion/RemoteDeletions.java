package io.moldau.broker.tier.deletion;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.tier.TierPorts;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketUse;
import io.moldau.config.RemoteConfig;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.OpResult;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.RemoteDeletionNode;
import io.moldau.controller.store.StoreError;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Backoff;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the directory of each topic that has a {@link RemoteDeletionNode}, and then that node, while this broker is the
 * controller. One directory at a time; a former controller that goes on does no harm. On the controller loop.
 *
 * <p>Requests of the topic's former leaders may still be on their way. So the node and the directory's mark stay until
 * a sweep finds nothing, a while after the one before.
 */
public final class RemoteDeletions {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteDeletions.class);

    /** The progress with one node. A new controller begins again. */
    private static final class Deletion {
        private final long seenMs;
        private long dueMs;
        private int failures;
        private boolean swept;
        private @Nullable String failure;

        Deletion(long seenMs) {
            this.seenMs = seenMs;
            this.dueMs = seenMs;
        }
    }

    private final MetadataStore store;
    private final Loop loop;
    private final TierPorts ports;
    private final Map<String, Deletion> byNode = new TreeMap<>();
    private final Runnable onNodes = this::watch;
    private boolean leads;
    private boolean busy;
    private boolean listing;

    /** The session in which the nodes are watched; the watch ends with it. */
    private OptionalLong watchEpoch = OptionalLong.empty();

    private Loop.@Nullable Timer timer;

    public RemoteDeletions(MetadataStore store, Loop loop, TierPorts ports) {
        this.store = store;
        this.loop = loop;
        this.ports = ports;
    }

    /** Follows the metadata. */
    public void onImage(MetadataImage image) {
        leads = image.controllerId() == ports.brokerId() && image.isComplete();
        if (!leads) {
            byNode.clear();
            watchEpoch = OptionalLong.empty();
        } else if (!listing && !watchEpoch.equals(OptionalLong.of(store.watchEpoch()))) {
            watch();
        }
    }

    /** Which deletion has failed at its last attempt and why, as a clause; empty if none has. */
    public Optional<String> failure() {
        return byNode.values().stream()
                .flatMap(deletion -> Optional.ofNullable(deletion.failure).stream())
                .findFirst();
    }

    private void watch() {
        if (!leads) {
            return;
        }
        listing = true;
        watchEpoch = OptionalLong.of(store.watchEpoch());
        store.children(RemoteDeletionNode.PARENT, onNodes, names -> {
            listing = false;
            if (names.isDone()) {
                onListed(names.value());
            } else if (names.failedWith(StoreError.NO_NODE)) {
                store.read(RemoteDeletionNode.PARENT, onNodes, parent -> {
                    if (!parent.isDone() || parent.value().isPresent()) {
                        watchLater();
                    }
                });
            } else {
                watchLater();
            }
        });
    }

    private void watchLater() {
        loop.schedule(ports.config().get().retryMs(), onNodes);
    }

    private void onListed(List<String> names) {
        byNode.keySet().retainAll(Set.copyOf(names));
        for (String name : names) {
            byNode.computeIfAbsent(name, added -> new Deletion(nowMs()));
        }
        work();
    }

    private long nowMs() {
        return ports.clock().monotonicMs();
    }

    private void work() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        if (busy || !leads || byNode.isEmpty()) {
            return;
        }
        var next = Collections.min(byNode.entrySet(), Comparator.comparingLong(entry -> entry.getValue().dueMs));
        String name = next.getKey();
        Deletion deletion = next.getValue();
        if (deletion.dueMs > nowMs()) {
            timer = loop.schedule(deletion.dueMs - nowMs(), this::work);
            return;
        }
        busy = true;
        boolean isAllowed = ports.writer().mayDeleteTopic(deletion.seenMs);
        CompletableFuture<Boolean> step = isAllowed
                ? advance(name, deletion)
                : ports.writer().checked().thenApply(checked -> false).whenCompleteAsync((ended, error) -> {}, loop);
        var unused = step.whenComplete((ended, error) -> {
            busy = false;
            if (error != null) {
                onFailure(name, deletion, error);
            } else if (ended) {
                byNode.remove(name);
            } else {
                deletion.swept |= isAllowed;
                deletion.failures = 0;
                deletion.failure = null;
                RemoteConfig config = ports.config().get();
                deletion.dueMs = nowMs() + (isAllowed ? config.recheckMs() : config.retryMs());
            }
            loop.execute(this::work);
        });
    }

    /** Completes with whether the node is gone. */
    private CompletableFuture<Boolean> advance(String name, Deletion deletion) {
        String path = RemoteDeletionNode.PARENT + "/" + name;
        return RemoteDeletions.<Optional<StoredNode>>call(done -> store.read(path, done))
                .thenCompose(node -> node.isEmpty()
                        ? CompletableFuture.completedFuture(true)
                        : sweep(path, RemoteDeletionNode.decode(node.get().data()), Uuid.parse(name), deletion));
    }

    private CompletableFuture<Boolean> sweep(String path, String topic, Uuid topicId, Deletion deletion) {
        TopicMetadata live = ports.image().get().topic(topic);
        if (live != null && live.id().equals(topicId)) {
            return CompletableFuture.failedFuture(new IOException("the cluster has topic " + topic + " with this id"));
        }
        var directory = new TopicDirectory(
                new Bucket(ports.store(), loop), Bucket.directoryOf(topic, topicId), ports.clusterId());
        return directory.sweep().thenCompose(found -> {
            if (found == TopicDirectory.Found.FOREIGN) {
                LOG.warn("{} stays in the bucket: another cluster has taken it over", directory.prefix());
                return remove(path, topicId);
            } else if (found == TopicDirectory.Found.REMAINS) {
                LOG.info("deleted the objects of the deleted topic {} in {}", topic, directory.prefix());
            } else if (deletion.swept) {
                return directory.unmark().thenCompose(unmarked -> remove(path, topicId));
            }
            return CompletableFuture.completedFuture(false);
        });
    }

    private CompletableFuture<Boolean> remove(String path, Uuid topicId) {
        List<StoreOp> delete = List.of(new StoreOp.Delete(path, StoreOp.ANY_VERSION));
        return new BucketUse(store, loop)
                .forget(topicId)
                .thenCompose(forgotten -> RemoteDeletions.<List<OpResult>>call(done -> store.commit(delete, done)))
                .thenApply(removed -> true);
    }

    private static <T> CompletableFuture<T> call(Consumer<Consumer<Outcome<T>>> request) {
        var answered = new CompletableFuture<Outcome<T>>();
        request.accept(answered::complete);
        return answered.thenApply(Outcome::value);
    }

    private void onFailure(String name, Deletion deletion, Throwable error) {
        Throwable cause = error.getCause() == null ? error : error.getCause();
        deletion.failure =
                "deleting the objects of the deleted topic with id " + name + " fails: " + cause.getMessage();
        if (++deletion.failures == 1) {
            LOG.warn("the objects of the deleted topic with id {} are deleted later: {}", name, cause.getMessage());
        }
        RemoteConfig config = ports.config().get();
        deletion.dueMs =
                nowMs() + new Backoff(config.retryMs(), config.maxRetryMs(), ports.random()).delayMs(deletion.failures);
    }
}
