package io.moldau.broker.api.group;

import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.protocol.api.TopicPartition;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Maps a group to the partition that stores it, by Kafka's rule. Immutable; any thread. */
public final class GroupCoordinatorLookup {

    private final Supplier<MetadataImage> image;

    public GroupCoordinatorLookup(Supplier<MetadataImage> image) {
        this.image = image;
    }

    /** The partition; null as long as its topic is not there. */
    public @Nullable TopicPartition partitionOf(String groupId) {
        TopicMetadata topic = image.get().topic(InternalTopics.OFFSETS);
        if (topic == null || topic.partitions().isEmpty()) {
            return null;
        }
        return new TopicPartition(
                InternalTopics.OFFSETS,
                GroupIds.partitionOf(groupId, topic.partitions().size()));
    }

    /** The id of the partition's leader; −1 if it has none. */
    public int leaderOf(TopicPartition partition) {
        PartitionMetadata known = image.get().partition(partition.topic(), partition.partition());
        return known == null ? -1 : known.leader();
    }
}
