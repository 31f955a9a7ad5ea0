package io.moldau.report.health;

import io.moldau.admin.ClusterDescription;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.Probe;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.report.PartitionLag;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster at one time, as seen from this machine. A fact that was not collected is empty: a check then
 * finds nothing.
 *
 * @param probes the answer of each live broker at its advertised address, and of each other broker that still
 *     runs or may hang, by id
 * @param reassignments those in progress
 * @param laggingReplicas the replicas outside of their ISR whose broker is alive
 * @param directories of the brokers that answer
 * @param settings of topics and brokers
 * @param remote whether this machine reached the cluster at an address of another machine
 * @param bytesPerHour how fast each log has grown in the last day
 * @param future partitions with records whose timestamps are more than an hour ahead
 * @param idleGroups the groups without members
 * @param zooKeeper null unless the user named it
 * @param machine null unless the user runs this on a broker's machine
 */
public record Facts(
        Instant now,
        ClusterDescription cluster,
        Map<Integer, Probe> probes,
        Map<TopicPartition, Reassignment> reassignments,
        List<LaggingReplica> laggingReplicas,
        List<LogDirDescription> directories,
        ClusterSettings settings,
        QuorumFacts quorum,
        boolean remote,
        Map<TopicPartition, Long> bytesPerHour,
        List<TopicPartition> future,
        List<IdleGroup> idleGroups,
        @Nullable ZooKeeperFacts zooKeeper,
        @Nullable MachineFacts machine) {

    /** The facts that show whether everything works now. */
    static Facts of(
            Instant now,
            ClusterDescription cluster,
            Map<Integer, Probe> probes,
            Map<TopicPartition, Reassignment> reassignments,
            List<LaggingReplica> laggingReplicas,
            List<LogDirDescription> directories,
            ClusterSettings settings,
            QuorumFacts quorum) {
        return new Facts(
                now,
                cluster,
                probes,
                reassignments,
                laggingReplicas,
                directories,
                settings,
                quorum,
                false,
                Map.of(),
                List.of(),
                List.of(),
                null,
                null);
    }

    /**
     * A group without members.
     *
     * @param lags in each partition with a committed offset
     * @param grows whether a record was written to one of them in the last minutes
     * @param isShare whether it is a share group, whose offsets do not expire
     */
    public record IdleGroup(String name, List<PartitionLag> lags, boolean grows, boolean isShare) {}

    /**
     * An out-of-sync follower, sampled twice.
     *
     * @param behind its lag in records at the second sample; {@link #UNKNOWN} if it or its leader shows no log
     * @param previousLag its lag at the first sample
     * @param since when the first record that it lacks was written; null when that is not known
     */
    public record LaggingReplica(
            TopicPartition partition,
            int broker,
            long behind,
            long previousLag,
            @Nullable Instant since) {

        static final long UNKNOWN = -1;

        /** Whether it made no progress between the two samples. */
        boolean isStuck() {
            return behind == UNKNOWN || (behind > 0 && behind >= previousLag);
        }

        /** Whether it had all records at both samples, so that its leader had time to take it into the ISR. */
        boolean isKeptOut() {
            return behind == 0 && previousLag == 0;
        }
    }

    /** The alarms of a broker; none if it does not answer. */
    List<Alarm> alarms(int broker) {
        return probes.get(broker) instanceof Probe.Answered answered ? answered.alarms() : List.of();
    }

    /** Whether the broker answers, although it is not registered. */
    boolean runsOutside(int broker) {
        return !isLive(broker) && probes.get(broker) instanceof Probe.Answered;
    }

    /** Whether the broker is not registered, and its last address neither answers nor refuses a connection. */
    boolean isSilent(int broker) {
        return !isLive(broker) && probes.get(broker) instanceof Probe.Failed;
    }

    /** Whether each broker has answered as Moldau does. */
    boolean isAllMoldau() {
        return !probes.isEmpty()
                && probes.keySet().stream()
                        .filter(id -> !isSilent(id))
                        .map(probes::get)
                        .allMatch(probe -> probe instanceof Probe.Answered answered
                                && answered.apis().containsKey((int) ApiKey.DESCRIBE_BROKER.id()));
    }

    /**
     * The leaders and in-sync followers that have no log, by broker. A broker with a failed log directory is left out:
     * it cannot say what lies there.
     */
    Map<Integer, List<TopicPartition>> missingLogs() {
        Map<Integer, List<LogDirDescription>> byBroker =
                directories.stream().collect(Collectors.groupingBy(LogDirDescription::broker));
        byBroker.values().removeIf(all -> !all.stream().allMatch(LogDirDescription::online));
        Map<Integer, List<TopicPartition>> missing = new TreeMap<>();
        partitions().forEach((name, partition) -> {
            for (int broker : partition.inSync()) {
                List<LogDirDescription> own = byBroker.get(broker);
                if (own != null
                        && own.stream().noneMatch(each -> each.replicas().containsKey(name))) {
                    missing.computeIfAbsent(broker, id -> new ArrayList<>()).add(name);
                }
            }
        });
        return missing;
    }

    /** A copy with the facts about ZooKeeper and this machine. */
    public Facts with(@Nullable ZooKeeperFacts nodes, @Nullable MachineFacts here) {
        return new Facts(
                now,
                cluster,
                probes,
                reassignments,
                laggingReplicas,
                directories,
                settings,
                quorum,
                remote,
                bytesPerHour,
                future,
                idleGroups,
                nodes,
                here);
    }

    /** False if no broker gave its metadata: only their alarms are known then. */
    boolean isDescribed() {
        return !cluster.brokers().isEmpty();
    }

    /** What was examined, in one line. */
    public String summary() {
        if (!isDescribed()) {
            return "brokers that answer, but give no metadata";
        }
        int brokers = cluster.brokers().size();
        return brokers + (brokers == 1 ? " broker, " : " brokers, ")
                + partitions().size() + " partitions, "
                + (cluster.controller() < 0 ? "no controller" : "controller " + cluster.controller());
    }

    /** Whether the broker is registered. */
    boolean isLive(int broker) {
        return cluster.brokers().stream().anyMatch(live -> live.id() == broker);
    }

    /** How many brokers the cluster has when all of them run: those that are down still have replicas. */
    int size() {
        Set<Integer> ids = new HashSet<>();
        cluster.brokers().forEach(broker -> ids.add(broker.id()));
        partitions().values().forEach(partition -> ids.addAll(partition.replicas()));
        return ids.size();
    }

    /** Every partition of every topic, in order; those of internal topics last, so that advice names one of the user's. */
    Map<TopicPartition, PartitionDescription> partitions() {
        Map<TopicPartition, PartitionDescription> all =
                new TreeMap<>(Comparator.comparing((TopicPartition name) -> Finding.isInternal(name.topic()))
                        .thenComparing(Comparator.naturalOrder()));
        cluster.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> all.put(new TopicPartition(topic.name(), each.partition()), each)));
        return all;
    }

    /** The replicas of a partition, without those that a reassignment is adding. */
    List<Integer> replicas(TopicPartition name, PartitionDescription partition) {
        Reassignment moving = reassignments.get(name);
        return moving == null
                ? partition.replicas()
                : partition.replicas().stream()
                        .filter(id -> !moving.adding().contains(id))
                        .toList();
    }
}
