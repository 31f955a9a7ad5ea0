package io.moldau.report.health;

import static io.moldau.report.health.DescribedCluster.GB;
import static io.moldau.report.health.DescribedCluster.NOW;
import static io.moldau.report.health.DescribedCluster.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.admin.PartitionAdmin.Reassignment;
import io.moldau.admin.Probe;
import io.moldau.admin.Probe.Answered;
import io.moldau.admin.Probe.Failed;
import io.moldau.admin.Probe.Reason;
import io.moldau.config.ConfigSource;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.report.FakeMetadataStore;
import io.moldau.report.Format;
import io.moldau.report.Listing;
import io.moldau.report.PartitionLag;
import io.moldau.report.health.Facts.IdleGroup;
import io.moldau.report.health.Facts.LaggingReplica;
import io.moldau.report.health.MachineFacts.BrokerProcess;
import io.moldau.report.health.ZooKeeperFacts.Registration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plants each fault in a healthy cluster: the check for it reports it with a remedy, and no other does. */
class FaultsTest {

    private static final Listing TABLE = new Listing("fault", "finding", "remedy");

    /**
     * A fault.
     *
     * @param check which finds it
     * @param words part of the finding
     */
    private record Fault(String name, Check check, String words, Consumer<DescribedCluster> plant) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static Fault fault(Check check, String name, String words, Consumer<DescribedCluster> plant) {
        return new Fault(name, check, words, plant);
    }

    private static Answered knowing(int broker, Map<String, Integer> features) {
        return new Answered(
                broker, "c", 1, Map.of(1, new Probe.Versions(0, 16)), 0L, 1, List.of(), List.of(), features);
    }

    static Stream<Fault> faults() {
        return Stream.of(health(), endpoints(), setup(), disks(), groups(), zooKeeper(), quorum(), machine())
                .flatMap(List::stream);
    }

    private static List<Fault> health() {
        return List.of(
                fault(
                        HealthCheck.ALARM,
                        "a broker raises an alarm",
                        "broker 2: a log is set aside",
                        c -> c.raise(
                                2, new Alarm("stray-logs", Alarm.Level.WARNING, "a log is set aside", "Look at it."))),
                fault(
                        HealthCheck.MISSING_LOG,
                        "a leader has no log",
                        "orders-0: broker 1 is the leader, but has no log",
                        c -> c.directories.set(
                                0,
                                new LogDirDescription(
                                        1,
                                        "/data/1",
                                        true,
                                        1_000 * GB,
                                        500 * GB,
                                        Map.of(
                                                new TopicPartition("__consumer_offsets", 0),
                                                new ReplicaLog(0, 0, false))))),
                fault(
                        HealthCheck.UNCONFIRMED_TOPIC,
                        "a topic after a recovery",
                        "orders: the settings are unconfirmed",
                        c -> c.set("orders", TopicConfig.UNCONFIRMED, "true")),
                fault(HealthCheck.NO_CONTROLLER, "no controller", "has no controller", c -> c.controller = -1),
                fault(
                        HealthCheck.SEVERAL_CONTROLLERS,
                        "two controllers",
                        "3 says 2",
                        c -> c.probes.put(3, new Answered(3, "c", 2, Map.of(1, new Probe.Versions(0, 16)), 0L, 1))),
                fault(
                        HealthCheck.MISSING_BROKER,
                        "a broker is down",
                        "orders-0: broker 4 is not in the ISR, it is down",
                        c -> c.topic("orders", List.of(1, 2, 3, 4), List.of(1, 2, 3))),
                fault(
                        HealthCheck.OFFLINE_PARTITION,
                        "a partition has no leader",
                        "orders-0: the partition has no leader",
                        c -> c.partition("orders", -1, List.of(1, 2, 3), List.of(2))),
                fault(
                        HealthCheck.REPLICA_BEHIND,
                        "a replica is far behind",
                        "not in the ISR since 2026-12-01T10:00:00Z, it is alive but 500 records behind and does not",
                        c -> {
                            c.topic("orders", List.of(1, 2, 3, 4), List.of(1, 2, 3));
                            c.advertise(4, "b4");
                            c.answer(4, 4, 0);
                            c.laggingReplicas.add(new LaggingReplica(ORDERS, 4, 500, 400, NOW));
                        }),
                fault(
                        HealthCheck.BELOW_MIN_IN_SYNC,
                        "too few replicas in sync for acks=all",
                        "1 of 3 replicas in sync, min.insync.replicas is 2",
                        c -> c.topic("orders", List.of(1, 2, 3), List.of(1))),
                fault(
                        HealthCheck.AT_MIN_IN_SYNC,
                        "just enough replicas in sync",
                        "2 of 3 replicas in sync",
                        c -> c.topic("orders", List.of(1, 2, 3), List.of(1, 2))),
                fault(
                        HealthCheck.OFFLINE_DIRECTORY,
                        "a disk has failed",
                        "broker 2 cannot use its log directory /data/b",
                        c -> c.directories.add(new LogDirDescription(2, "/data/b", false, -1, -1, Map.of()))),
                fault(
                        HealthCheck.STUCK_REASSIGNMENT,
                        "a partition moves to a broker that is down",
                        "orders-0 is to move to broker 4, which is down",
                        c -> {
                            c.topic("orders", List.of(1, 2, 3, 4), List.of(1, 2, 3));
                            c.reassignments.put(ORDERS, new Reassignment(List.of(1, 2, 3, 4), List.of(4), List.of(3)));
                        }));
    }

