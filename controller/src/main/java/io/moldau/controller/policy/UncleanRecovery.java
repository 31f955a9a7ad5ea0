package io.moldau.controller.policy;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides on partitions whose in-sync replicas have all crashed with their machines, so that each may lack its last
 * records. Once all of them are back, the replica with the longest log becomes the leader (KIP-966, strategy
 * "Balanced"): it has every committed record that any of them still has. The controller also waits for the other
 * replicas, but not forever.
 */
public final class UncleanRecovery {

    /**
     * Where the log of a replica ends.
     *
     * @param lastLeaderEpoch of the last batch; −1 if the log is empty
     * @param endOffset exclusive
     * @param minInSyncReplicas as configured for the topic
     */
    public record LogEnd(int lastLeaderEpoch, long endOffset, int minInSyncReplicas) {

        private static final int NO_EPOCH = -1;

        /**
         * The longer of two logs has the higher epoch or, if these are equal, the higher offset. Retention deletes only
         * committed records, so that the end of an empty log counts whatever epoch the deleted ones had.
         *
         * @param newestEpoch the highest of the compared epochs
         */
        private static Comparator<LogEnd> byLength(int newestEpoch) {
            return Comparator.comparingInt(
                            (LogEnd end) -> end.lastLeaderEpoch == NO_EPOCH ? newestEpoch : end.lastLeaderEpoch)
                    .thenComparingLong(LogEnd::endOffset)
                    .thenComparingInt(LogEnd::lastLeaderEpoch);
        }
    }

    private UncleanRecovery() {}

    /** The partitions that may recover now, by the brokers whose logs are to be compared. */
    public static Map<Integer, List<TopicPartition>> logsToCompare(ClusterImage image) {
        Map<Integer, List<TopicPartition>> byBroker = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            if (!image.deleting().contains(topic.name())) {
                for (PartitionImage partition : topic.partitions().values()) {
                    replicasToCompare(image, topic.name(), partition)
                            .forEach(id -> byBroker.computeIfAbsent(id, broker -> new ArrayList<>())
                                    .add(new TopicPartition(topic.name(), partition.partition())));
                }
            }
        }
        return byBroker;
    }

    /**
     * Elects leaders for the partitions whose log ends are all known. The answer holds the new leaders.
     *
     * @param logs of each broker that has answered
     * @param hasWaited whether a partition has waited long enough for replicas outside its last known ISR
     */
    public static Decision<Map<TopicPartition, Integer>> decide(
            ClusterImage image,
            Collection<TopicPartition> partitions,
            Map<Integer, Map<TopicPartition, LogEnd>> logs,
            Predicate<TopicPartition> hasWaited) {
        Decision.Builder builder = new Decision.Builder();
        Map<TopicPartition, Integer> leaders = new LinkedHashMap<>();
        Map<String, List<PartitionImage>> changed = new LinkedHashMap<>();
        for (TopicPartition key : partitions) {
            PartitionImage partition = Reassignment.find(image, key);
            Optional<Integer> leader = partition == null || !(isComplete(image, partition) || hasWaited.test(key))
                    ? Optional.empty()
                    : longest(image, key, partition, logs);
            if (partition != null && leader.isPresent()) {
                LeaderAndIsr next =
                        Objects.requireNonNull(partition.leadership()).uncleanly(leader.get(), image.controllerEpoch());
                builder.write(PartitionWrites.update(key.topic(), key.partition(), next));
                changed.computeIfAbsent(key.topic(), topic -> new ArrayList<>()).add(partition.with(next));
                leaders.put(key, leader.get());
            }
        }
        changed.forEach((topic, elected) -> builder.change(new PartitionsSet(topic, elected, false)));
        return builder.answer(leaders);
    }

    /**
     * The live replicas of a partition without an in-sync replica, the preferred leader first; none while a member of
     * the last known ISR is missing. Other replicas count as well: they may still have records that the ISR has lost.
     */
    private static List<Integer> replicasToCompare(ClusterImage image, String topic, PartitionImage partition) {
        if (lastInSync(partition).isEmpty()) {
            return List.of();
        }
        IntPredicate canServe = image.canServe(topic, partition.partition());
        List<Integer> present = partition.replicas().stream()
                .filter(id -> canServe.test(id) && isMoldau(image.brokers().get(id)))
                .toList();
        return present.containsAll(lastInSync(partition)) ? present : List.of();
    }

    /** The last known ISR; empty if a replica is still in sync, or the partition has a leader. */
    private static List<Integer> lastInSync(PartitionImage partition) {
        LeaderAndIsr now = partition.leadership();
        return now == null || now.hasLeader() || !now.isr().isEmpty()
                ? List.of()
                : now.lastInSync().stream()
                        .filter(partition.replicas()::contains)
                        .toList();
    }

    /**
     * Whether no replica is missing. After a power cut the controller may see the sessions of the brokers end one after
     * the other: it then removes replicas from the ISR although they have all committed records.
     */
    private static boolean isComplete(ClusterImage image, PartitionImage partition) {
        return partition.replicas().stream().allMatch(image::isLive);
    }

    private static boolean isMoldau(@Nullable BrokerRegistration broker) {
        return broker != null && broker.isMoldau();
    }

    /**
     * The replica with the longest log; empty while a log is unknown.
     *
     * <p>The high watermark does not advance while the ISR is smaller than {@code min.insync.replicas}. Earlier
     * committed records may then be on replicas that had left the ISR before, so every replica must be live.
     */
    private static Optional<Integer> longest(
            ClusterImage image,
            TopicPartition key,
            PartitionImage partition,
            Map<Integer, Map<TopicPartition, LogEnd>> logs) {
        Map<Integer, LogEnd> known = new LinkedHashMap<>();
        List<Integer> compared = replicasToCompare(image, key.topic(), partition);
        for (int id : compared) {
            LogEnd end = logs.getOrDefault(id, Map.of()).get(key);
            if (end == null) {
                return Optional.empty();
            }
            known.put(id, end);
        }
        int inSync = lastInSync(partition).size();
        if (compared.size() < partition.replicas().size()
                && known.values().stream().anyMatch(end -> end.minInSyncReplicas() > inSync)) {
            return Optional.empty();
        }
        int newestEpoch =
                known.values().stream().mapToInt(LogEnd::lastLeaderEpoch).max().orElse(LogEnd.NO_EPOCH);
        return known.entrySet().stream()
                .max(Map.Entry.<Integer, LogEnd>comparingByValue(LogEnd.byLength(newestEpoch))
                        .thenComparing(end -> -compared.indexOf(end.getKey()))) // the preferred leader
                .map(Map.Entry::getKey);
    }
}
