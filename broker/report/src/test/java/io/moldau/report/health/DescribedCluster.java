package io.moldau.report.health;

import io.moldau.admin.ClusterDescription;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.Probe;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.config.ConfigSource;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.health.Facts.IdleGroup;
import io.moldau.report.health.Facts.LaggingReplica;
import io.moldau.report.health.MachineFacts.BrokerProcess;
import io.moldau.report.health.ZooKeeperFacts.Registration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A healthy cluster of three brokers, in which a test plants faults. */
final class DescribedCluster {

    static final Instant NOW = Instant.parse("2026-12-01T10:00:00Z");
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    static final long GB = 1_000_000_000;

    int controller = 1;
    boolean remote;
    QuorumFacts quorum = QuorumFacts.NONE;

    @Nullable
    Integer controllerEpoch = 5;

    int lastControllerEpoch = 5;

    @Nullable
    List<TopicPartition> reassignmentNode;

    long maxMaps = 1_000_000;
    BrokerProcess process = new BrokerProcess(77, 500, 100_000, 300, 0, 6 << 20, Long.MAX_VALUE);

    final Map<Integer, BrokerDescription> brokers = new TreeMap<>();
    final Map<Integer, Probe> probes = new TreeMap<>();
    final Map<String, TopicDescription> topics = new TreeMap<>();
    final Map<TopicPartition, Reassignment> reassignments = new TreeMap<>();
    final List<LaggingReplica> laggingReplicas = new ArrayList<>();
    final List<LogDirDescription> directories = new ArrayList<>();
    final Map<String, Map<String, ConfigValue>> topicSettings = new TreeMap<>();
    final Map<Integer, Map<String, ConfigValue>> brokerSettings = new TreeMap<>();
    final Map<TopicPartition, Long> bytesPerHour = new TreeMap<>();
    final List<TopicPartition> future = new ArrayList<>();
    final List<IdleGroup> idleGroups = new ArrayList<>();
    final Map<Integer, Registration> registrations = new TreeMap<>();
    final List<TopicPartition> strayPartitions = new ArrayList<>();
    final Map<String, Long> deletions = new TreeMap<>();
    final List<String> temporaryDirectories = new ArrayList<>();

    /** The logs in the directory of each broker. */
    final Map<TopicPartition, ReplicaLog> logs = new TreeMap<>(Map.of(ORDERS, new ReplicaLog(GB, 0, false)));

    DescribedCluster() {
        for (int id = 1; id <= 3; id++) {
            advertise(id, "b" + id);
            answer(id, id, 0);
            set(id, "offsets.topic.replication.factor", "3", ConfigSource.STATIC_BROKER_CONFIG);
            set(id, "broker.id", Integer.toString(id), ConfigSource.STATIC_BROKER_CONFIG);
            set(id, "moldau.http.port", Integer.toString(9640 + id), ConfigSource.STATIC_BROKER_CONFIG);
            directories.add(new LogDirDescription(id, "/data/" + id, true, 1_000 * GB, 500 * GB, logs));
            registrations.put(id, new Registration(true, 20));
        }
        topic("orders", List.of(1, 2, 3), List.of(1, 2, 3));
        topic("__consumer_offsets", List.of(2, 3, 1), List.of(1, 2, 3));
    }

    void advertise(int id, String host) {
        brokers.put(id, new BrokerDescription(id, host, 9092, null));
    }

    /** The broker {@code by} answers at the address of the broker {@code id}. */
    void answer(int id, int by, long aheadMs) {
        probes.put(id, new Probe.Answered(by, "c", controller, Map.of(1, new Probe.Versions(0, 16)), aheadMs, 1));
    }

    void raise(int id, Alarm alarm) {
        answer(id, id, 0);
        probes.computeIfPresent(id, (any, probe) -> ((Probe.Answered) probe).withAlarms(List.of(alarm)));
    }

    /** The broker's registration has ended. */
    void stop(int id) {
        brokers.remove(id);
        probes.remove(id);
    }

    /** Replaces a topic by one with a single partition, which the first replica leads if it is in sync. */
    void topic(String name, List<Integer> replicas, List<Integer> inSync) {
        int leader = inSync.contains(replicas.get(0)) ? replicas.get(0) : inSync.get(0);
        partition(name, leader, replicas, inSync);
    }

    void partition(String name, int leader, List<Integer> replicas, List<Integer> inSync) {
        topics.put(
                name,
                new TopicDescription(
                        name,
                        new Uuid(0, 1),
                        name.startsWith("__"),
                        List.of(new PartitionDescription(0, leader, 1, replicas, inSync))));
        set(name, "min.insync.replicas", "2");
        logs.putIfAbsent(new TopicPartition(name, 0), new ReplicaLog(0, 0, false));
    }

    void set(String topic, String key, String value) {
        topicSettings
                .computeIfAbsent(topic, any -> new TreeMap<>())
                .put(key, new ConfigValue(key, value, ConfigSource.DYNAMIC_TOPIC_CONFIG, false, false, List.of()));
    }

    void set(int broker, String key, String value, ConfigSource source) {
        brokerSettings
                .computeIfAbsent(broker, any -> new TreeMap<>())
                .put(key, new ConfigValue(key, value, source, false, false, List.of()));
    }

    Facts facts() {
        return new Facts(
                NOW,
                new ClusterDescription("c", controller, List.copyOf(brokers.values()), List.copyOf(topics.values())),
                probes,
                reassignments,
                laggingReplicas,
                directories,
                new ClusterSettings(topicSettings, brokerSettings),
                quorum,
                remote,
                bytesPerHour,
                future,
                idleGroups,
                new ZooKeeperFacts(
                        registrations,
                        strayPartitions,
                        deletions,
                        reassignmentNode,
                        controllerEpoch,
                        lastControllerEpoch),
                new MachineFacts(List.of(process), 16L << 30, maxMaps, 1_000, temporaryDirectories));
    }
}
