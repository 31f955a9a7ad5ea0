package io.moldau.broker.control;

import io.moldau.broker.partition.TopicFacts;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.store.BulkRead;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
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
            read(paths, retry, nodes -> {
                Map<String, TopicFacts> facts = facts(topics, nodes);
                read(statesOfMoves(facts), retry, states -> {
                    facts.replaceAll((name, topic) -> withoutRemovalsInSync(name, topic, states));
                    done.accept(facts);
                });
            });
        });
    }

    private void read(List<String> paths, Runnable retry, Consumer<Map<String, StoredNode>> done) {
        BulkRead.nodes(store, paths, nodes -> {
            if (nodes.isDone()) {
                done.accept(nodes.value());
            } else {
                retry.run();
            }
        });
    }

    private static List<String> statesOfMoves(Map<String, TopicFacts> facts) {
        List<String> paths = new ArrayList<>();
        facts.forEach((name, topic) -> {
            if (topic.node() != null) {
                topic.node().assignments().forEach((partition, assignment) -> {
                    if (!assignment.removing().isEmpty()) {
                        paths.add(StorePaths.partitionState(name, partition));
                    }
                });
            }
        });
        return paths;
    }

    /** A reassignment needs a replica that it removes until that has left the ISR. */
    private static TopicFacts withoutRemovalsInSync(String name, TopicFacts topic, Map<String, StoredNode> states) {
        TopicNode node = topic.node();
        if (node == null || states.isEmpty()) {
            return topic;
        }
        Map<Integer, Assignment> assignments = new HashMap<>(node.assignments());
        assignments.replaceAll((partition, assignment) -> {
            StoredNode state = states.get(StorePaths.partitionState(name, partition));
            Outcome<List<Integer>> isr = Outcome.done(Optional.ofNullable(state))
                    .map(found -> found.map(each -> PartitionStateNode.decode(new TopicPartition(name, partition), each)
                                    .isr())
                            .orElse(assignment.replicas()));
            List<Integer> removed = assignment.removing().stream()
                    .filter(id -> isr.isDone() && !isr.value().contains(id))
                    .toList();
            return new Assignment(assignment.replicas(), assignment.adding(), removed);
        });
        return new TopicFacts(new TopicNode(node.id(), assignments), topic.deleting());
    }

    private static Map<String, TopicFacts> facts(Collection<String> topics, Map<String, StoredNode> nodes) {
        Map<String, TopicFacts> facts = new TreeMap<>();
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
