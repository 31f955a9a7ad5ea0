package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A dashboard for Kafka shows the same of a Moldau broker: after the same session both have the same MBeans, with the
 * same attributes, and their counters agree. The whole table is in {@code mbeans.txt} in the directory of the run.
 */
class JmxIT {

    private static final int RECORDS = 20;
    private static final long TIMESTAMP = 1_767_225_600_000L;
    private static final Path RUN = BrokerFixture.freshDirectory("JmxIT");

    /** Patterns of the MBeans that Kafka alone has, or Moldau alone; each with the reason. */
    private static final Map<String, String> DIFFERENCES = new TreeMap<>(Map.ofEntries(
            Map.entry(
                    ".*request=(LeaderAndIsr|UpdateMetadata|AllocateProducerIds|StopReplica|AlterPartition),(version|error)",
                    "a controller of Moldau calls its own broker without a request"),
            Map.entry(".*request=ListGroups,(version|error)", "a scrape of /metrics asks for the groups"),
            Map.entry(".*type=SocketServer,name=ControlPlane.*", "there is no separate listener for controllers"),
            Map.entry(
                    ".*type=ReplicaAlterLogDirsManager,name=MinFetchRate.*",
                    "a move copies files, and fetches nothing"),
            Map.entry(
                    ".*type=(AddPartitionsManager-channel|alter-partition|controller-channel|forwarding"
                            + "|txn-marker-channel)-metrics.*",
                    "Kafka's clients inside of the broker"),
            Map.entry(".*request=DescribeQuorum", "Kafka offers it with KRaft only"),
            Map.entry(".*type=group-coordinator-metrics,(protocol|state)=.*", "Kafka 4 counts the groups by type"),
            Map.entry(
                    ".*type=(Share(GroupMetrics|SessionCache)|BrokerTopicMetrics,name=(Total|Failed)Share).*",
                    "Kafka 4 has share groups"),
            Map.entry("kafka.log:type=LogAudit,.*", "Kafka has no audit"),
            Map.entry(".*type=kafka-metrics-count", "counts the MBeans of a library"),
            Map.entry(".*type=socket-server-metrics,clientSoftwareName=.*", "the versions of clients are not counted"),
            Map.entry("kafka.utils:type=Throttler.*", "the pace of the cleaner"),
            Map.entry(
                    ".*type=Delayed(Produce|DeleteRecords)Metrics,name=ExpiresPerSec",
                    "Kafka has them from the first timeout on, Moldau from the start")));

    /** What may move on one broker alone. */
    private static final Set<String> UNSTEADY = Set.of(
            // The controller calls its own broker without a request.
            "request=UpdateMetadata Mean",
            "request=UpdateMetadata 99thPercentile",
            // A request waits in the queue for a moment only, in which the test may read the gauge.
            "RequestQueueSize Value",
            // The slowest request is often the first.
            "request=Metadata 99thPercentile",
            // Each broker decides by itself when it flushes, and often reads from memory alone.
            "LogFlushRateAndTimeMs Count",
            "linux-disk-read-bytes Value");

    /** Attributes that no dashboard reads, or that describe threads and logins which Moldau does not have. */
    private static final Set<String> OTHER_ATTRIBUTES = Set.of("EventType", "LatencyUnit", "CommitId", "commit-id");

    /** A name in the files of {@code config/monitoring}. */
    private static final Pattern METRIC = Pattern.compile("\\b(kafka|moldau|jvm|process)_\\w+");

    private static final int HTTP_PORT = Ports.free();
    private static final JmxExporter KAFKA_EXPORTER = new JmxExporter();
    private static final JmxExporter MOLDAU_EXPORTER = new JmxExporter();

    private static BrokerProcess kafkaBroker;
    private static BrokerProcess moldauBroker;
    private static JmxBeans kafka;
    private static JmxBeans moldau;
    private static Dashboards ofKafka;
    private static Dashboards ofMoldau;

