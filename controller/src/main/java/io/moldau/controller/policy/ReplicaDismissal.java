package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/**
 * Takes a replica that has the log of another topic out of the ISR, in a new leader epoch: it then sets that log aside
 * and copies the leader's. Only where another in-sync replica has a log with the topic's id, since the store may be
 * what is wrong.
 */
public final class ReplicaDismissal {

    private ReplicaDismissal() {}

    /** The partitions by their in-sync replicas, without one broker. */
    public static Map<Integer, List<TopicPartition>> inSyncBesides(
            ClusterImage image, int brokerId, Collection<TopicPartition> partitions) {
        Map<Integer, List<TopicPartition>> byBroker = new TreeMap<>();
        for (TopicPartition key : partitions) {
            PartitionImage partition = Reassignment.find(image, key);
            if (partition != null && partition.leadership() != null) {
                partition.leadership().isr().stream()
                        .filter(id -> id != brokerId && image.isMoldau(id))
                        .forEach(id -> byBroker.computeIfAbsent(id, broker -> new ArrayList<>())
                                .add(key));
            }
        }
        return byBroker;
    }

    /** Dismisses a broker's replicas of the partitions. The answer holds the changed partitions. */
    public static Decision<List<TopicPartition>> decide(
            ClusterImage image, int brokerId, Collection<TopicPartition> partitions, LogEnds logs) {
        return LeaderChanges.decide(image, partitions, (key, partition, now) -> {
            List<Integer> isr = now.isr().stream().filter(id -> id != brokerId).toList();
            IntPredicate canLead = image.canLead(key.topic(), key.partition());
            return isr.stream()
                    .filter(id -> now.leader() == brokerId ? canLead.test(id) : id == now.leader())
                    .filter(id -> {
                        LogEnd log = logs.of(image, id, key);
                        return log != null && !log.topicId().equals(Uuid.ZERO);
                    })
                    .findFirst()
                    .map(leader -> now.next(leader, isr, image.controllerEpoch()));
        });
    }
}
