package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Minio;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A tiered topic with transactions returns from MinIO to the disks, and Kafka 3.9 serves all of it from them. */
@Tag("chaos")
class TieringOffIT {

    private static final String TOPIC = "orders";
    private static final String DELETED = "deleted";
    private static final String ENABLE = "remote.storage.enable";
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));
    private static final String PADDING = " ".repeat(10_000);
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final List<String> written = new ArrayList<>();
    private final List<String> committed = new ArrayList<>();

    @Test
    void kafkaReadsEverything() throws Exception {
        try (Minio minio = new Minio("TieringOffIT");
                Cluster cluster = Cluster.start("TieringOffIT", broker -> tiered(broker, minio), 1, 2)) {
            try (Admin admin = cluster.admin()) {
                await(() -> admin.createTopics(List.of(topic(TOPIC), topic(DELETED)))
                        .all()
                        .get());
                write(cluster);
                await(() -> assertThat(files(cluster, TOPIC))
                        .contains("moldau-tier")
                        .doesNotContain("00000000000000000000.log"));
                await(() -> assertThat(keys(minio, DELETED)).anyMatch(key -> key.endsWith(".log")));

                admin.deleteTopics(List.of(DELETED)).all().get();
                var off = new AlterConfigOp(new ConfigEntry(ENABLE, "false"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), List.of(off)))
                        .all()
                        .get();
                await(() -> assertThat(keys(minio, TOPIC)).allMatch(key -> key.matches(".*/(manifest|topic)\\.json")));
                await(() -> assertThat(keys(minio, DELETED)).isEmpty());
            }
            assertThat(files(cluster, TOPIC)).doesNotContain("moldau-tier");
            minio.kill();
            for (int id : List.of(1, 2)) {
                cluster.broker(id).stop();
                cluster.broker(id).assertNoDefect();
            }
            for (int id : List.of(1, 2)) {
                cluster.add(BrokerKind.KAFKA, id, TieringOffIT::plain);
            }
            assertAllIsRead(cluster);
            // The other replicas lead.
            cluster.broker(1).stop();
            assertAllIsRead(cluster);
            assertThat(cluster.grep("rebuilding index")).isEmpty();
        }
    }

    private static void plain(BrokerProcess broker) {
        broker.with("transaction.state.log.num.partitions", "1").with("log.segment.delete.delay.ms", "100");
    }

    private static void tiered(BrokerProcess broker, Minio minio) {
        plain(broker);
        minio.settings("cluster").forEach(broker::with);
        broker.with("remote.log.manager.task.interval.ms", "200").with("moldau.remote.orphans.recheck.ms", "2000");
    }

    private static NewTopic topic(String name) {
        return new NewTopic(name, PARTITIONS.size(), (short) 2)
                .configs(Map.of(ENABLE, "true", "local.retention.bytes", "1", "segment.bytes", "1048576"));
    }

    /** The transactions of two producers overlap each other and the ends of segments; every third is aborted. */
    private void write(Cluster cluster) {
        try (KafkaProducer<String, String> one = producer(cluster, "one");
                KafkaProducer<String, String> other = producer(cluster, "other")) {
            for (int round = 0; round < 20; round++) {
                one.beginTransaction();
                other.beginTransaction();
                for (int i = 0; i < 30; i++) {
                    send(one, i, round % 3 != 0);
                    send(other, i, round % 3 != 1);
                }
                end(one, round % 3 != 0);
                end(other, round % 3 != 1);
            }
        }
    }

    private static KafkaProducer<String, String> producer(Cluster cluster, String id) {
        var producer = KafkaClients.at(cluster.bootstrap())
                .with("transactional.id", id)
                .producer();
        producer.initTransactions();
        return producer;
    }

    private void send(KafkaProducer<String, String> producer, int number, boolean commits) {
        String key = Integer.toString(written.size());
        written.add(key);
        if (commits) {
            committed.add(key);
        }
        var unused = producer.send(new ProducerRecord<>(TOPIC, number % PARTITIONS.size(), key, PADDING));
        if (number < 4) {
            unused = producer.send(new ProducerRecord<>(DELETED, 0, key, PADDING));
        }
    }

    private static void end(KafkaProducer<String, String> producer, boolean commits) {
        producer.flush();
        if (commits) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private void assertAllIsRead(Cluster cluster) {
        assertThat(read(cluster, "read_uncommitted")).containsExactlyInAnyOrderElementsOf(written);
        assertThat(read(cluster, "read_committed")).containsExactlyInAnyOrderElementsOf(committed);
    }

    private static List<String> read(Cluster cluster, String isolation) {
        List<String> keys = new ArrayList<>();
        try (var consumer = KafkaClients.at(cluster.bootstrap())
                .with("isolation.level", isolation)
                .consumer()) {
            consumer.assign(PARTITIONS);
            consumer.seekToBeginning(PARTITIONS);
            Map<TopicPartition, Long> ends = consumer.endOffsets(PARTITIONS);
            Awaitility.await().atMost(LIMIT).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> keys.add(record.key()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return keys;
    }

    /** The names of the files of all replicas. */
    private static List<String> files(Cluster cluster, String topic) throws IOException {
        List<String> names = new ArrayList<>();
        for (int id : cluster.ids()) {
            for (TopicPartition partition : PARTITIONS) {
                try (Stream<Path> files =
                        Files.list(cluster.broker(id).data().resolve(topic + "-" + partition.partition()))) {
                    files.forEach(file -> names.add(file.getFileName().toString()));
                }
            }
        }
        return names;
    }

    private static List<String> keys(Minio minio, String topic) {
        return minio
                .client()
                .listObjectsV2(request -> request.bucket(Minio.BUCKET).prefix("cluster/topics/" + topic + "-"))
                .contents()
                .stream()
                .map(S3Object::key)
                .toList();
    }

    private static void await(ThrowingRunnable condition) {
        Awaitility.await().atMost(LIMIT).ignoreExceptions().untilAsserted(condition);
    }
}
