package io.moldau.sim.check;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.store.ControllerEpochNode;
import io.moldau.controller.store.MemoryTree;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/** The partitions' states that a store stands for: its nodes, with the facts that they may still lack. */
public final class StoredStates {

    private StoredStates() {}

    /** The stored facts, the oldest first. */
    public static List<BrokerFact> facts(MemoryTree tree) {
        return tree.read(StorePaths.CONTROLLER_EPOCH, null)
                .map(node -> ControllerEpochNode.facts(node.data()))
                .orElse(List.of());
    }

    /** The state of a partition; empty if it has no node. */
    public static Optional<LeaderAndIsr> of(MemoryTree tree, TopicPartition id) {
        return of(
                tree,
                id,
                () -> TopicNode.decode(
                                id.topic(),
                                tree.read(StorePaths.topic(id.topic()), null)
                                        .orElseThrow()
                                        .data())
                        .assignments()
                        .get(id.partition()));
    }

    static Optional<LeaderAndIsr> of(MemoryTree tree, TopicPartition id, Supplier<Assignment> assignment) {
        return tree.read(StorePaths.partitionState(id.topic(), id.partition()), null)
                .map(node -> {
                    LeaderAndIsr state = PartitionStateNode.decode(id, node);
                    for (BrokerFact fact : facts(tree)) {
                        state = Objects.requireNonNullElse(
                                fact.after(id.topic(), new PartitionImage(id.partition(), assignment.get(), state)),
                                state);
                    }
                    return state;
                });
    }
}
