package io.moldau.broker.maintenance.recover;

import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * What a recovery would store, and what the operator has to know first.
 *
 * @param nodes the whole tree by path, without ephemeral nodes
 * @param topics by name
 * @param notes sentences about choices, and about what no disk tells
 * @param missing sentences about brokers and partitions that the inventories lack. Records on a broker that is left out
 *     do not come back, so the operator has to accept these
 */
public record Plan(
        String clusterId,
        NavigableMap<String, StoredNode> nodes,
        List<Topic> topics,
        List<String> notes,
        List<String> missing) {

    /** What the disks change about a topic. */
    public enum Change {
        /** The tree lacks the topic. */
        ADDED,
        /** The tree has a topic of this name with another id. */
        REPLACED,
        /** Partitions are added, or get other replicas. */
        REASSIGNED,
        KEPT
    }

    /**
     * A topic after the recovery.
     *
     * @param id null if neither a log nor the tree has one
     * @param replicas the fewest that a partition has
     * @param endOffsets the sum of its leaders' log end offsets
     */
    public record Topic(String name, @Nullable Uuid id, int partitions, int replicas, long endOffsets, Change change) {}
}
