package io.moldau.controller.policy;

import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.BrokerFact;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.store.MalformedNodeException;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.PartitionStateNode;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoredNode;
import io.moldau.controller.store.TopicNode;
import io.moldau.controller.store.TransactionSize;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Derives the writes that an earlier controller has left undone, from its facts and the stored nodes. For one thread. */
public final class FactReplay {

    private final Map<TopicPartition, PartitionImage> partitions = new TreeMap<>();

    /** Takes all nodes below {@link StorePaths#TOPICS}, by their paths. */
    public FactReplay(Map<String, StoredNode> nodes) {
        Map<String, Map<Integer, Assignment>> topics = new HashMap<>();
        nodes.forEach((path, node) -> StorePaths.partitionOfState(path).ifPresent(id -> {
            Assignment assignment = topics.computeIfAbsent(
                            id.topic(), name -> assignments(name, nodes.get(StorePaths.topic(name))))
                    .get(id.partition());
            Outcome<LeaderAndIsr> state = Outcome.done(node).map(stored -> PartitionStateNode.decode(id, stored));
            if (state.isDone()) {
                partitions.put(
                        id,
                        new PartitionImage(
                                id.partition(),
                                assignment == null
                                        ? new Assignment(state.value().isr(), List.of(), List.of())
                                        : assignment,
                                state.value()));
            }
        }));
    }

    /** A topic with a malformed node must lose its dead replicas too: it may be corrected later. */
    private static Map<Integer, Assignment> assignments(String topic, @Nullable StoredNode node) {
        try {
            return node == null
                    ? Map.of()
                    : TopicNode.decode(topic, node.data()).assignments();
        } catch (MalformedNodeException e) {
            return Map.of();
        }
    }

    /** The transactions of the next fact, which follow those of the earlier calls. */
    public List<List<StoreOp>> transactionsOf(BrokerFact fact) {
        List<List<StoreOp>> transactions = new ArrayList<>();
        List<StoreOp> open = new ArrayList<>();
        for (Map.Entry<TopicPartition, PartitionImage> each : partitions.entrySet()) {
            TopicPartition id = each.getKey();
            LeaderAndIsr next = fact.after(id.topic(), each.getValue());
            if (next == null) {
                continue;
            } else if (open.size() + 2 > TransactionSize.MAX_OPS) {
                transactions.add(open);
                open = new ArrayList<>();
            }
            open.add(PartitionWrites.update(id.topic(), id.partition(), next));
            if (next.hasLeader() && !each.getValue().isLedBy(next.leader())) {
                // A tool may have reordered the replicas since the brokers derived the leader of that epoch.
                next = next.next(next.leader(), next.isr(), next.controllerEpoch());
                open.add(PartitionWrites.update(id.topic(), id.partition(), next));
            }
            each.setValue(each.getValue().with(next));
        }
        transactions.add(open);
        return transactions;
    }
}
