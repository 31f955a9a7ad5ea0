package io.moldau.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaDumpLog;
import io.moldau.process.Limits;
import io.moldau.process.ZooKeeperProcess;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Apache Kafka's consumer reads the last value of each key from a compacted topic, before, during and after compaction,
 * and after kills. The same tests pass with Apache Kafka as the broker.
 */
@Tag("chaos")
class CompactionIT {
    private static final long SEED = TestSeed.get();
    private static final int KILLS = Integer.getInteger("moldau.kills", 10);

    private final Random chance = new Random(SEED);
    private final KeyedTopic topic = new KeyedTopic("table", SEED);

    private static BrokerProcess withBusyCleaner(BrokerProcess broker) {
        return broker.with("log.cleaner.backoff.ms", "100").with("log.cleaner.dedupe.buffer.size", "4000000");
    }

    @Test
    void theLastRecordOfEachKeyStaysAndTombstonesAreDeleted() throws Exception {
        Path directory = BrokerFixture.freshDirectory("CompactionIT");
        try (BrokerProcess broker = withBusyCleaner(new BrokerProcess(BrokerKind.underTest(), directory))
                .start()) {
            create(broker, (short) 1);
            for (int round = 0; round < 5; round++) {
                topic.write(broker.bootstrap(), 1_000);
            }
            KeyedTopic.Content content = awaitClean(broker.bootstrap());
            System.out.printf(
                    "CompactionIT: %d records written, %d left, %d keys%n",
                    topic.written(), content.records(), content.table().size());
            broker.stop();
            String dump =
                    KafkaDumpLog.read(directory, "clean", logs(broker.data()), "--deep-iteration", "--print-data-log");
            for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                assertThat(dump.toLowerCase(java.util.Locale.ROOT)).contains("compresscodec: " + codec);
            }
            broker.start();
            assertThat(topic.read(broker.bootstrap()).table()).isEqualTo(topic.table());
        }
    }

    @Test
    void kill9DuringCompactionLosesNoKey() throws Exception {
        Path directory = BrokerFixture.freshDirectory("CompactionIT-kills");
        try (BrokerProcess broker = withBusyCleaner(new BrokerProcess(BrokerKind.underTest(), directory))
                .withQuickRestarts()
                .with("log.cleaner.backoff.ms", "10")
                .with("log.cleaner.io.max.bytes.per.second", "1000000")
                .start()) {
            create(broker, (short) 1);
            int unfinishedFiles = 0;
            for (int kill = 0; kill < KILLS; kill++) {
                topic.write(broker.bootstrap(), 100 + chance.nextInt(400));
                topic.fillSegment(broker.bootstrap());
                Awaitility.await("a running compaction")
                        .atMost(Limits.HANG)
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> unfinished(broker.data()) > 0);
                broker.kill9();
                unfinishedFiles += unfinished(broker.data());
                broker.start();
                assertThat(topic.read(broker.bootstrap()).table())
                        .as("kill " + kill)
                        .isEqualTo(topic.table());
            }
            System.out.printf("CompactionIT: %d kills, %d files of unfinished compactions%n", KILLS, unfinishedFiles);
            assertThat(unfinishedFiles).as("kills during a compaction").isPositive();
        }
    }

    @Test
    void eachReplicaCompactsItsLog() throws Exception {
        try (Cluster cluster = Cluster.start("CompactionIT-replicas", CompactionIT::withBusyCleaner, 1, 2, 3);
                Admin admin = cluster.admin()) {
            topic.create(admin, (short) 3);
            for (int round = 0; round < 3; round++) {
                topic.write(cluster.bootstrap(), 1_000);
            }
            topic.fillSegment(cluster.bootstrap());
            for (int leader : List.of(1, 2, 3)) {
                lead(admin, leader);
                awaitClean(cluster.bootstrap());
            }
        }
    }

    @Test
    void aLogThatKafkaCompactedMovesToTheBrokerUnderTestAndBack() throws Exception {
        Path directory = BrokerFixture.freshDirectory("CompactionIT-successor");
        try (ZooKeeperProcess zooKeeper = ZooKeeperProcess.start(directory);
                BrokerProcess kafka = sharing(BrokerKind.KAFKA, directory, "kafka", zooKeeper);
                BrokerProcess successor = sharing(BrokerKind.underTest(), directory, "successor", zooKeeper)) {
            kafka.start();
            create(kafka, (short) 1);
            for (BrokerProcess broker : List.of(kafka, successor, kafka)) {
                if (!broker.isAlive()) {
                    broker.start();
                }
                assertThat(topic.read(broker.bootstrap()).table()).isEqualTo(topic.table());
                topic.write(broker.bootstrap(), 500);
                awaitClean(broker.bootstrap());
                broker.stop();
                assertThat(Files.readAllLines(directory.resolve("shared/cleaner-offset-checkpoint")))
                        .anyMatch(line -> line.matches("table 0 [1-9]\\d+"));
            }
        }
    }

    private static BrokerProcess sharing(BrokerKind kind, Path directory, String name, ZooKeeperProcess zooKeeper) {
        return withBusyCleaner(new BrokerProcess(kind, directory.resolve(name)))
                .with("log.dirs", directory.resolve("shared").toString())
                .with("zookeeper.connect", zooKeeper.connect());
    }

    private void create(BrokerProcess broker, short replicas) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            topic.create(admin, replicas);
        }
    }

    /**
     * Waits until the log has few records besides the last of each key, and no tombstone; each read must return the
     * right table.
     */
    private KeyedTopic.Content awaitClean(String bootstrap) {
        Callable<KeyedTopic.Content> fillAndRead = () -> {
            topic.fillSegment(bootstrap);
            KeyedTopic.Content content = topic.read(bootstrap);
            assertThat(content.table()).isEqualTo(topic.table());
            return content;
        };
        return Awaitility.await("compaction")
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofMillis(300))
                .until(
                        fillAndRead,
                        content -> content.tombstones() == 0
                                && content.records() < content.table().size() + 30);
    }

    private void lead(Admin admin, int leader) throws Exception {
        TopicPartition partition = new TopicPartition(topic.name(), 0);
        List<Integer> replicas =
                Stream.of(leader, leader % 3 + 1, (leader + 1) % 3 + 1).toList();
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        Awaitility.await("leader " + leader)
                .atMost(Limits.HANG)
                .ignoreExceptions()
                .until(() -> {
                    admin.electLeaders(ElectionType.PREFERRED, Set.of(partition))
                            .partitions()
                            .get();
                    return admin.describeTopics(List.of(topic.name())).allTopicNames().get().values().stream()
                            .allMatch(described ->
                                    described.partitions().get(0).leader().id() == leader);
                });
    }

    private static List<Path> logs(Path data) throws IOException {
        return files(data, ".log");
    }

    private static int unfinished(Path data) throws IOException {
        return files(data, ".cleaned").size() + files(data, ".swap").size();
    }

    private static List<Path> files(Path data, String ending) throws IOException {
        try (Stream<Path> files = Files.list(data.resolve("table-0"))) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }
}
