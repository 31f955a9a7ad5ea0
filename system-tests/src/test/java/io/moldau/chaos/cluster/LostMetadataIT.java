package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.controller.migration.StoreKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster of three loses its metadata for good while clients write. After {@code moldau recover} or a restored backup,
 * every record, committed offset and open transaction is back, and the same clients go on.
 */
@Tag("chaos")
class LostMetadataIT {

    private static final long SEED = TestSeed.get();
    private static final String LOADED = "loaded";
    private static final TopicPartition LEDGER = new TopicPartition("ledger", 0);
    private static final int PARTITIONS = 3;
    private static final int RECORDS_PER_SECOND = 200;
    private static final int GROUPS = 12;

    /** Older than the default retention, which a recovered topic has until the operator corrects it. */
    private static final long LONG_AGO_MS = 1_000_000_000_000L;

    private interface Disaster {
        /** Destroys the metadata, recovers it, and leaves the brokers stopped. */
        void strike(Cluster cluster, Traffic traffic) throws Exception;
    }

    @Test
    void zooKeeperLosesItsData() throws Exception {
        survive(StoreKind.ZOOKEEPER, (cluster, traffic) -> {
            cluster.zooKeeper().kill9();
            delete(cluster.broker(1).directory().resolveSibling("zookeeper"));
            cluster.zooKeeper().restart();
            traffic.awaitProgress();
            killAll(cluster);
            assertThat(recover(cluster, "recover")).contains("from the disks alone");
        });
    }

    @Test
    void twoVotersLoseTheirDisks() throws Exception {
        survive(StoreKind.QUORUM, (cluster, traffic) -> {
            killAll(cluster);
            delete(cluster.broker(1).data());
            delete(cluster.broker(2).data());
            assertThat(recover(cluster, "recover")).contains("from the quorum.log of broker 3");
        });
    }

    @Test
    void allVotersLoseTheirLogsOfTheQuorum() throws Exception {
        survive(StoreKind.QUORUM, (cluster, traffic) -> {
            killAll(cluster);
            for (int id : cluster.ids()) {
                Files.delete(cluster.broker(id).data().resolve("quorum.log"));
            }
            assertThat(recover(cluster, "recover")).contains("from the disks alone");
        });
    }

    @ParameterizedTest
    @MethodSource(Cluster.STORES)
    void aBackupFromBeforeAllTopicsIsRestored(StoreKind store) throws Exception {
        survive(store, (cluster, traffic) -> {
            killAll(cluster);
            assertThat(recover(cluster, "metadata", "restore", backup(cluster)))
                    .contains("from the backup of", "The former metadata is kept in");
        });
    }

    private static void survive(StoreKind store, Disaster disaster) throws Exception {
        try (Cluster cluster = Cluster.start(store, "LostMetadata", LostMetadataIT::configure, 1, 2, 3);
                ClusterView view = new ClusterView("LostMetadataIT", cluster);
                KafkaProducer<String, String> open = producer(cluster, Map.of("transactional.id", "open"))) {
            MoldauCommand.run(cluster.bootstrap(), 0, "metadata", "backup", backup(cluster));
            view.admin()
                    .createTopics(List.of(new NewTopic(LOADED, PARTITIONS, (short) 3)))
                    .all()
                    .get();
            view.create(LEDGER.topic(), List.of(1, 2, 3), Map.of("retention.ms", "-1"));
            Traffic traffic = Traffic.on(LOADED, PARTITIONS, cluster.bootstrap(), RECORDS_PER_SECOND, SEED);
            List<String> committed = new ArrayList<>();
            transact(cluster, "before", committed);
            open.initTransactions();
            open.beginTransaction();
            open.send(record("open")).get();
            for (String topic : List.of(LOADED, LEDGER.topic(), "__consumer_offsets", "__transaction_state")) {
                view.awaitInSync(topic, 3);
            }
            traffic.awaitProgress();

            disaster.strike(cluster, traffic);

            cluster.ids().forEach(id -> cluster.broker(id).launch());
            cluster.ids().forEach(id -> cluster.broker(id).awaitReady());
            traffic.awaitProgress();
            assertOffsets(view.admin(), committed.size());
            open.commitTransaction();
            committed.add("open");
            for (int i = 0; i < 3; i++) {
                try (KafkaProducer<String, String> idempotent = producer(cluster, Map.of())) {
                    idempotent.send(record("new-" + i)).get();
                    committed.add("new-" + i);
                }
            }
            transact(cluster, "after", committed);
            assertOffsets(view.admin(), committed.size());
            assertThat(readCommitted(cluster, committed.get(committed.size() - 1)))
                    .isEqualTo(committed);
            view.awaitInSync(LOADED, 3);
            System.out.println("LostMetadataIT: " + traffic.finish(cluster.bootstrap()));
            confirm(cluster);
        }
    }

