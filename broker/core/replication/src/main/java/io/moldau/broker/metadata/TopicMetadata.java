package io.moldau.broker.metadata;

import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.IntTreePMap;

/**
 * One topic with its partitions, in their order.
 *
 * @param znodeVersion of the node with the assignment, or {@link #UNKNOWN_VERSION}
 */
public record TopicMetadata(String name, Uuid id, IntTreePMap<PartitionMetadata> partitions, int znodeVersion) {

    /** Kafka's controller, and those of releases up to 0.8.0, do not send the version. */
    public static final int UNKNOWN_VERSION = -1;

    public TopicMetadata(String name, Uuid id, IntTreePMap<PartitionMetadata> partitions) {
        this(name, id, partitions, UNKNOWN_VERSION);
    }

    /**
     * Whether this may be the topic with that id. Controllers with an inter-broker protocol older than 2.8 send no
     * topic ids, and the first controller with a newer one gives every topic an id.
     */
    boolean mayHave(Uuid other) {
        return id.equals(other) || id.equals(Uuid.ZERO) || other.equals(Uuid.ZERO);
    }

    /** Whether each of the topic's first {@code count} partitions has a leader. */
    public boolean isLed(int count) {
        return partitions.size() >= count && partitions.values().stream().allMatch(PartitionMetadata::hasLeader);
    }

    /** This topic with the new leaders of those partitions that brokers other than {@code brokerId} lead now. */
    TopicMetadata ledByOthers(List<LeaderAndIsrPartitionState> states, int brokerId) {
        IntTreePMap<PartitionMetadata> next = partitions;
        for (LeaderAndIsrPartitionState state : states) {
            PartitionMetadata known = next.get(state.partitionIndex());
            if (known != null && state.leader() != brokerId && state.leaderEpoch() > known.leaderEpoch()) {
                next = next.plus(
                        known.partition(), known.ledBy(state.leader(), state.leaderEpoch(), List.copyOf(state.isr())));
            }
        }
        return new TopicMetadata(name, id, next, znodeVersion);
    }

    /** The partition with this number, or null. */
    public @Nullable PartitionMetadata partition(int partition) {
        return partitions.get(partition);
    }
}
