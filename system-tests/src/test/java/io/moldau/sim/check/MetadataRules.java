package io.moldau.sim.check;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.Map;
import java.util.Optional;

/** Compares what a broker would bring into its epoch as the controller with the nodes of the store. */
public final class MetadataRules {

    private MetadataRules() {}

    /** Names a partition of the store whose state the image lacks; empty if there is none. */
    public static Optional<String> difference(MemoryTree tree, MetadataImage image) {
        for (String name : tree.children(StorePaths.TOPICS, null).value()) {
            if (tree.czxid(StorePaths.deletion(name)) >= 0) {
                continue;
            }
            TopicNode topic = TopicNode.decode(
                    name, tree.read(StorePaths.topic(name), null).orElseThrow().data());
            for (Map.Entry<Integer, Assignment> each : topic.assignments().entrySet()) {
                TopicPartition id = new TopicPartition(name, each.getKey());
                Optional<PartitionImage> stored = StoredStates.of(tree, id, each::getValue)
                        .map(state -> new PartitionImage(id.partition(), each.getValue(), state));
                Optional<PartitionImage> held = Optional.ofNullable(image.partition(name, id.partition()))
                        .map(PartitionMetadata::asImage);
                if (!stored.equals(held)) {
                    return Optional.of(id + " is " + held + " instead of " + stored);
                }
            }
        }
        return Optional.empty();
    }
}
