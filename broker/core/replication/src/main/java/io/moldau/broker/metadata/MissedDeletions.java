package io.moldau.broker.metadata;

import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.runtime.Loop;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes topics from the image that were deleted while this broker was not registered or counted as dead, or whose
 * controller died before it told this broker. A controller then sends the topics that exist, but no request says that it
 * has all of them, least of all Kafka's. So this broker compares its image with the store after each new registration,
 * each return and each change of controller. On the controller loop.
 */
public final class MissedDeletions {

    private static final Logger LOG = LoggerFactory.getLogger(MissedDeletions.class);
    private static final long RETRY_MS = 1_000;

    private final MetadataStore store;
    private final Loop loop;
    private final MetadataCache metadata;

    /** Of the last request; null before the first, when the image has nothing to forget. */
    private @Nullable Epochs last;

    /** @param firstSequence changes when the controller has counted this broker as dead in between */
    private record Epochs(int controller, long broker, long firstSequence) {}

    private MissedDeletions(MetadataStore store, Loop loop, MetadataCache metadata) {
        this.store = store;
        this.loop = loop;
        this.metadata = metadata;
    }

    /** Keeps {@code metadata} free of such topics; to be called before the first request arrives. */
    public static void removeFrom(MetadataCache metadata, MetadataStore store, Loop loop) {
        MissedDeletions missed = new MissedDeletions(store, loop, metadata);
        metadata.listenToUpdates((request, image) -> missed.onUpdate(request));
    }

    private void onUpdate(UpdateMetadataRequest request) {
        Epochs before = last;
        Epochs now = new Epochs(request.controllerEpoch(), metadata.brokerEpoch(), request.firstSequence());
        last = now;
        if (before != null && !before.equals(now)) {
            compare(now, metadata.image());
        }
    }

    /** @param known is older than what the store answers, so none of its topics can be too new for the store */
    private void compare(Epochs epochs, MetadataImage known) {
        if (!epochs.equals(last)) {
            return;
        }
        Runnable retry = () -> loop.schedule(RETRY_MS, () -> compare(epochs, known));
        // The ZooKeeper server of this broker may lag behind; a transaction makes it catch up.
        store.commit(List.of(new StoreOp.Check(StorePaths.TOPICS, StoreOp.ANY_VERSION)), synced -> {
            if (!synced.isDone()) {
                retry.run();
                return;
            }
            store.children(StorePaths.TOPICS, names -> {
                if (!names.isDone()) {
                    retry.run();
                } else if (epochs.broker() == metadata.brokerEpoch()) {
                    forget(known, new HashSet<>(names.value()));
                }
            });
        });
    }

    private void forget(MetadataImage known, Set<String> stored) {
        List<TopicMetadata> gone = known.topics().values().stream()
                .filter(topic -> !stored.contains(topic.name()))
                .toList();
        if (!gone.isEmpty()) {
            LOG.info(
                    "forgets {} topics that the cluster no longer has, such as {}",
                    gone.size(),
                    gone.get(0).name());
            metadata.forget(gone);
        }
    }
}
