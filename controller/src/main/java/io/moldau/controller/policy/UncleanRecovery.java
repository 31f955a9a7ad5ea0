package io.moldau.controller.policy;

import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Decides on partitions whose in-sync replicas have all crashed with their machines, so that each may lack its last
 * records. Once all of them are back, the replica with the longest log becomes the leader (KIP-966, strategy
 * "Balanced"): it has every committed record that any of them still has. The controller also waits for the other
 * replicas, but not forever. A missing log, or that of another topic of the same name, neither delays nor wins.
 */
public final class UncleanRecovery {

    private UncleanRecovery() {}

    /** The partitions that may recover now, by the brokers whose logs are to be compared. */
    public static Map<Integer, List<TopicPartition>> logsToCompare(ClusterImage image) {
        Map<Integer, List<TopicPartition>> byBroker = new TreeMap<>();
        for (TopicImage topic : image.topics().values()) {
            if (!image.deleting().contains(topic.name())) {
                for (PartitionImage partition : topic.partitions().values()) {
                    replicasToCompare(image, partition)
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
     * @param hasWaited whether a partition has waited long enough for replicas outside its last known ISR
     */
    public static Decision<Map<TopicPartition, Integer>> decide(
            ClusterImage image,
            Collection<TopicPartition> partitions,
            LogEnds logs,
            Predicate<TopicPartition> hasWaited) {
        LeaderChanges changes = new LeaderChanges();
        Map<TopicPartition, Integer> leaders = new LinkedHashMap<>();
        for (TopicPartition key : partitions) {
            PartitionImage partition = Reassignment.find(image, key);
            if (partition != null && (isComplete(image, key, partition, logs) || hasWaited.test(key))) {
                elect(image, key, partition, logs).ifPresent(next -> {
                    changes.add(key, partition, next);
                    leaders.put(key, next.leader());
                });
            }
        }
        return changes.answer(leaders);
    }

    /**
     * Decides on partitions whose leader refuses its epoch, because its log has a higher one: the store has gone back
     * in time, so its ISR proves nothing either. The partitions lose their ISR and recover. A leader stays, with an
     * epoch above its log, where no other log can be compared. The answer holds the changed partitions.
     */
    public static Decision<List<TopicPartition>> afterRefusal(
            ClusterImage image, int brokerId, Collection<TopicPartition> refused, LogEnds logs) {
        return LeaderChanges.decide(image, refused, (key, partition, now) -> {
            LogEnd log = logs.of(image, brokerId, key);
            if (now.leader() != brokerId || log == null || !log.isNewerThan(now)) {
                return Optional.empty();
            }
            boolean comparable =
                    partition.replicas().size() > 1 && now.isr().stream().allMatch(image::isMoldau);
            LeaderAndIsr next = comparable
                    ? now.afterLostWrites(LeaderAndIsr.NO_LEADER, List.of(), image.controllerEpoch())
                    : now.next(brokerId, now.isr(), image.controllerEpoch());
            return Optional.of(next.above(LogEnd.usedEpoch(now, List.of(log))));
        });
    }

    /**
     * The live replicas of a partition without an in-sync replica, the preferred leader first; none while a member of
     * the last known ISR is missing. Other replicas count as well: they may still have records that the ISR has lost.
     */
    private static List<Integer> replicasToCompare(ClusterImage image, PartitionImage partition) {
        if (lastInSync(partition).isEmpty()) {
            return List.of();
        }

        List<Integer> present =
                partition.replicas().stream().filter(image::isMoldau).toList();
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
     * the other: it then removes replicas from the ISR although they have all committed records. A log in a failed
     * directory may have them too, and come back with a restart of its broker.
     */
    private static boolean isComplete(ClusterImage image, TopicPartition key, PartitionImage partition, LogEnds logs) {
        IntPredicate canServe = image.canServe(key.topic(), key.partition());
        return partition.replicas().stream()
                .allMatch(id -> canServe.test(id) || LogEnd.NONE.equals(logs.of(image, id, key)));
    }

    /**
     * The state in which the longest log leads; empty while a log is unknown.
     *
     * <p>The high watermark does not advance while the ISR is smaller than {@code min.insync.replicas}. Earlier
     * committed records may then be on replicas that had left the ISR before, so every replica must be live.
     */
    private static Optional<LeaderAndIsr> elect(
            ClusterImage image, TopicPartition key, PartitionImage partition, LogEnds logs) {
        IntPredicate canServe = image.canServe(key.topic(), key.partition());
        List<Integer> lastInSync = lastInSync(partition);
        Map<Integer, LogEnd> known = new LinkedHashMap<>();
        int answered = 0;
        for (int id : replicasToCompare(image, partition)) {
            LogEnd end = logs.of(image, id, key);
            if (LogEnd.NONE.equals(end)) {
                answered++;
            } else if (end != null && canServe.test(id)) {
                answered++;
                known.put(id, end);
            } else if (canServe.test(id) || lastInSync.contains(id)) {
                return Optional.empty();
            }
        }
        if (answered < partition.replicas().size()
                && known.values().stream().anyMatch(end -> end.minInSyncReplicas() > lastInSync.size())) {
            return Optional.empty();
        } else if (lastInSync.stream().noneMatch(canServe::test)) {
            // Empty disks may be volumes that are not mounted, and no other replica is known to have their records.
            return Optional.empty();
        }
        LeaderAndIsr now = Objects.requireNonNull(partition.leadership());
        return LogEnd.longest(known)
                .map(leader ->
                        now.uncleanly(leader, image.controllerEpoch()).above(LogEnd.usedEpoch(now, known.values())));
    }
}
