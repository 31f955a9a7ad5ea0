package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses more replicas for partitions that have too few because they were created while few brokers were live. It
 * spreads their preferred leaders again.
 */
public final class ReplicationFactorIncrease {

    private final ClusterImage image;

    /** How many of the topic's replicas each broker has, and for how many partitions it is the preferred leader. */
    private final Map<Integer, Integer> replicaCount = new HashMap<>();

    private final Map<Integer, Integer> preferredCount = new HashMap<>();

    private ReplicationFactorIncrease(ClusterImage image) {
        this.image = image;
    }

    /**
     * The reassignments that add the missing replicas; none while the live brokers allow no more.
     *
     * @param replicationFactors that topics should have, by name
     */
    public static Map<TopicPartition, Optional<List<Integer>>> targets(
            ClusterImage image, Map<String, Integer> replicationFactors) {
        Map<TopicPartition, Optional<List<Integer>>> targets = new TreeMap<>();
        replicationFactors.forEach((name, replicationFactor) -> {
            TopicImage topic = image.topic(name);
            if (topic != null && !image.deleting().contains(name)) {
                new ReplicationFactorIncrease(image).grow(topic, replicationFactor, targets);
            }
        });
        return targets;
    }

    private void grow(TopicImage topic, int replicationFactor, Map<TopicPartition, Optional<List<Integer>>> targets) {
        long possible =
                image.brokers().keySet().stream().filter(image::isActive).count();
        List<PartitionImage> small = new ArrayList<>();
        for (PartitionImage partition : topic.partitions().values()) {
            if (partition.assignment().removing().isEmpty()
                    && partition.replicas().size() < Math.min(replicationFactor, possible)) {
                small.add(partition);
            } else {
                preferredCount.merge(partition.preferredLeader(), 1, Integer::sum);
            }
            partition.replicas().forEach(broker -> replicaCount.merge(broker, 1, Integer::sum));
        }
        for (PartitionImage partition : small) {
            List<Integer> replicas = new ArrayList<>(partition.replicas());
            while (replicas.size() < replicationFactor && add(replicas)) {
                replicaCount.merge(replicas.get(replicas.size() - 1), 1, Integer::sum);
            }
            if (replicas.size() > partition.replicas().size()) {
                targets.put(
                        new TopicPartition(topic.name(), partition.partition()),
                        Optional.of(withNewPreferredLeader(replicas)));
            }
        }
    }

    /** Adds the broker with the fewest replicas of this topic, if possible in a rack without a replica. */
    private boolean add(List<Integer> replicas) {
        Optional<Integer> next = image.brokers().keySet().stream()
                .filter(id -> image.isActive(id) && !replicas.contains(id))
                .min(Comparator.comparing((Integer id) -> sharesRack(id, replicas))
                        .thenComparing(id -> replicaCount.getOrDefault(id, 0))
                        .thenComparing(id -> id));
        next.ifPresent(replicas::add);
        return next.isPresent();
    }

    private boolean sharesRack(int broker, List<Integer> replicas) {
        String rack = rackOf(broker);
        return rack != null && replicas.stream().anyMatch(other -> Objects.equals(rack, rackOf(other)));
    }

    private @Nullable String rackOf(int broker) {
        BrokerRegistration known = image.brokers().get(broker);
        return known == null ? null : known.rack();
    }

    private List<Integer> withNewPreferredLeader(List<Integer> replicas) {
        int leader = replicas.stream()
                .filter(image::isActive)
                .min(Comparator.comparing((Integer id) -> preferredCount.getOrDefault(id, 0)))
                .orElse(replicas.get(0));
        preferredCount.merge(leader, 1, Integer::sum);
        List<Integer> ordered = new ArrayList<>(replicas);
        ordered.remove((Integer) leader);
        ordered.add(0, leader);
        return ordered;
    }
}
