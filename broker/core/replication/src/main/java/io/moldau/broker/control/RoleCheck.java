package io.moldau.broker.control;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Role;
import io.moldau.protocol.runtime.Gather;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds out whether the controller may leave the unchanged partitions out of its requests. It may not if a replica is
 * missing, offline, stopped, or left over: only those requests mend such a replica, or tell a new controller of it.
 * Nor may it while the image marks a replica of a live broker as offline, since no digest covers these marks.
 */
final class RoleCheck {

    private record Count(int withRole, int without) {}

    private RoleCheck() {}

    /** @param done runs on {@code loop}, with whether the broker has exactly the replicas and roles of the image, or later roles */
    static void run(Partitions partitions, MetadataImage image, Loop loop, Consumer<Boolean> done) {
        int brokerId = partitions.brokerId();
        Gather.<PartitionShard, Count>each(
                loop,
                partitions.shards(),
                (shard, result) -> shard.loop().execute(() -> result.accept(count(shard, image, brokerId))),
                counts -> done.accept(counts.stream().allMatch(count -> count.without() == 0)
                        && counts.stream().mapToInt(Count::withRole).sum() == assigned(image, brokerId)
                        && partitionsOf(image).noneMatch(partition -> marksLiveBroker(partition, image))));
    }

    private static Stream<PartitionMetadata> partitionsOf(MetadataImage image) {
        return image.topics().values().stream().flatMap(topic -> topic.partitions().values().stream());
    }

    private static boolean marksLiveBroker(PartitionMetadata partition, MetadataImage image) {
        return !partition.offlineReplicas().isEmpty()
                && partition.offlineReplicas().stream().anyMatch(image::isLive);
    }

    private static long assigned(MetadataImage image, int brokerId) {
        return partitionsOf(image)
                .filter(partition -> partition.replicas().contains(brokerId))
                .count();
    }

    private static Count count(PartitionShard shard, MetadataImage image, int brokerId) {
        int withRole = 0;
        int without = 0;
        for (Partition replica : shard.partitions()) {
            TopicMetadata topic = image.topic(replica.id().topic());
            PartitionMetadata known =
                    topic == null ? null : topic.partition(replica.id().partition());
            if (topic == null || known == null) {
                continue;
            }
            if (known.replicas().contains(brokerId)
                    && topic.id().equals(replica.log().topicId())
                    && replica.log().dir().isOnline()
                    && !(replica.role() instanceof Role.Unassigned)
                    && replica.role().leaderEpoch() >= known.leaderEpoch()) {
                withRole++;
            } else {
                without++;
            }
        }
        return new Count(withRole, without);
    }
}
