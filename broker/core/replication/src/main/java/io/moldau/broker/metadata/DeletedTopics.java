package io.moldau.broker.metadata;

import io.moldau.controller.store.DeletedTopicsNode;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * When topics were deleted, for group coordinators that were away then. That a topic is missing proves no deletion: the
 * metadata may be an old backup. So the broker that is the controller notes each deletion in the store, before a
 * successor of the topic can exist, and every broker watches these notes. On the controller loop.
 */
public final class DeletedTopics {

    private static final Logger LOG = LoggerFactory.getLogger(DeletedTopics.class);
    private static final long RETRY_MS = 1_000;

    private final int brokerId;
    private final MetadataStore store;
    private final Loop loop;
    private final Clock clock;
    private final Consumer<Map<String, Long>> listener;

    /** The deletions that this broker has yet to store; a write is under way unless it is empty. */
    private final Map<String, Long> unstored = new TreeMap<>();

    private boolean watching;

    /** The session in which the node is watched; the watch ends with it. */
    private long watchEpoch;

    /** @param listener receives the wall time of each topic's last deletion, in milliseconds, after each change */
    public DeletedTopics(
            int brokerId, MetadataStore store, Loop loop, Clock clock, Consumer<Map<String, Long>> listener) {
        this.brokerId = brokerId;
        this.store = store;
        this.loop = loop;
        this.clock = clock;
        this.listener = listener;
    }

    /** Starts to read and write the notes; before this broker registers. Any thread. */
    public void follow(MetadataCache metadata) {
        metadata.listenToDeletions(topics -> onDeleted(topics, metadata.image()));
        metadata.listen(image -> ensureWatch());
        loop.run(this::ensureWatch);
    }

    private void ensureWatch() {
        if (!watching || watchEpoch != store.watchEpoch()) {
            watch();
        }
    }

    private void watch() {
        watching = true;
        watchEpoch = store.watchEpoch();
        store.read(DeletedTopicsNode.PATH, this::watch, read -> {
            if (read.isDone()) {
                listener.accept(decode(read.value()));
            } else {
                watching = false; // and is read again with the next image
            }
        });
    }

    private static Map<String, Long> decode(Optional<StoredNode> node) {
        try {
            return node.map(found -> DeletedTopicsNode.decode(found.data())).orElse(Map.of());
        } catch (MalformedNodeException e) {
            LOG.warn("ignores the times of earlier deletions of topics: {}", e.getMessage());
            return Map.of();
        }
    }

    private void onDeleted(List<String> topics, MetadataImage image) {
        if (image.controllerId() != brokerId) {
            return;
        }
        boolean isWriting = !unstored.isEmpty();
        topics.stream()
                .filter(topic -> image.topic(topic) == null)
                .forEach(topic -> unstored.put(topic, clock.wallMs()));
        if (!isWriting) {
            write();
        }
    }

    private void write() {
        if (unstored.isEmpty()) {
            return;
        }
        store.read(DeletedTopicsNode.PATH, read -> {
            if (read.isDone()) {
                write(read.value());
            } else {
                loop.schedule(RETRY_MS, this::write);
            }
        });
    }

    private void write(Optional<StoredNode> node) {
        Map<String, Long> added = new TreeMap<>(unstored);
        Map<String, Long> all = new TreeMap<>(decode(node));
        added.forEach((topic, timeMs) -> all.merge(topic, timeMs, Math::max));
        byte[] data = DeletedTopicsNode.encode(all);
        if (node.isEmpty()) {
            store.commit(List.of(StoreOp.create(DeletedTopicsNode.PARENT, StoreOp.NO_DATA)), mayExist -> {});
        }
        StoreOp op = node.isEmpty()
                ? StoreOp.create(DeletedTopicsNode.PATH, data)
                : StoreOp.set(DeletedTopicsNode.PATH, data, node.get().version());
        store.commit(List.of(op), written -> {
            if (written.isDone()) {
                added.forEach(unstored::remove);
                write();
            } else {
                loop.schedule(RETRY_MS, this::write);
            }
        });
    }
}
