package io.moldau.report.placement;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Futures;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.placement.Plan.Move;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of a cluster and their sizes, with the changes that are planned. A partition that is moving counts on
 * its target brokers. One thread.
 */
public final class Layout {

    /**
     * A partition.
     *
     * @param from the replicas when the plan began
     * @param leader the current leader, or -1
     * @param inSync the current in-sync replicas
     * @param size in bytes
     */
    public record PartitionInfo(TopicPartition id, List<Integer> from, int leader, List<Integer> inSync, long size) {}

    /** The load of a broker. */
    private static final class Load {
        private long bytes;
        private long replicas;
        private long preferred;
    }

    private final Map<Integer, @Nullable String> racks = new TreeMap<>();
    private final Map<Integer, Load> loads = new TreeMap<>();
    private final NavigableMap<TopicPartition, PartitionInfo> partitions = new TreeMap<>();
    private final Map<TopicPartition, List<Integer>> targets = new HashMap<>();
    private final Map<TopicPartition, Reassignment> reassignments;

    /** By broker, the topics that it has logs of and that the cluster has not listed. */
    private final Map<Integer, Set<String>> unlisted = new HashMap<>();

    /** The partitions that {@link #place} was called for. */
    private final Set<TopicPartition> planned = new HashSet<>();

    /** The layout of live brokers, with the targets of reassignments that have not ended. */
    Layout(
            ClusterDescription cluster,
            List<LogDirDescription> directories,
            Map<TopicPartition, Reassignment> reassignments) {
        this.reassignments = Map.copyOf(reassignments);
        Map<TopicPartition, Long> sizes = sizes(directories);
        for (BrokerDescription broker : cluster.brokers()) {
            racks.put(broker.id(), broker.rack());
            loads.put(broker.id(), new Load());
        }
        for (TopicDescription topic : cluster.topics()) {
            for (PartitionDescription each : topic.partitions()) {
                TopicPartition id = new TopicPartition(topic.name(), each.partition());
                Reassignment moving = reassignments.get(id);
                List<Integer> replicas = moving == null ? each.replicas() : moving.target();
                partitions.put(
                        id, new PartitionInfo(id, replicas, each.leader(), each.inSync(), sizes.getOrDefault(id, 0L)));
                targets.put(id, replicas);
                count(id, replicas, 1);
            }
        }
        for (LogDirDescription directory : directories) {
            directory.replicas().keySet().stream()
                    .filter(id -> !partitions.containsKey(id))
                    .forEach(id -> unlisted.computeIfAbsent(directory.broker(), any -> new HashSet<>())
                            .add(id.topic()));
        }
    }

    /** Asks the cluster for its layout. */
    public static Layout of(Admin admin) {
        // Reads the reassignments first: the replicas of a moving partition include those being removed.
        Map<TopicPartition, Reassignment> reassignments =
                Futures.await(admin.partitions().reassignments());
        return new Layout(
                Futures.await(admin.cluster()),
                Futures.await(admin.logs().directories()).all(),
                reassignments);
    }

    /** The size of each partition's largest replica: others may still be copying. */
    static Map<TopicPartition, Long> sizes(List<LogDirDescription> directories) {
        Map<TopicPartition, Long> sizes = new HashMap<>();
        directories.forEach(directory ->
                directory.replicas().forEach((partition, log) -> sizes.merge(partition, log.bytes(), Math::max)));
        return sizes;
    }

    private void count(TopicPartition id, List<Integer> replicas, int sign) {
        long size = partition(id).size();
        for (int i = 0; i < replicas.size(); i++) {
            Load load = loads.get(replicas.get(i));
            if (load != null) { // null for a dead broker
                load.bytes += sign * size;
                load.replicas += sign;
                load.preferred += i == 0 ? sign : 0;
            }
        }
    }

    /** Topics with a log on this broker that no plan can cover: they are being deleted, or ACLs hide them. */
    Set<String> unlisted(int broker) {
        return unlisted.getOrDefault(broker, Set.of());
    }

    /** Whether the broker runs. */
    public boolean isAlive(int broker) {
        return loads.containsKey(broker);
    }

    List<Integer> brokers() {
        return List.copyOf(loads.keySet());
    }