    @BeforeAll
    static void runTheSameSession() throws Exception {
        kafkaBroker = broker(BrokerKind.KAFKA);
        moldauBroker = broker(BrokerKind.MOLDAU).with("moldau.http.port", Integer.toString(HTTP_PORT));
        kafka = JmxBeans.start(kafkaBroker, KAFKA_EXPORTER.jvmOption(kafkaBroker.directory()));
        moldau = JmxBeans.start(moldauBroker, MOLDAU_EXPORTER.jvmOption(moldauBroker.directory()));
        awaitIdle(moldau);
        ofKafka = new Dashboards(kafka);
        ofMoldau = new Dashboards(moldau);
        runSession(kafkaBroker.bootstrap(), kafka, ofKafka);
        runSession(moldauBroker.bootstrap(), moldau, ofMoldau);
        // MBeans of single topics appear with the next tick.
        await().atMost(Limits.HANG)
                .until(() -> general(moldau.names())
                        .containsAll(Set.of(
                                "kafka.server:type=BrokerTopicMetrics,name=BytesOutPerSec,topic=orders",
                                "kafka.network:type=RequestMetrics,name=RequestsPerSec,request=LeaveGroup,version",
                                "kafka.log:type=Log,name=Size,topic=orders,partition=0")));
    }

    /** Moldau's gauges are up to a second old: waits until they show the end of the start. */
    private static void awaitIdle(JmxBeans broker) {
        await().atMost(Limits.HANG).untilAsserted(() -> {
            assertThat(broker.read("kafka.controller:type=KafkaController,name=ActiveControllerCount", "Value"))
                    .isEqualTo("1");
            assertThat(broker.read(
                            "kafka.server:type=socket-server-metrics,listener=PLAINTEXT,networkProcessor=0",
                            "connection-count"))
                    .isIn("0", "0.0");
        });
    }

    private static BrokerProcess broker(BrokerKind kind) {
        return new BrokerProcess(kind, RUN.resolve(kind.toString()))
                .with("num.network.threads", "2")
                // The timestamps of the records are old.
                .with("log.retention.ms", "-1")
                .with("offsets.topic.num.partitions", "1")
                .with("group.initial.rebalance.delay.ms", "0");
    }

    @AfterAll
    static void stop() throws IOException {
        for (AutoCloseable each : new AutoCloseable[] {kafka, moldau, kafkaBroker, moldauBroker}) {
            try {
                each.close();
            } catch (Exception e) {
                throw new IOException(e);
            }
        }
    }

