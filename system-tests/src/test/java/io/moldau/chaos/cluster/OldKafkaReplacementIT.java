package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.TransactionalWriter;
import io.moldau.chaos.traffic.TransactionalWriter.Entry;
import io.moldau.chaos.traffic.TransactionalWriter.Outcome;
import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Log4j;
import io.moldau.process.ZooKeeperView;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Moldau replaces a cluster of Apache Kafka 2.8.2 on ZooKeeper 3.4, broker by broker on its disks, and Kafka replaces
 * Moldau again. The logs have segments of the formats 0, 1 and 2, and clients of 0.10.2 and 3.9.2 write and read all
 * the time. Each kind of broker is the other's controller, leader and follower.
 */
@Tag("chaos")
class OldKafkaReplacementIT {
    private static final String FORMAT = "message.format.version";

    /** Has segments of each format, and the setting for format 2 during the replacement. */
    private static final String MIXED = "mixed";

    private static final Map<String, String> FORMATS = Map.of("format0", "0.9.0", "format1", "0.10.2", MIXED, "0.9.0");
    private static final String TRANSACTIONS = "transactions";
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int PARTITIONS = 3;
    private static final int MAGIC_POSITION = 16;

    private final Cluster cluster = Cluster.onZooKeeper("3.4.14", "OldKafkaReplacement");
    private final Map<String, JavaProcess> clients = new HashMap<>();
    private final List<String> transactions = new ArrayList<>();
    private String protocol = "";

    /** 2.7 has no topic ids; with 1.0 leaders write the ISR to ZooKeeper, and no request has a broker epoch. */
    static Stream<String> protocols() {
        return Stream.of(System.getProperty("moldau.protocols", "2.8,2.7,1.0").split(",", -1));
    }

    @AfterEach
    void stop() {
        clients.values().forEach(JavaProcess::close);
        cluster.close();
    }

    @ParameterizedTest(name = "inter.broker.protocol.version={0}")
    @MethodSource("protocols")
    void recordsAndOffsetsSurviveBothWays(String version) throws Exception {
        protocol = version;
        BROKERS.forEach(broker -> start(BrokerKind.KAFKA, broker));
        createTopics();
        startClient("old", "0.10.2.2");
        startClient("new", "3.9.2");
        for (String format : List.of("0.10.2", "0.11.0")) {
            awaitTraffic();
            setFormatOfMixed(format);
        }
        awaitTraffic();
        commitTransaction();
        assertThat(formatsOfSegments(MIXED)).containsExactly(0, 1, 2);

        for (BrokerKind kind : List.of(BrokerKind.underTest(), BrokerKind.KAFKA)) {
            for (int broker : BROKERS) {
                cluster.broker(broker).stop();
                start(kind, broker);
                if (broker == 2) {
                    elect(kind);
                }
                verify();
                System.out.printf(
                        "OldKafkaReplacementIT: broker %d is %s, controller %d%n", broker, kind, controller());
            }
        }
        finish();
    }

    private void start(BrokerKind kind, int id) {
        cluster.add(kind, id, broker -> {
            broker.withKafka("2.8.2")
                    .with("offsets.topic.num.partitions", "3")
                    .with("offsets.topic.replication.factor", "3")
                    .with("transaction.state.log.num.partitions", "3")
                    .with("transaction.state.log.replication.factor", "3")
                    .with("group.initial.rebalance.delay.ms", "0");
            if (!protocol.equals("2.8")) {
                broker.with("inter.broker.protocol.version", protocol).with("log.message.format.version", "1.0");
            }
        });
    }

    private ClusterView view() {
        return new ClusterView("OldKafkaReplacementIT", cluster);
    }

    private int controller() throws Exception {
        return new ZooKeeperView(cluster.zooKeeper()).controller();
    }

    /** Broker 3, the last of the other kind, cannot take part in the election. */
    private void elect(BrokerKind kind) throws Exception {
        if (cluster.broker(controller()).kind() != kind) {
            cluster.broker(3).pause();
            new ZooKeeperView(cluster.zooKeeper()).deleteControllerNode();
            ClusterView.await("a controller of " + kind, () -> controller() != 3);
            cluster.broker(3).resume();
        }
    }

