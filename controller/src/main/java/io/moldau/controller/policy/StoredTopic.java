package io.moldau.controller.policy;

import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.store.TopicNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A topic as read from the store, possibly incomplete.
 *
 * @param version of the node with the assignment
 * @param leaderships leader and ISR of the partitions that ever had a leader
 * @param partitionNodes the partitions that have a node of their own; empty when even its parent is missing
 */
public record StoredTopic(
        String name,
        TopicNode node,
        int version,
        Map<Integer, LeaderAndIsr> leaderships,
        Optional<Set<Integer>> partitionNodes) {

    /** Whether the node has no id although the topic was in use, so that its logs may have one. */
    public boolean mayHaveLostId() {
        return node.id() == null && !leaderships.isEmpty();
    }
}