    /** Each record is a batch of its own with a fixed timestamp, so that both brokers receive the same bytes. */
    private static void runSession(String bootstrap, JmxBeans beans, Dashboards watching) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
        }
        try (var producer = KafkaClients.at(bootstrap)
                .with("enable.idempotence", false)
                .with("acks", "all")
                .producer()) {
            for (int i = 0; i < RECORDS; i++) {
                producer.send(new ProducerRecord<>("orders", 0, TIMESTAMP, "key", "value " + i))
                        .get();
            }
        }
        try (var consumer = KafkaClients.at(bootstrap)
                .with("group.id", "readers")
                .with("heartbeat.interval.ms", 200)
                .with("auto.offset.reset", "earliest")
                .with("enable.auto.commit", false)
                .consumer()) {
            consumer.subscribe(List.of("orders"));
            int[] read = {0};
            await().atMost(Limits.HANG).until(() -> {
                read[0] += consumer.poll(Duration.ofMillis(100)).count();
                return read[0] == RECORDS;
            });
            consumer.commitSync();
            // While the consumer waits for more, its fetches are parked, and it sends heartbeats.
            await().atMost(Limits.HANG).until(() -> {
                consumer.poll(Duration.ofMillis(100));
                watching.read();
                return Stream.of("delayedOperation=Fetch", "NumIncrementalFetchSessions", "connection-count")
                                .allMatch(watching::moves)
                        && general(beans.names())
                                .contains(
                                        "kafka.network:type=RequestMetrics,name=RequestsPerSec,request=Heartbeat,version");
            });
        }
    }

    /** The name without what differs between two runs of the same broker. */
    private static String general(String name) {
        return name.replaceAll("(version|error)=[^,]*$", "$1").replaceAll("logDirectory=\"[^\"]*\"", "logDirectory");
    }

    private static Set<String> general(Set<String> names) {
        return names.stream().map(JmxIT::general).collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isExplained(String name) {
        return DIFFERENCES.keySet().stream().anyMatch(name::matches);
    }

    private static Set<String> unexplained(Set<String> present, Set<String> missing) {
        return present.stream()
                .filter(name -> !missing.contains(name) && !isExplained(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void hasTheSameMBeans() throws IOException {
        Set<String> ofKafka = general(kafka.names());
        Set<String> ofMoldau = general(moldau.names());
        Set<String> all = new TreeSet<>(ofKafka);
        all.addAll(ofMoldau);
        Files.write(
                RUN.resolve("mbeans.txt"),
                all.stream()
                        .map(name -> "%-6s %-6s %s"
                                .formatted(
                                        ofKafka.contains(name) ? "Kafka" : "-",
                                        ofMoldau.contains(name) ? "Moldau" : "-",
                                        name))
                        .toList());
        assertThat(unexplained(ofKafka, ofMoldau))
                .as("MBeans that only Kafka has")
                .isEmpty();
        assertThat(unexplained(ofMoldau, ofKafka))
                .as("MBeans that only Moldau has")
                .isEmpty();
    }

    @Test
    void hasTheSameAttributes() {
        Map<String, Set<String>> ofMoldau = moldau.attributes();
        List<String> missing = new ArrayList<>();
        kafka.attributes().forEach((name, attributes) -> {
            if (ofMoldau.containsKey(name) && !name.contains("socket-server-metrics")) {
                attributes.stream()
                        .filter(attribute ->
                                !ofMoldau.get(name).contains(attribute) && !OTHER_ATTRIBUTES.contains(attribute))
                        .forEach(attribute -> missing.add(name + " " + attribute));
            }
        });
        assertThat(missing).isEmpty();
    }

    /** The table is in {@code prometheus.txt}; it has what the exporter makes of both brokers' MBeans, and /metrics. */
    @Test
    void prometheusGetsTheSame() throws IOException {
        PrometheusText ofKafka = KAFKA_EXPORTER.scrape();
        PrometheusText throughJmx = MOLDAU_EXPORTER.scrape();
        PrometheusText ofMoldau = PrometheusText.scrape(HTTP_PORT);
        Set<String> all = new TreeSet<>(ofKafka.kafkaNames());
        all.addAll(ofMoldau.kafkaNames());
        List<String> unexplained = new ArrayList<>();
        List<String> table = new ArrayList<>();
        for (String name : all) {
            boolean missing = !ofMoldau.kafkaNames().contains(name);
            String reason = missing ? reasonWithout(name) : "";
            if (reason == null) {
                unexplained.add(name);
            }
            table.add("%-6s %-6s %s %s"
                    .formatted(
                            ofKafka.kafkaNames().contains(name) ? "Kafka" : "-",
                            missing ? "-" : "Moldau",
                            name,
                            reason));
        }
        Files.write(RUN.resolve("prometheus.txt"), table);

        assertThat(unexplained).as("metrics that only Kafka has").isEmpty();
        assertThat(ofMoldau.samples().keySet())
                .containsAll(throughJmx.samples().keySet().stream()
                        .filter(name -> name.startsWith("kafka_"))
                        .toList());
        assertThat(ofMoldau.of("orders")).isNotEmpty().containsAllEntriesOf(throughJmx.of("orders"));
    }

    /** Why Moldau lacks the MBean that a metric shows; null if it should have it. */
    private static @Nullable String reasonWithout(String metric) {
        return kafka.names().stream()
                .filter(bean -> metric.startsWith(bean.replaceFirst("(PerSec.*|,)(?!name=).*", "")
                        .replaceAll("(:type|,name)=", "_")
                        .replaceAll("\\W", "_")
                        .toLowerCase(Locale.ROOT)))
                .flatMap(bean -> DIFFERENCES.entrySet().stream().filter(each -> bean.matches(each.getKey())))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(null);
    }

    @Test
    void alertsAndDashboardReadMetricsThatExist() {
        // A scrape leaves the lag of groups out while its lookup takes long.
        await().atMost(Limits.HANG).untilAsserted(JmxIT::assertMonitoredMetricsExist);
    }

    private static void assertMonitoredMetricsExist() throws IOException {
        Set<String> present = PrometheusText.scrape(HTTP_PORT).samples().keySet().stream()
                .map(name -> name.replaceFirst("\\{.*", ""))
                .collect(Collectors.toSet());
        for (String file : List.of("prometheus-rules.yaml", "grafana-dashboard.json")) {
            Set<String> read = METRIC.matcher(Files.readString(Path.of("..", "config", "monitoring", file)))
                    .results()
                    .map(MatchResult::group)
                    .filter(name -> !name.startsWith("kafka_server_raft_metrics_")) // this broker has no quorum
                    .collect(Collectors.toSet());
            assertThat(read).as(file).hasSizeGreaterThan(5).isSubsetOf(present);
        }
    }

    /**
     * Each MBean that widespread dashboards read is there and moves, or not, as on Kafka. The whole table is in {@code
     * dashboards.txt} in the directory of the run.
     */
    @Test
    void dashboardsShowTheSame() throws IOException {
        await().atMost(Limits.HANG).untilAsserted(() -> {
            ofKafka.read();
            ofMoldau.read();
            assertThat(ofMoldau.statesExcept(UNSTEADY)).isEqualTo(ofKafka.statesExcept(UNSTEADY));
        });
        Files.write(RUN.resolve("dashboards.txt"), Dashboards.table(ofKafka, ofMoldau));
    }

    @Test
    void countsTheSame() {
        Map<String, String> read = Map.ofEntries(
                Map.entry("kafka.server:type=BrokerTopicMetrics,name=MessagesInPerSec,topic=orders", "Count"),
                Map.entry("kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,topic=orders", "Count"),
                Map.entry("kafka.server:type=BrokerTopicMetrics,name=BytesOutPerSec,topic=orders", "Count"),
                Map.entry("kafka.server:type=BrokerTopicMetrics,name=TotalProduceRequestsPerSec,topic=orders", "Count"),
                Map.entry("kafka.network:type=RequestMetrics,name=RequestsPerSec,request=Produce,version=11", "Count"),
                Map.entry("kafka.network:type=RequestMetrics,name=ErrorsPerSec,request=Produce,error=NONE", "Count"),
                Map.entry("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Produce", "Count"),
                Map.entry("kafka.network:type=RequestMetrics,name=TotalTimeMs,request=OffsetCommit", "Count"),
                Map.entry("kafka.log:type=Log,name=Size,topic=orders,partition=0", "Value"),
                Map.entry("kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=0", "Value"),
                Map.entry("kafka.cluster:type=Partition,name=InSyncReplicasCount,topic=orders,partition=0", "Value"),
                Map.entry("kafka.cluster:type=Partition,name=UnderReplicated,topic=orders,partition=0", "Value"),
                Map.entry("kafka.server:type=ReplicaManager,name=LeaderCount", "Value"),
                Map.entry("kafka.server:type=ReplicaManager,name=AtMinIsrPartitionCount", "Value"),
                Map.entry("kafka.server:type=ReplicaManager,name=UnderReplicatedPartitions", "Value"),
                Map.entry("kafka.server:type=KafkaServer,name=BrokerState", "Value"),
                Map.entry("kafka.controller:type=KafkaController,name=ActiveControllerCount", "Value"),
                Map.entry("kafka.controller:type=KafkaController,name=OfflinePartitionsCount", "Value"),
                Map.entry("kafka.controller:type=KafkaController,name=GlobalPartitionCount", "Value"),
                Map.entry("kafka.coordinator.group:type=GroupMetadataManager,name=NumGroupsEmpty", "Value"),
                Map.entry("kafka.coordinator.group:type=GroupMetadataManager,name=NumOffsets", "Value"),
                Map.entry("kafka.server:type=group-coordinator-metrics", "offset-commit-count"));
        // Moldau's gauges are up to a second old.
        await().atMost(Limits.HANG)
                .untilAsserted(() -> assertThat(values(read, moldau)).isEqualTo(values(read, kafka)));
    }

    private static Map<String, String> values(Map<String, String> attributes, JmxBeans broker) {
        Map<String, String> values = new TreeMap<>();
        attributes.forEach((name, attribute) -> values.put(name, broker.read(name, attribute)));
        return values;
    }
}