    /** Every replica has each acknowledged record, so that any one disk suffices. */
    private static void configure(BrokerProcess broker) {
        broker.with("min.insync.replicas", "3")
                .with("offsets.topic.num.partitions", "5")
                .with("offsets.topic.replication.factor", "3")
                .with("transaction.state.log.num.partitions", "5")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.min.isr", "3")
                .with("log.retention.check.interval.ms", "500");
    }

    private static void killAll(Cluster cluster) {
        cluster.ids().forEach(id -> cluster.broker(id).kill9());
    }

    /** As on the machine of broker 1, to which the inventories of the others were copied. */
    private static String recover(Cluster cluster, String... command) {
        List<String> line = new ArrayList<>(List.of(command));
        line.add(properties(cluster, 1));
        for (int id : List.of(2, 3)) {
            String inventory =
                    cluster.broker(id).directory().resolve("inventory").toString();
            MoldauCommand.run(0, List.of("recover", "inventory", properties(cluster, id), inventory));
            line.add(inventory);
        }
        line.add("--execute");
        String output = MoldauCommand.run(0, line);
        System.out.println(output);
        return output;
    }

    private static void confirm(Cluster cluster) {
        String bootstrap = cluster.bootstrap();
        assertThat(MoldauCommand.run(bootstrap, 0, "recover", "confirm")).contains(LOADED, LEDGER.topic());
        MoldauCommand.run(bootstrap, 0, "recover", "confirm", "--all", "--execute");
        ClusterView.await(
                "confirmed topics",
                () -> MoldauCommand.run(bootstrap, 0, "recover", "confirm").contains("nothing to confirm"));
    }

    private static String properties(Cluster cluster, int id) {
        return cluster.broker(id).directory().resolve("server.properties").toString();
    }

    private static String backup(Cluster cluster) {
        return cluster.broker(1).directory().resolve("backup").toString();
    }

    /** Aborts one transaction; then commits one with a record, and with the number of records as each group's offset. */
    private static void transact(Cluster cluster, String name, List<String> committed) throws Exception {
        try (KafkaProducer<String, String> producer = producer(cluster, Map.of("transactional.id", "ledger"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record("aborted-" + name)).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(record(name)).get();
            committed.add(name);
            for (int group = 0; group < GROUPS; group++) {
                producer.sendOffsetsToTransaction(
                        Map.of(LEDGER, new OffsetAndMetadata(committed.size())),
                        new ConsumerGroupMetadata("group-" + group));
            }
            producer.commitTransaction();
        }
    }

    /** Waits: the markers of a transaction reach the groups after its producer has the answer. */
    private static void assertOffsets(Admin admin, long expected) {
        for (int group = 0; group < GROUPS; group++) {
            String name = "group-" + group;
            ClusterView.await(
                    "offset " + expected + " of " + name,
                    () -> admin.listConsumerGroupOffsets(name)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .equals(Map.of(LEDGER, new OffsetAndMetadata(expected))));
        }
    }

    private static List<String> readCommitted(Cluster cluster, String last) {
        List<String> values = new ArrayList<>();
        try (var consumer = KafkaClients.at(cluster.bootstrap())
                .readCommitted()
                .with("auto.offset.reset", "earliest")
                .consumer()) {
            consumer.assign(List.of(LEDGER));
            Awaitility.await("the last record")
                    .atMost(Limits.HANG)
                    .pollInSameThread()
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                        return values.contains(last);
                    });
        }
        return values;
    }

    private static KafkaProducer<String, String> producer(Cluster cluster, Map<String, Object> more) {
        return KafkaClients.of(more)
                .with("bootstrap.servers", cluster.bootstrap())
                .with("transaction.timeout.ms", 900_000)
                .with("max.block.ms", Limits.HANG.toMillis())
                .producer();
    }

    private static ProducerRecord<String, String> record(String value) {
        return new ProducerRecord<>(LEDGER.topic(), LEDGER.partition(), LONG_AGO_MS, null, value);
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
