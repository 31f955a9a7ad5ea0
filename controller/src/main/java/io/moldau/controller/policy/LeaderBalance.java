package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds the partitions whose preferred leader should lead again, for brokers that lead too few of theirs. */
public final class LeaderBalance {

    private LeaderBalance() {}

    /**
     * The partitions that need an election of their preferred leader.
     *
     * @param imbalancePercent the share of a broker's preferred partitions that may have another leader
     */
    public static List<TopicPartition> imbalanced(ClusterImage image, int imbalancePercent) {
        Map<Integer, Integer> preferredCount = new TreeMap<>();
        Map<Integer, List<TopicPartition>> ledByOthers = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            if (image.deleting().contains(topic.name())) {
                continue;
            }
            for (PartitionImage partition : topic.partitions().values()) {
                int preferred = partition.preferredLeader();
                preferredCount.merge(preferred, 1, Integer::sum);
                if (canReturn(image, topic, partition)) {
                    ledByOthers
                            .computeIfAbsent(preferred, id -> new ArrayList<>())
                            .add(new TopicPartition(topic.name(), partition.partition()));
                }
            }
        }
        List<TopicPartition> result = new ArrayList<>();
        ledByOthers.forEach((broker, partitions) -> {
            if (partitions.size() * 100L > (long) preferredCount.getOrDefault(broker, 0) * imbalancePercent) {
                result.addAll(partitions);
            }
        });
        return result;
    }

    /** Whether another broker leads although the preferred leader is in sync and no reassignment runs. */
    private static boolean canReturn(ClusterImage image, TopicImage topic, PartitionImage partition) {
        int preferred = partition.preferredLeader();
        LeaderAndIsr now = partition.leadership();
        return now != null
                && now.leader() != preferred
                && now.isr().contains(preferred)
                && image.canLead(topic.name(), partition.partition()).test(preferred)
                && partition.assignment().isSettled();
    }
}
