package io.moldau.controller.policy;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.ClusterChange.AssignmentStored;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides on the node of a known topic that a tool has written. The controller takes the partitions that were added at
 * the end, and restores everything else: the id, the partitions and their replicas say which logs are in use.
 */
public final class TopicRewrite {

    /** What became of the node. */
    public enum Verdict {
        /** It says what the image says. */
        ACCEPTED,
        RESTORED,
        /** It was deleted and created again, so the image says nothing about its partitions. */
        REPLACED
    }

    private TopicRewrite() {}

    /** Whether the node is as the controller wrote or read it last. */
    public static boolean isKnown(TopicImage topic, StoredNode node) {
        return node.version() == topic.znodeVersion()
                && decode(topic.name(), node).equals(Optional.of(new TopicNode(topic.id(), topic.assignments())));
    }

    /** Whether the node has an id, and not the topic's. */
    public static boolean hasOtherId(TopicImage topic, StoredNode node) {
        return decode(topic.name(), node)
                .map(TopicNode::id)
                .filter(id -> !id.equals(topic.id()))
                .isPresent();
    }

    /** Decides on {@code node}; {@code before} is the topic as it was when the read of the node began. */
    public static Decision<Verdict> decide(ClusterImage image, TopicImage before, StoredNode node) {
        String name = before.name();
        TopicImage topic = image.topic(name);
        if (topic == null || !topic.id().equals(before.id()) || image.deleting().contains(name)) {
            return Decision.none(Verdict.ACCEPTED);
        } else if (node.version() <= topic.znodeVersion()) {
            boolean hasWritten = topic.znodeVersion() != before.znodeVersion();
            return Decision.none(hasWritten || isKnown(topic, node) ? Verdict.ACCEPTED : Verdict.REPLACED);
        }
        Optional<TopicNode> stored = decode(name, node);
        Map<Integer, Assignment> named = stored.map(TopicNode::assignments).orElse(Map.of());
        List<PartitionImage> added = new ArrayList<>();
        for (int next = topic.partitions().size(); named.containsKey(next) && topic.partition(next) == null; next++) {
            added.add(new PartitionImage(next, Assignment.of(named.get(next).replicas()), null));
        }
        TopicNode wanted = new TopicNode(topic.id(), topic.with(added).assignments());
        boolean restores = !stored.equals(Optional.of(wanted));
        Decision.Builder builder = new Decision.Builder();
        if (restores) {
            builder.write(StoreOp.set(StorePaths.topic(name), wanted.encode(), node.version()));
        }
        builder.change(new AssignmentStored(name, node.version() + (restores ? 1 : 0)));
        if (!added.isEmpty()) {
            builder.change(new PartitionsSet(name, added, true));
            PartitionWrites.create(builder, image, name, added, Set.of());
        }
        return builder.answer(restores ? Verdict.RESTORED : Verdict.ACCEPTED);
    }

    private static Optional<TopicNode> decode(String name, StoredNode node) {
        try {
            return Optional.of(TopicNode.decode(name, node.data()));
        } catch (MalformedNodeException e) {
            return Optional.empty();
        }
    }
}
