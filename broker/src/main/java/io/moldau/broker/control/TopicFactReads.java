package io.moldau.broker.control;

import io.moldau.broker.partition.TopicFacts;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.runtime.Loop;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads topics from the metadata store before a broker gives up their logs. A controller's request may be hours old
 * when it arrives, and StopReplica names no topic id. On the controller loop.
 */
public final class TopicFactReads implements TopicFacts.Source {

    private static final long RETRY_MS = 100;

    private final MetadataStore store;
    private final Loop loop;

    public TopicFactReads(MetadataStore store, Loop loop) {
        this.store = store;
        this.loop = loop;
    }

    @Override
    public void read(Collection<String> topics, Consumer<Map<String, TopicFacts>> done) {
        Runnable retry = () -> loop.schedule(RETRY_MS, () -> read(topics, done));
        List<String> paths = topics.stream()
                .filter(StorePaths::isValidName)
                .flatMap(topic -> Stream.of(StorePaths.topic(topic), StorePaths.deletion(topic)))
                .toList();
        // The ZooKeeper server of this broker may lag behind. A transaction without effect makes it catch up.
        store.commit(List.of(new StoreOp.Check(StorePaths.CLUSTER_ID, StoreOp.ANY_VERSION)), synced -> {
            if (!synced.isDone()) {
                retry.run();
                return;
            }
            BulkRead.nodes(store, paths, nodes -> {
                if (nodes.isDone()) {
                    done.accept(facts(topics, nodes.value()));
                } else {
                    retry.run();
                }
            });
        });
    }

    private static Map<String, TopicFacts> facts(Collection<String> topics, Map<String, StoredNode> nodes) {
        Map<String, TopicFacts> facts = new HashMap<>();
        for (String topic : topics) {
            TopicNode node = decode(topic, nodes.get(StorePaths.topic(topic)));
            facts.put(topic, new TopicFacts(node, nodes.containsKey(StorePaths.deletion(topic))));
        }
        return facts;
    }

    private static @Nullable TopicNode decode(String topic, @Nullable StoredNode node) {
        try {
            return node == null ? null : TopicNode.decode(topic, node.data());
        } catch (MalformedNodeException e) {
            return null; // proves nothing, like a missing one
        }
    }
}
