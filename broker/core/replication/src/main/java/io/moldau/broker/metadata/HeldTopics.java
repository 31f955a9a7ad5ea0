package io.moldau.broker.metadata;

import io.moldau.controller.active.StandbyTopics;
import io.moldau.controller.cluster.Assignment;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.TopicDigest;
import io.moldau.controller.policy.StoredTopic;
import io.moldau.controller.store.TopicNode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Shows this broker's metadata in the controller's terms. On the controller loop. */
public final class HeldTopics implements StandbyTopics {

    private final MetadataCache metadata;

    public HeldTopics(MetadataCache metadata) {
        this.metadata = metadata;
    }

    @Override
    public TopicDigest digest() {
        TopicDigest.Builder sums = new TopicDigest.Builder();
        for (TopicMetadata topic : metadata.image().topics().values()) {
            sums.add(
                    topic.name(),
                    topic.id(),
                    topic.znodeVersion(),
                    topic.partitions().values(),
                    PartitionMetadata::checksum);
        }
        return sums.build();
    }

    @Override
    public Optional<StoredTopic> topic(String name) {
        return Optional.ofNullable(metadata.image().topic(name)).map(HeldTopics::asStored);
    }

    private static StoredTopic asStored(TopicMetadata topic) {
        Map<Integer, Assignment> assignments = new LinkedHashMap<>();
        Map<Integer, LeaderAndIsr> leaderships = new LinkedHashMap<>();
        for (PartitionMetadata partition : topic.partitions().values()) {
            assignments.put(partition.partition(), partition.assignment());
            leaderships.put(partition.partition(), partition.leadership());
        }
        return new StoredTopic(
                topic.name(),
                new TopicNode(topic.id(), assignments),
                topic.znodeVersion(),
                leaderships,
                Optional.of(leaderships.keySet()));
    }
}