    private static List<Fault> quorum() {
        return List.of(
                fault(
                        QuorumCheck.NO_QUORUM_LEADER,
                        "most voters are down",
                        "quorum has no leader",
                        c -> c.quorum = QuorumFacts.NO_LEADER),
                fault(
                        QuorumCheck.SILENT_VOTER,
                        "a voter has lost its disk",
                        "voter 3 does not answer",
                        c -> c.quorum = new QuorumFacts(FakeMetadataStore.withSilentVoter(3), false)));
    }

    private static List<Fault> endpoints() {
        return List.of(
                fault(EndpointCheck.WILDCARD_ADDRESS, "0.0.0.0 advertised", "advertises 0.0.0.0:9092", c -> {
                    c.advertise(1, "0.0.0.0");
                    c.probes.put(1, new Failed(Reason.REFUSED, ""));
                }),
                fault(
                        EndpointCheck.LOOPBACK_ADDRESS,
                        "localhost advertised to clients elsewhere",
                        "advertises localhost:9092",
                        c -> c.advertise(2, "localhost")),
                failed(EndpointCheck.UNKNOWN_HOST, Reason.UNKNOWN_HOST, "a name that cannot be resolved", "resolve"),
                failed(EndpointCheck.CONNECTION_REFUSED, Reason.REFUSED, "a port that is closed", "no process"),
                failed(EndpointCheck.NO_ANSWER, Reason.TIMEOUT, "a firewall, or a broker that hangs", "in time"),
                failed(
                        EndpointCheck.NO_BROKER,
                        Reason.NO_BROKER,
                        "a listener with TLS",
                        "wants another security.protocol"),
                fault(
                        EndpointCheck.OTHER_BROKER,
                        "two brokers advertise one address",
                        "broker 2 advertises b2:9092, where broker 1 answers",
                        c -> c.answer(2, 1, 0)),
                fault(
                        EndpointCheck.OTHER_CLUSTER,
                        "an address of another cluster",
                        "a broker of cluster x answers",
                        c -> c.probes.put(2, new Answered(2, "x", 1, Map.of(1, new Probe.Versions(0, 16)), 0L, 1))),
                fault(
                        EndpointCheck.CLOCK_SKEW,
                        "a clock is wrong",
                        "the clock of broker 3 is 90 s behind",
                        c -> c.answer(3, 3, -90_000)));
    }

    private static Fault failed(Check check, Reason reason, String name, String words) {
        return fault(check, name, words, c -> c.probes.put(2, new Failed(reason, "")));
    }

