package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.store.StoreOp;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.TopicNode;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Adds topics found in the store to the image and completes them: brokers create topics by writing the assignment
 * alone, old ones without a topic id, and a controller may have died before it elected the leaders.
 */
public final class TopicAdoption {

    private TopicAdoption() {}

    public static Decision<Boolean> decide(ClusterImage image, List<StoredTopic> found, RandomGenerator random) {
        return draft(image, found, random).answer(true);
    }

    static Decision.Builder draft(ClusterImage image, List<StoredTopic> found, RandomGenerator random) {
        Decision.Builder builder = new Decision.Builder();
        for (StoredTopic stored : found) {
            TopicImage known = image.topic(stored.name());
            if (known == null) {
                TopicImage added = add(builder, stored, random);
                if (!added.newPartitions().isEmpty() && !image.deleting().contains(stored.name())) {
                    if (stored.partitionNodes().isEmpty()) {
                        builder.write(StoreOp.create(StorePaths.partitions(stored.name()), StoreOp.NO_DATA));
                    }
                    elect(builder, image, added, stored);
                }
            } else if (!image.deleting().contains(stored.name()) && isSame(known, stored)) {
                // The image may be newer than what was read, so only partitions without any leader are touched.
                elect(builder, image, known, stored);
            }
        }
        return builder;
    }

    private static boolean isSame(TopicImage known, StoredTopic stored) {
        return stored.node().id() == null || known.id().equals(stored.node().id());
    }

    private static TopicImage add(Decision.Builder builder, StoredTopic stored, RandomGenerator random) {
        TopicNode node = stored.node();
        Uuid id = node.id();
        int version = stored.version();
        if (id == null) {
            id = TopicCreation.newTopicId(random);
            builder.write(StoreOp.set(
                    StorePaths.topic(stored.name()), new TopicNode(id, node.assignments()).encode(), version));
            version++;
        }
        TopicImage assigned = TopicImage.assigned(stored.name(), id, version, node.assignments());
        List<PartitionImage> led = new ArrayList<>();
        stored.leaderships().forEach((number, leadership) -> {
            PartitionImage partition = assigned.partition(number);
            if (partition != null) {
                led.add(partition.with(leadership));
            }
        });
        TopicImage topic = assigned.with(led);
        builder.change(new TopicSet(topic));
        return topic;
    }

    private static void elect(Decision.Builder builder, ClusterImage image, TopicImage topic, StoredTopic stored) {
        PartitionWrites.create(
                builder,
                image,
                topic.name(),
                topic.newPartitions(),
                stored.partitionNodes().orElse(Set.of()));
    }
}
