package io.moldau.controller.cluster;

import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.IntTreePMap;

/**
 * One topic with its partitions, in partition order. A copy with one changed partition shares all others.
 *
 * @param id fixed for the life of the topic: a topic recreated under the same name has another
 * @param znodeVersion of the node with the assignment; the next write expects it
 */
public record TopicImage(String name, Uuid id, int znodeVersion, IntTreePMap<PartitionImage> partitions) {

    /** A topic whose partitions never had a leader. */
    public static TopicImage assigned(String name, Uuid id, int znodeVersion, Map<Integer, Assignment> assignments) {
        return of(name, id, znodeVersion, assignments, Map.of());
    }

    /** A topic with the leaders and ISRs of those partitions that have had any. */
    public static TopicImage of(
            String name,
            Uuid id,
            int znodeVersion,
            Map<Integer, Assignment> assignments,
            Map<Integer, LeaderAndIsr> leaderships) {
        IntTreePMap<PartitionImage> partitions = IntTreePMap.empty();
        for (Map.Entry<Integer, Assignment> entry : assignments.entrySet()) {
            int partition = entry.getKey();
            partitions = partitions.plus(
                    partition, new PartitionImage(partition, entry.getValue(), leaderships.get(partition)));
        }
        return new TopicImage(name, id, znodeVersion, partitions);
    }

    /** The partition with this number, or null. */
    public @Nullable PartitionImage partition(int partition) {
        return partitions.get(partition);
    }

    /** The topic with these partitions added or replaced. */
    public TopicImage with(Collection<PartitionImage> changed) {
        IntTreePMap<PartitionImage> next = partitions;
        for (PartitionImage partition : changed) {
            next = next.plus(partition.partition(), partition);
        }
        return new TopicImage(name, id, znodeVersion, next);
    }

    /** The topic after its assignment was stored with {@code version}. */
    public TopicImage withZnodeVersion(int version) {
        return new TopicImage(name, id, version, partitions);
    }

    /** The assignment of every partition. */
    public Map<Integer, Assignment> assignments() {
        Map<Integer, Assignment> assignments = new TreeMap<>();
        partitions.values().forEach(p -> assignments.put(p.partition(), p.assignment()));
        return assignments;
    }

    /** The partitions that never had a leader. */
    public List<PartitionImage> newPartitions() {
        List<PartitionImage> found = new ArrayList<>();
        for (PartitionImage partition : partitions.values()) {
            if (partition.leadership() == null) {
                found.add(partition);
            }
        }
        return found;
    }
}
