package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.ClusterFile;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Minio;
import io.moldau.process.MoldauCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.MemoryRecords;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Three brokers lose all their disks. Kafka's consumer then reads all that was uploaded, and producers go on. */
@Tag("chaos")
class TierRestoreIT {
    private static final String PREFIX = "restore";
    private static final String TOPIC = "ledger";
    private static final String GROUP = "billing";
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));
    private static final int RECORDS_PER_TRANSACTION = 20;
    private static final long UPLOADED = 100;

    private record Committed(int partition, long offset, String value) {}

    private final List<Committed> committed = new ArrayList<>();
    private int transactions;

    @ParameterizedTest(name = "with its metadata: {0}")
    @ValueSource(booleans = {true, false})
    void aClusterComesBackFromTheBucket(boolean keepsMetadata) throws Exception {
        try (Minio minio = new Minio("TierRestoreIT");
                Cluster cluster = Cluster.start("TierRestore", broker -> configure(broker, minio), 1, 2, 3)) {
            S3Client s3 = minio.client();
            String directory = fill(cluster, s3);
            loseDisks(cluster, keepsMetadata);
            cluster.ids().forEach(id -> cluster.broker(id).launch());
            cluster.ids().forEach(id -> cluster.broker(id).awaitReady());
            long listedEnd = end(s3, directory, 0);
            long[] ends = {uploadedEnd(s3, directory, 0), uploadedEnd(s3, directory, 1)};
            committed.removeIf(record -> record.offset() >= ends[record.partition()]);
            assertThat(committed).hasSizeGreaterThan((int) UPLOADED);

            if (keepsMetadata) {
                // A broker that is ready may not know yet that the others are back, and without their logs.
                await().atMost(Limits.HANG)
                        .untilAsserted(() -> assertThat(moldau(cluster, 0, "remote restore --all --dry-run"))
                                .containsPattern("leaders +ledger +restorable +2 partitions"));
                assertThat(moldau(cluster, 0, "remote restore --all")).containsPattern("leaders +ledger +restored");
            } else {
                restore(cluster);
            }
            assertThat(readCommitted(cluster)).containsExactlyInAnyOrderElementsOf(committed);
            try (Admin admin = cluster.admin()) {
                Map<TopicPartition, OffsetAndMetadata> offsets = admin.listConsumerGroupOffsets(GROUP)
                        .partitionsToOffsetAndMetadata()
                        .get();
                // The manifest may have been rebuilt, and the marker of an open transaction uploaded, meanwhile.
                assertThat(Objects.requireNonNull(offsets.get(PARTITIONS.get(0)))
                                .offset())
                        .isIn(listedEnd, ends[0], ends[0] + 1);
                assertThat(Objects.requireNonNull(offsets.get(PARTITIONS.get(1)))
                                .offset())
                        .isEqualTo(5);
            }

            transactUntil(cluster, () -> end(s3, directory, 0) > ends[0] + RECORDS_PER_TRANSACTION);
            assertThat(readCommitted(cluster)).containsExactlyInAnyOrderElementsOf(committed);
            try (ClusterView view = new ClusterView("TierRestoreIT", cluster)) {
                view.awaitInSync(TOPIC, 3);
            }
        }
    }

    private static void configure(BrokerProcess broker, Minio minio) {
        minio.settings(PREFIX).forEach(broker::with);
        broker.with("remote.log.manager.task.interval.ms", "200")
                .with("moldau.remote.upload.max.age.ms", "4000")
                .with("offsets.topic.num.partitions", "1")
                .with("offsets.topic.replication.factor", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.num.partitions", "1")
                .with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .with("super.users", "User:ANONYMOUS");
    }

    /** Returns the topic's directory in the bucket. */
    private String fill(Cluster cluster, S3Client s3) throws Exception {
        moldau(cluster, 0, "topic create plain -p 4 -r 2 -c retention.ms=12345678");
        moldau(cluster, 0, "acl add --user alice --topic ledger --operation Read");
        moldau(cluster, 0, "quota set --user alice producer_byte_rate=4096");
        try (Admin admin = cluster.admin()) {
            var topic = new NewTopic(TOPIC, PARTITIONS.size(), (short) 3)
                    .configs(Map.of(
                            "remote.storage.enable", "true", "segment.bytes", "2000", "local.retention.bytes", "1"));
            String id = admin.createTopics(List.of(topic)).topicId(TOPIC).get().toString();
            admin.alterConsumerGroupOffsets(
                            GROUP,
                            Map.of(
                                    PARTITIONS.get(0),
                                    new OffsetAndMetadata(1_000_000),
                                    PARTITIONS.get(1),
                                    new OffsetAndMetadata(5)))
                    .all()
                    .get();
            String described =
                    ClusterFile.keyOf(admin.describeCluster().clusterId().get());
            await().atMost(Limits.HANG)
                    .ignoreExceptions()
                    .until(() -> text(s3, described).contains(GROUP));
            String directory = Bucket.TOPICS + TOPIC + "-" + id + "/";
            transactUntil(cluster, () -> Math.min(end(s3, directory, 0), end(s3, directory, 1)) > UPLOADED);
            return directory;
        }
    }

    private static void loseDisks(Cluster cluster, boolean keepsMetadata) throws IOException {
        // No survivor takes over: it would upload the last records once more, in another segment.
        cluster.ids().forEach(id -> cluster.broker(id).pause());
        cluster.ids().forEach(id -> cluster.broker(id).kill9());
        for (int id : cluster.ids()) {
            LostMetadataIT.delete(cluster.broker(id).data());
        }
        if (!keepsMetadata) {
            cluster.zooKeeper().kill9();
            LostMetadataIT.delete(cluster.broker(1).directory().resolveSibling("zookeeper"));
            cluster.zooKeeper().restart();
        }
    }

    private static void restore(Cluster cluster) {
        assertThat(moldau(cluster, 0, "remote list")).containsPattern("ledger .* tiered +2 ");
        assertThat(moldau(cluster, 1, "remote restore --all")).contains("--take-over");
        assertThat(moldau(cluster, 1, "remote restore ledger nothing")).contains("--take-over", "no such topic");
        assertThat(moldau(cluster, 0, "remote restore --all --take-over --dry-run"))
                .contains("restorable");
        assertThat(moldau(cluster, 0, "topic list")).doesNotContain(TOPIC, "plain");
        assertThat(moldau(cluster, 0, "remote restore --all --take-over"))
                .containsPattern("ledger +restored +2 partitions, 3 replicas")
                .containsPattern("plain +restored +4 partitions, 2 replicas, no records");
        assertThat(moldau(cluster, 0, "remote restore --all --take-over")).doesNotContain("restored");
        assertThat(moldau(cluster, 0, "config get --topic plain")).contains("12345678");
        assertThat(moldau(cluster, 0, "acl list")).contains("User:alice");
        assertThat(moldau(cluster, 0, "quota list")).contains("alice");
    }

    private static String moldau(Cluster cluster, int status, String line) {
        String output = MoldauCommand.run(cluster.bootstrap(), status, line.split(" ", -1));
        System.out.println("$ moldau " + line + "\n" + output);
        return output;
    }

    /** Aborts every third transaction. Each is longer than half a segment, so that uploads end inside them. */
    private void transactUntil(Cluster cluster, BooleanSupplier enough) {
        try (var producer = KafkaClients.at(cluster.bootstrap())
                .with("transactional.id", "ledger")
                .with("batch.size", 0)
                .with("max.block.ms", Limits.HANG.toMillis())
                .producer()) {
            producer.initTransactions();
            await().atMost(Limits.HANG)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        transact(producer);
                        return enough.getAsBoolean();
                    });
        }
    }

    private void transact(KafkaProducer<String, String> producer) throws Exception {
        int number = transactions++;
        List<Committed> sent = new ArrayList<>();
        producer.beginTransaction();
        for (int i = 0; i < RECORDS_PER_TRANSACTION; i++) {
            String value = number + "-" + i + ".".repeat(60);
            RecordMetadata at = producer.send(new ProducerRecord<>(TOPIC, i % PARTITIONS.size(), null, value))
                    .get();
            sent.add(new Committed(at.partition(), at.offset(), value));
        }
        if (number % 3 == 0) {
            producer.abortTransaction();
        } else {
            producer.commitTransaction();
            committed.addAll(sent);
        }
    }

    /** Reads up to the high watermarks, which an open transaction would prevent. */
    private static List<Committed> readCommitted(Cluster cluster) {
        Map<TopicPartition, Long> ends;
        try (var consumer = consumer(cluster, "read_uncommitted")) {
            ends = consumer.endOffsets(PARTITIONS, Limits.HANG);
        }
        List<Committed> read = new ArrayList<>();
        try (var consumer = consumer(cluster, "read_committed")) {
            consumer.assign(PARTITIONS);
            PARTITIONS.forEach(partition -> consumer.seek(partition, 0));
            await().atMost(Limits.HANG)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record ->
                                        read.add(new Committed(record.partition(), record.offset(), record.value())));
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
        }
        return read;
    }

    private static KafkaConsumer<String, String> consumer(Cluster cluster, String isolation) {
        return KafkaClients.at(cluster.bootstrap())
                .with("isolation.level", isolation)
                .with("auto.offset.reset", "none")
                .consumer();
    }

    /** The end of a partition's last segment in the bucket. The kill may have come before the manifest listed it. */
    private static long uploadedEnd(S3Client s3, String directory, int partition) {
        String last = s3
                .listObjectsV2Paginator(
                        list -> list.bucket(Minio.BUCKET).prefix(PREFIX + "/" + directory + partition + "/"))
                .contents()
                .stream()
                .map(S3Object::key)
                .filter(key -> key.endsWith(".log"))
                .max(String::compareTo)
                .orElseThrow();
        byte[] bytes =
                s3.getObjectAsBytes(get -> get.bucket(Minio.BUCKET).key(last)).asByteArray();
        long end = 0;
        for (var batch : MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
            end = batch.nextOffset();
        }
        return end;
    }

    /** The end of a partition's manifest; 0 without a manifest. */
    private static long end(S3Client s3, String directory, int partition) {
        try {
            String manifest = text(s3, directory + partition + "/" + RemotePartition.MANIFEST);
            return BucketJson.read(
                            directory, manifest.getBytes(StandardCharsets.UTF_8), Manifest.class, Manifest.VERSION)
                    .endOffset();
        } catch (NoSuchKeyException e) {
            return 0;
        }
    }

    private static String text(S3Client s3, String key) {
        return s3.getObjectAsBytes(get -> get.bucket(Minio.BUCKET).key(PREFIX + "/" + key))
                .asUtf8String();
    }
}