    /** Such as "the live ones are 1, 2, 3", for messages. */
    public String describeLiveBrokers() {
        return "the live ones are "
                + loads.keySet().stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    /** Whether the partition exists. */
    public boolean has(TopicPartition id) {
        return partitions.containsKey(id);
    }

    /** Whether a reassignment had begun before the plan. */
    public boolean isMoving(TopicPartition id) {
        return reassignments.containsKey(id);
    }

    /** The partitions, largest first: the small ones then even out the remaining imbalance. */
    public List<PartitionInfo> partitions() {
        return partitions.values().stream()
                .sorted(Comparator.comparingLong(PartitionInfo::size).reversed().thenComparing(PartitionInfo::id))
                .toList();
    }

    /** A partition that {@link #has} knows. */
    public PartitionInfo partition(TopicPartition id) {
        return Objects.requireNonNull(partitions.get(id));
    }

    /** The replicas after the plan, the preferred leader first. */
    public List<Integer> target(TopicPartition id) {
        return Objects.requireNonNull(targets.get(id));
    }

    /** The reassignments that had begun before the plan, of the partitions that are {@code wanted}. */
    public List<Move> ongoingMoves(BiPredicate<TopicPartition, Reassignment> wanted) {
        List<Move> ongoingMoves = new ArrayList<>();
        partitions.forEach((id, partition) -> {
            Reassignment moving = reassignments.get(id);
            if (moving != null && wanted.test(id, moving)) {
                ongoingMoves.add(new Move(id, moving.source(), moving.target(), partition.size()));
            }
        });
        return ongoingMoves;
    }

    /** Assigns these replicas to a partition in the plan, with the first as its leader. */
    public void place(TopicPartition id, List<Integer> replicas) {
        planned.add(id);
        count(id, target(id), -1);
        targets.put(id, List.copyOf(replicas));
        count(id, replicas, 1);
    }

    /** Plans to move one replica to another broker. */
    void replace(TopicPartition id, int old, int replacement) {
        List<Integer> replicas = new ArrayList<>(target(id));
        replicas.replaceAll(broker -> broker == old ? replacement : broker);
        place(id, replicas);
    }

    /** The load of a broker: the sum of its bytes and of its number of replicas, each divided by the average. */
    double load(int broker) {
        Load load = orNone(loads.get(broker));
        return share(load.bytes, totalBytes()) + share(load.replicas, totalReplicas());
    }

    /** The average {@link #load}: 2, or less in a cluster without records. */
    double averageLoad() {
        return Long.signum(totalBytes()) + Long.signum(totalReplicas());
    }

    private long totalBytes() {
        return loads.values().stream().mapToLong(load -> load.bytes).sum();
    }

    private long totalReplicas() {
        return loads.values().stream().mapToLong(load -> load.replicas).sum();
    }

    private static Load orNone(@Nullable Load load) {
        return load == null ? new Load() : load;
    }

    /** What a replica of this partition adds to the {@link #load} of a broker. */
    double weight(PartitionInfo partition) {
        return share(partition.size(), totalBytes()) + share(1, totalReplicas());
    }

    private double share(long part, long whole) {
        return whole == 0 ? 0 : (double) part * loads.size() / whole;
    }

    /** The number of partitions whose preferred leader this is. */
    long preferred(int broker) {
        return orNone(loads.get(broker)).preferred;
    }

    /** Like {@link #preferred(int)}, within the topic of {@code partition}. */
    long preferred(int broker, PartitionInfo partition) {
        String topic = partition.id().topic();
        return partitions
                .subMap(new TopicPartition(topic, 0), true, new TopicPartition(topic, Integer.MAX_VALUE), true)
                .keySet()
                .stream()
                .filter(id -> target(id).get(0) == broker)
                .count();
    }

    /** Whether one of these brokers is in the rack of {@code broker}. False without a rack. */
    boolean sharesRack(int broker, List<Integer> others) {
        String rack = racks.get(broker);
        return rack != null && others.stream().anyMatch(other -> rack.equals(racks.get(other)));
    }

    /** The partitions whose replicas or leader the plan changes. */
    public Plan plan() {
        return new Plan(partitions.values().stream()
                .filter(partition -> !partition.from().equals(target(partition.id()))
                        || (planned.contains(partition.id())
                                && partition.leader() != target(partition.id()).get(0)))
                .map(partition -> new Move(partition.id(), partition.from(), target(partition.id()), partition.size()))
                .toList());
    }
}