    private void createTopics() throws Exception {
        List<NewTopic> topics = new ArrayList<>();
        FORMATS.forEach((name, format) -> topics.add(new NewTopic(name, PARTITIONS, (short) BROKERS.size())
                .configs(Map.of(FORMAT, format, "min.insync.replicas", "2", "segment.bytes", "1024"))));
        topics.add(new NewTopic(TRANSACTIONS, PARTITIONS, (short) BROKERS.size()));
        // No Moldau broker can speak for this topic at first.
        topics.add(new NewTopic("single", Map.of(0, List.of(3))));
        try (ClusterView view = view()) {
            view.admin().createTopics(topics).all().get();
        }
    }

    private void setFormatOfMixed(String format) throws Exception {
        Set<Integer> before = formatsOfSegments(MIXED);
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(FORMAT, format), AlterConfigOp.OpType.SET);
        try (ClusterView view = view()) {
            view.admin()
                    .incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, MIXED), List.of(change)))
                    .all()
                    .get();
        }
        ClusterView.await(
                "a segment of " + format, () -> formatsOfSegments(MIXED).size() > before.size());
    }

    /** The format of the first batch of each segment of the topic's first partition. */
    private Set<Integer> formatsOfSegments(String topic) throws IOException {
        Set<Integer> formats = new TreeSet<>();
        try (Stream<Path> files = Files.list(cluster.broker(1).data().resolve(topic + "-0"))) {
            for (Path segment :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                try (InputStream in = Files.newInputStream(segment)) {
                    byte[] start = in.readNBytes(MAGIC_POSITION + 1);
                    if (start.length > MAGIC_POSITION) {
                        formats.add((int) start[MAGIC_POSITION]);
                    }
                }
            }
        }
        return formats;
    }

    private Path stopFile() {
        return cluster.broker(1).directory().resolveSibling("stop-writing");
    }

    private void startClient(String name, String version) {
        List<String> command = new ArrayList<>(List.of(
                ClassPaths.oracleSource("NumberedTraffic.java").toString(),
                cluster.bootstrap(),
                name,
                stopFile().toString(),
                Integer.toString(PARTITIONS)));
        command.addAll(FORMATS.keySet());
        Path output = stopFile().resolveSibling(name + "-client.out");
        List<String> options = List.of("-Xmx128m", Log4j.errors(stopFile().resolveSibling(name)));
        clients.put(name, JavaProcess.start(name, output, options, ClassPaths.kafkaClients(version), command));
    }

    /** The complete lines of a client that begin with this word, without it. */
    private static List<String> lines(JavaProcess client, String word) {
        String output = client.output();
        return output.substring(0, output.lastIndexOf('\n') + 1)
                .lines()
                .filter(line -> line.startsWith(word + " "))
                .map(line -> line.substring(word.length() + 1))
                .toList();
    }

    /** The highest offset of each partition in those lines. */
    private static Map<TopicPartition, Long> offsets(JavaProcess client, String word) {
        return lines(client, word).stream()
                .map(line -> line.split(" ", -1))
                .collect(Collectors.toMap(
                        words -> new TopicPartition(words[0], Integer.parseInt(words[1])),
                        words -> Long.parseLong(words[2]),
                        Math::max));
    }

    /** Waits until each client has written, read and committed further in each partition. */
    private void awaitTraffic() {
        for (String word : List.of("acked", "committed")) {
            Map<JavaProcess, Map<TopicPartition, Long>> before = new HashMap<>();
            clients.values().forEach(client -> before.put(client, offsets(client, word)));
            before.forEach((client, earlier) -> ClusterView.await("more " + word + " by " + client.name(), () -> {
                Map<TopicPartition, Long> now = offsets(client, word);
                return now.size() == FORMATS.size() * PARTITIONS
                        && now.entrySet().stream()
                                .allMatch(end -> end.getValue() > earlier.getOrDefault(end.getKey(), -1L));
            }));
        }
    }

    private void verify() throws Exception {
        try (ClusterView view = view()) {
            Set<TopicPartition> all = new HashSet<>();
            for (String topic : FORMATS.keySet()) {
                view.awaitInSync(topic, BROKERS.size());
                all.addAll(partitions(topic));
            }
            for (String topic : List.of(TRANSACTIONS, "__consumer_offsets", "__transaction_state")) {
                view.awaitInSync(topic, BROKERS.size());
                all.addAll(partitions(topic));
            }
            view.electPreferred(all);
            view.awaitState(new TopicPartition("single", 0), 3, Set.of(3));
            awaitTraffic();
            commitTransaction();
            createAndDelete(view);
            assertOffsetsAreKept(view);
        }
    }

    private static List<TopicPartition> partitions(String topic) {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    /** A new producer needs a producer id, and commits an offset of the group with its name. */
    private void commitTransaction() {
        String name = "writer" + transactions.size();
        try (TransactionalWriter writer =
                new TransactionalWriter(name, cluster.bootstrap(), TRANSACTIONS, PARTITIONS, 1)) {
            writer.begin();
            writer.end(true);
            assertThat(writer.outcomes()).containsExactly(Outcome.COMMITTED);
        }
        transactions.add(name);
    }

    /** The logs of a deleted topic are deleted and not set aside, with or without a topic id. */
    private void createAndDelete(ClusterView view) throws Exception {
        String topic = "brief" + transactions.size();
        view.admin()
                .createTopics(List.of(new NewTopic(topic, Map.of(0, BROKERS))))
                .all()
                .get();
        ClusterView.await("the logs of " + topic, () -> logsOf(topic).size() == BROKERS.size());
        view.admin().deleteTopics(List.of(topic)).all().get();
        ClusterView.await("no logs of " + topic, () -> logsOf(topic).isEmpty());
    }

    /** The directories that begin with this name, on all brokers, except those that are about to be removed. */
    private List<String> logsOf(String topic) throws IOException {
        List<String> names = new ArrayList<>();
        for (int broker : BROKERS) {
            try (Stream<Path> files = Files.list(cluster.broker(broker).data())) {
                files.map(file -> String.valueOf(file.getFileName()))
                        .filter(name -> name.startsWith(topic) && !name.endsWith("-delete"))
                        .forEach(names::add);
            }
        }
        return names;
    }

    private void assertOffsetsAreKept(ClusterView view) throws Exception {
        for (Map.Entry<String, JavaProcess> client : clients.entrySet()) {
            Map<TopicPartition, Long> committed = offsets(client.getValue(), "committed");
            Map<TopicPartition, Long> stored = storedOffsets(view, client.getKey());
            committed.forEach((partition, offset) -> assertThat(stored.get(partition))
                    .as("%s of %s", partition, client.getKey())
                    .isGreaterThanOrEqualTo(offset));
        }
        // A commit returns before its markers are written.
        String last = transactions.get(transactions.size() - 1);
        ClusterView.await(
                "the offset of " + last, () -> !storedOffsets(view, last).isEmpty());
        for (String group : transactions) {
            assertThat(storedOffsets(view, group)).as(group).isEqualTo(Map.of(new TopicPartition(TRANSACTIONS, 0), 0L));
        }
    }

    private static Map<TopicPartition, Long> storedOffsets(ClusterView view, String group) throws Exception {
        Map<TopicPartition, Long> stored = new HashMap<>();
        view.admin()
                .listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .forEach((partition, offset) -> stored.put(partition, offset.offset()));
        return stored;
    }

    private void finish() throws IOException {
        Files.createFile(stopFile());
        List<String> acknowledged = new ArrayList<>();
        for (JavaProcess client : clients.values()) {
            ClusterView.await("the end of writing", () -> client.output().contains("written\n"));
            acknowledged.addAll(lines(client, "acked"));
            assertThat(lines(client, "refused")).isEmpty();
        }
        Set<String> stored = FORMATS.keySet().stream()
                .flatMap(topic -> read(topic).stream())
                .map(record -> record.topic() + " " + record.partition() + " " + record.offset() + " " + record.value())
                .collect(Collectors.toSet());
        assertThat(acknowledged.stream().filter(record -> !stored.contains(record)))
                .as("lost records")
                .isEmpty();
        clients.forEach((name, client) -> ClusterView.await(
                "all records read by " + name, () -> new HashSet<>(lines(client, "read")).equals(stored)));
        assertThat(read(TRANSACTIONS).stream()
                        .map(record -> Entry.parse(record.value()).writer())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(transactions);
        assertThat(logsOf("")).noneMatch(name -> name.endsWith("-stray"));
        System.out.printf("OldKafkaReplacementIT: %d acknowledged records are there%n", acknowledged.size());
    }

    private List<ConsumerRecord<String, String>> read(String topic) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = KafkaClients.at(cluster.bootstrap()).readCommitted().consumer()) {
            consumer.assign(partitions(topic));
            consumer.seekToBeginning(partitions(topic));
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions(topic));
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                consumer.poll(Duration.ofMillis(200)).forEach(records::add);
            }
        }
        return records;
    }
}