    private static List<Fault> setup() {
        return List.of(
                fault(
                        SetupCheck.SINGLE_REPLICA,
                        "a topic without a second replica",
                        "pay: one replica only",
                        c -> c.topic("pay", List.of(1), List.of(1))),
                fault(
                        SetupCheck.SLOW_PLUGIN,
                        "a plug-in is slow",
                        "broker 2: the plug-in took long",
                        c -> c.raise(
                                2, new Alarm("plugin-slow", Alarm.Level.WARNING, "the plug-in took long", "Look."))),
                fault(
                        SetupCheck.INTERNAL_REPLICAS,
                        "__consumer_offsets from the time of one broker",
                        "__consumer_offsets: fewer than 3 replicas",
                        c -> c.topic("__consumer_offsets", List.of(1), List.of(1))),
                fault(
                        SetupCheck.INTERNAL_TOPIC_IMPOSSIBLE,
                        "more replicas of __consumer_offsets than brokers",
                        "offsets.topic.replication.factor=5",
                        c -> {
                            c.topics.remove("__consumer_offsets");
                            c.brokerSettings
                                    .keySet()
                                    .forEach(id -> c.set(
                                            id,
                                            "offsets.topic.replication.factor",
                                            "5",
                                            ConfigSource.STATIC_BROKER_CONFIG));
                        }),
                fault(
                        SetupCheck.MIN_IN_SYNC_TOO_HIGH,
                        "min.insync.replicas as high as the number of replicas",
                        "needs every replica",
                        c -> c.set("orders", "min.insync.replicas", "3")),
                fault(
                        SetupCheck.MIN_IN_SYNC_TOO_LOW,
                        "min.insync.replicas=1",
                        "min.insync.replicas=1",
                        c -> c.set("orders", "min.insync.replicas", "1")),
                fault(
                        SetupCheck.MIN_IN_SYNC_IGNORED,
                        "min.insync.replicas above the replicas",
                        "orders: min.insync.replicas is above",
                        c -> {
                            c.stop(2);
                            c.stop(3);
                            c.topic("orders", List.of(1), List.of(1));
                            c.topic("__consumer_offsets", List.of(1), List.of(1));
                            c.set("__consumer_offsets", "min.insync.replicas", "1");
                            c.directories.subList(1, 3).clear();
                            c.registrations.keySet().retainAll(List.of(1));
                        }),
                fault(
                        SetupCheck.MISSPELT_KEY,
                        "a typo in server.properties",
                        "log.retention.hour is not a known key",
                        c -> c.set(2, "log.retention.hour", "1", ConfigSource.STATIC_BROKER_CONFIG)),
                fault(
                        SetupCheck.AUTO_CREATION,
                        "clients create topics by default",
                        "auto.create.topics.enable is not set on broker 2",
                        c -> c.set(2, "auto.create.topics.enable", "true", ConfigSource.DEFAULT_CONFIG)),
                fault(
                        SetupCheck.UNLIMITED_TIMESTAMPS,
                        "timestamps have no limit by default",
                        "after.max.ms is not set on broker 2",
                        c -> c.set(
                                2,
                                "log.message.timestamp.after.max.ms",
                                Long.toString(Long.MAX_VALUE),
                                ConfigSource.DEFAULT_CONFIG)),
                fault(
                        SetupCheck.DEFAULT_REPLICATION,
                        "new topics get one replica",
                        "default.replication.factor=1",
                        c -> c.brokerSettings
                                .keySet()
                                .forEach(id ->
                                        c.set(id, "default.replication.factor", "1", ConfigSource.DEFAULT_CONFIG))),
                fault(
                        SetupCheck.UNCLEAN_ELECTION,
                        "unclean leader election",
                        "unclean.leader.election.enable=true",
                        c -> c.set("orders", "unclean.leader.election.enable", "true")),
                fault(
                        SetupCheck.THROTTLE_LEFT,
                        "a throttle after a reassignment",
                        "leader.replication.throttled.rate=1000 (--broker 2)",
                        c -> c.set(2, "leader.replication.throttled.rate", "1000", ConfigSource.DYNAMIC_BROKER_CONFIG)),
                fault(
                        SetupCheck.LEADER_IMBALANCE,
                        "a broker leads nothing after its restart",
                        "broker 1 is the preferred leader of 1 partitions, but others lead 1",
                        c -> c.partition("orders", 2, List.of(1, 2, 3), List.of(1, 2, 3))),
                fault(
                        SetupCheck.DIFFERENT_SETTINGS,
                        "a broker with other settings",
                        "num.io.threads is 4 on 3 and 8 on 1, 2",
                        c -> c.brokerSettings
                                .keySet()
                                .forEach(id -> c.set(
                                        id, "num.io.threads", id == 3 ? "4" : "8", ConfigSource.STATIC_BROKER_CONFIG))),
                fault(
                        SetupCheck.FEATURE_HELD_BACK,
                        "Kafka beside a raised level",
                        "transaction.version has the stored level 2, which Kafka on broker 3 keeps out of force",
                        c -> {
                            c.set(1, "moldau.transaction.version", "2", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
                            c.probes.put(3, new Answered(3, "c", 1, Map.of(1, new Probe.Versions(0, 16)), null, 1));
                        }),
                fault(
                        SetupCheck.FEATURE_HELD_BACK,
                        "Kafka beside the consumer protocol",
                        "group.version has the stored level 1, which Kafka on broker 3 keeps out of force",
                        c -> {
                            c.set(1, "moldau.group.version", "1", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
                            c.probes.put(3, new Answered(3, "c", 1, Map.of(1, new Probe.Versions(0, 16)), null, 1));
                        }),
                fault(
                        SetupCheck.FEATURE_HELD_BACK,
                        "an older release beside the consumer protocol",
                        "group.version has the stored level 1, which an older Moldau on broker 3 keeps out of force",
                        c -> {
                            c.set(1, "moldau.group.version", "1", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
                            c.probes.put(2, knowing(2, Map.of("transaction.version", 2, "group.version", 1)));
                            c.probes.put(3, knowing(3, Map.of("transaction.version", 2)));
                        }),
                fault(
                        SetupCheck.DIFFERENT_VERSIONS,
                        "an upgrade that was not finished",
                        "different versions of their software",
                        c -> c.probes.put(3, new Answered(3, "c", 1, Map.of(1, new Probe.Versions(0, 13)), null, 1))));
    }

    private static List<Fault> disks() {
        return List.of(
                fault(
                        DiskCheck.DISK_ALMOST_FULL,
                        "a disk is almost full",
                        "broker 1, /data/1: 5 % of the disk are free",
                        c -> c.directories.set(
                                0, new LogDirDescription(1, "/data/1", true, 1_000 * GB, 50 * GB, c.logs))),
                fault(DiskCheck.DISK_FILLS, "retention keeps more than the disk has", "is full in 50 hours", c -> {
                    c.bytesPerHour.put(ORDERS, 10 * GB);
                    c.set("orders", "retention.ms", "604800000");
                    c.directories.subList(1, 3).clear();
                }),
                fault(
                        DiskCheck.CORDONED_DIRECTORY,
                        "a drain has failed",
                        "broker 2, /data/2: the directory is cordoned, and still has",
                        c -> c.set(2, "cordoned.log.dirs", "/data/2/", ConfigSource.DYNAMIC_BROKER_CONFIG)),
                fault(
                        DiskCheck.FUTURE_TIMESTAMPS,
                        "records from the future",
                        "orders-0: records with timestamps in the future",
                        c -> c.future.add(ORDERS)));
    }

    private static List<Fault> groups() {
        return List.of(
                fault(
                        GroupCheck.ABANDONED_GROUP,
                        "an application has stopped",
                        "group billing has no members, and its lag grows: 70 records, the oldest waits for 2 hours",
                        c -> c.idleGroups.add(idle(ORDERS, 7_200, true))),
                fault(
                        GroupCheck.OFFSETS_EXPIRE,
                        "offsets are about to expire",
                        "no members for up to 6 days, and offsets are deleted after 7 days",
                        c -> c.idleGroups.add(idle(ORDERS, 6 * 86_400, false))),
                fault(
                        GroupCheck.DEAD_GROUP,
                        "a group of a deleted topic",
                        "offsets of deleted topics only",
                        c -> c.idleGroups.add(idle(new TopicPartition("gone", 0), 0, false))));
    }

    @Test
    void aRemedyIsSafeToCopyWhateverAClientCallsItsGroup() {
        DescribedCluster cluster = new DescribedCluster();
        IdleGroup idle = idle(new TopicPartition("gone", 0), 7 * 86_400, true);
        cluster.idleGroups.add(new IdleGroup("x; touch y #", idle.lags(), true, false));

        assertThat(Check.examine(cluster.facts(), List.of(GroupCheck.values())))
                .hasSize(GroupCheck.values().length)
                .allSatisfy(finding -> assertThat(finding.remedy()).contains(" 'x; touch y #'"));
    }

    @Test
    void theOffsetsOfAShareGroupDoNotExpire() {
        DescribedCluster cluster = new DescribedCluster();
        cluster.idleGroups.add(new IdleGroup(
                "workers",
                idle(new TopicPartition("orders", 0), 7 * 86_400, true).lags(),
                true,
                true));

        assertThat(Check.examine(cluster.facts(), List.of(GroupCheck.ABANDONED_GROUP, GroupCheck.OFFSETS_EXPIRE)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.check()).isEqualToIgnoringCase("abandoned_group"));
    }

    private static IdleGroup idle(TopicPartition partition, long lagSeconds, boolean grows) {
        return new IdleGroup("billing", List.of(new PartitionLag(partition, 30L, 100L, 70L, lagSeconds)), grows, false);
    }

    private static List<Fault> zooKeeper() {
        return List.of(
                fault(
                        ZooKeeperCheck.STRAY_PARTITION,
                        "a znode of a partition that does not exist",
                        "orders-7",
                        c -> c.strayPartitions.add(new TopicPartition("orders", 7))),
                fault(
                        ZooKeeperCheck.DELETION_LEFT,
                        "a deletion that never ends",
                        "topic gone has been marked for deletion for 60 minutes, and does not exist",
                        c -> c.deletions.put("gone", 3_600_000L)),
                fault(
                        ZooKeeperCheck.REASSIGNMENT_LEFT,
                        "/admin/reassign_partitions was left",
                        "no partition is moving: orders-0",
                        c -> c.reassignmentNode = List.of(ORDERS)),
                fault(
                        ZooKeeperCheck.DEAD_REGISTRATION,
                        "a registration that outlives its broker",
                        "not by a session of its own",
                        c -> c.registrations.put(3, new Registration(false, 0))),
                fault(
                        ZooKeeperCheck.CONTROLLER_EPOCH,
                        "the controller epoch was reset",
                        "is 1, but a controller of epoch 5 has existed",
                        c -> c.controllerEpoch = 1),
                fault(
                        ZooKeeperCheck.CLOCK_AGAINST_ZOOKEEPER,
                        "a clock was wrong when the broker started",
                        "60 s ahead of ZooKeeper's",
                        c -> c.registrations.put(3, new Registration(true, 60_000))));
    }

    private static List<Fault> machine() {
        return List.of(
                fault(
                        MachineCheck.FILE_LIMIT,
                        "ulimit -n is 4096",
                        "may open 4096 files",
                        c -> c.process = new BrokerProcess(77, 900, 4_096, 300, 0, 6 << 20, Long.MAX_VALUE)),
                fault(
                        MachineCheck.MAP_LIMIT,
                        "vm.max_map_count is low",
                        "vm.max_map_count=2000",
                        c -> c.maxMaps = 2_000),
                fault(
                        MachineCheck.SWAP,
                        "the broker is swapped out",
                        "512 MB of the broker",
                        c -> c.process = new BrokerProcess(77, 500, 100_000, 300, 512 << 20, 6 << 20, Long.MAX_VALUE)),
                fault(
                        MachineCheck.HEAP,
                        "the heap leaves nothing to the page cache",
                        "may grow to 14336 MB of 16384 MB",
                        c -> c.process = new BrokerProcess(77, 500, 100_000, 300, 0, 14L << 30, Long.MAX_VALUE)),
                fault(
                        MachineCheck.TEMPORARY_DIRECTORY,
                        "records in /tmp",
                        "/tmp/kafka-logs",
                        c -> c.temporaryDirectories.add("/tmp/kafka-logs")));
    }

    @Test
    void aHealthyClusterHasNoFindings() {
        assertThat(Check.examine(new DescribedCluster().facts(), Check.all())).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("faults")
    void aFaultIsFoundWithItsRemedy(Fault fault) {
        DescribedCluster cluster = new DescribedCluster();
        fault.plant().accept(cluster);

        List<Finding> findings = Check.examine(cluster.facts(), Check.all());

        assertThat(findings).singleElement().satisfies(finding -> {
            assertThat(finding.check()).isEqualToIgnoringCase(fault.check().name());
            assertThat(finding.problem()).contains(fault.words());
            TABLE.row(fault.name(), finding.problem(), finding.remedy());
        });
    }

    /** The health of a cluster is judged on fewer facts than the doctor collects. */
    @ParameterizedTest
    @MethodSource("faults")
    void theDoctorCallsBrokenOrDegradedExactlyWhatHealthReports(Fault fault) {
        DescribedCluster cluster = new DescribedCluster();
        fault.plant().accept(cluster);
        Facts all = cluster.facts();
        Facts few = Facts.of(
                all.now(),
                all.cluster(),
                all.probes(),
                all.reassignments(),
                all.laggingReplicas(),
                all.directories(),
                new ClusterSettings(all.settings().topics(), Map.of()),
                all.quorum());

        List<Finding> diagnosis = HealthReport.diagnose(all);

        assertThat(diagnosis).hasSize(1);
        assertThat(diagnosis.stream().filter(finding -> finding.severity().compareTo(Severity.RISK) < 0))
                .containsExactlyElementsOf(Check.examine(few, HealthReport.CHECKS));
    }

    @Test
    void findingsAndTheirAdviceNameTheUsersTopicsFirst() {
        DescribedCluster cluster = new DescribedCluster();
        for (String topic : List.of("__consumer_offsets", "__transaction_state", "__share_group_state", "orders")) {
            cluster.topic(topic, List.of(1, 2, 3), List.of(1));
        }
        cluster.set("__consumer_offsets", "min.insync.replicas", "2");
        cluster.set("orders", "min.insync.replicas", "3");
        cluster.stop(3);

        assertThat(Check.examine(cluster.facts(), HealthReport.CHECKS))
                .extracting(finding -> finding.problem().substring(0, 9))
                .containsExactly("orders-0:", "__consume", "orders-0,");
        assertThat(Check.some(List.of("__a-0", "__a-1", "__a-2", "orders-0")))
                .isEqualTo("orders-0, __a-0, __a-1 and 1 more");
    }

    @Test
    void everyCheckHasAFault() {
        assertThat(faults().map(Fault::check)).containsAll(Check.all());
    }

    @AfterAll
    static void printTable() {
        TABLE.print(Format.TEXT, System.out);
    }

    @Test
    void eachBrokerHasItsOwnAddressInTheQuorum() {
        DescribedCluster cluster = new DescribedCluster();
        for (String key : List.of("moldau.quorum.listener", "moldau.quorum.advertised.listener")) {
            cluster.set(1, key, "QUORUM://one:9093", ConfigSource.STATIC_BROKER_CONFIG);
            cluster.set(2, key, "QUORUM://two:9093", ConfigSource.STATIC_BROKER_CONFIG);
        }

        assertThat(Check.examine(cluster.facts(), List.of(SetupCheck.DIFFERENT_SETTINGS)))
                .isEmpty();
    }

    @Test
    void aMoveFromALeaderWithoutItsOldestRecordsNamesThatCause() {
        DescribedCluster cluster = new DescribedCluster();
        cluster.topic("orders", List.of(1, 2, 3), List.of(1, 2));
        cluster.reassignments.put(ORDERS, new Reassignment(List.of(1, 2, 3), List.of(3), List.of(1)));
        cluster.laggingReplicas.add(new LaggingReplica(ORDERS, 3, 500, 500, NOW));
        cluster.raise(1, new Alarm("oldest-records-missing", Alarm.Level.WARNING, "orders-0 lacks some", "Restore."));

        assertThat(Check.examine(cluster.facts(), List.of(HealthCheck.STUCK_REASSIGNMENT)))
                .singleElement()
                .satisfies(finding -> assertThat(finding.remedy())
                        .contains("oldest-records-missing", "broker 1")
                        .doesNotContain("throttle"));
    }
}
