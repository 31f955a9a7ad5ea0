package io.moldau.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.process.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;

/** Brokers with tiered storage, and topics that have their one replica on the first. */
final class TieredCluster implements AutoCloseable {
    static final int RECORD_BYTES = 1_000;

    private final MeasuredCluster cluster;
    private final Admin admin;

    /** From the first fetch to the last record. */
    record Read(long startNs, long endNs) {
        double seconds() {
            return (endNs - startNs) / 1e9;
        }
    }

    TieredCluster(Mode mode, int count, Map<String, String> store) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "remote.log.storage.system.enable", "true",
                "remote.log.manager.task.interval.ms", "500",
                "log.retention.check.interval.ms", "500",
                "min.insync.replicas", "1"));
        settings.putAll(store);
        this.cluster = new MeasuredCluster(mode, count, settings, null);
        this.admin = Admin.create(cluster.client(Map.of("reconnect.backoff.max.ms", 50)));
    }

    ThreeBrokers brokers() {
        return cluster.brokers();
    }

    Admin admin() {
        return admin;
    }

    static Map<String, String> tiered(int segmentBytes, long localBytes) {
        return Map.of(
                "remote.storage.enable", "true",
                "segment.bytes", Integer.toString(segmentBytes),
                "local.retention.bytes", Long.toString(localBytes));
    }

    void create(String topic, int partitions, Map<String, String> settings) throws Exception {
        Map<Integer, List<Integer>> replicas =
                IntStream.range(0, partitions).boxed().collect(Collectors.toMap(each -> each, each -> List.of(0)));
        admin.createTopics(List.of(new NewTopic(topic, replicas).configs(settings)))
                .all()
                .get();
    }

    KafkaProducer<byte[], byte[]> producer(int batchBytes, int lingerMs) {
        return new KafkaProducer<>(
                cluster.client(Map.of("batch.size", batchBytes, "linger.ms", lingerMs, "retry.backoff.ms", 20)),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Writes to the partitions in turn, and waits for the acknowledgements. */
    void write(String topic, int partitions, long records, int batchBytes) {
        byte[] value = new byte[RECORD_BYTES];
        new SplittableRandom(1).nextBytes(value);
        AtomicLong written = new AtomicLong();
        try (var producer = producer(batchBytes, 100)) {
            for (long i = 0; i < records; i++) {
                Future<?> unused = producer.send(
                        new ProducerRecord<>(topic, (int) (i % partitions), null, value),
                        (place, error) -> written.addAndGet(error == null ? 1 : 0));
            }
        }
        assertThat(written).as("acknowledged records").hasValue(records);
    }

    /** Closes the last segments with one more record, so that all others can leave the disk. */
    void roll(String topic, int partitions) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry("segment.ms", "1"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
        // No request tells when a log has the setting.
        Thread.sleep(500);
        write(topic, partitions, partitions, 0);
    }

    /** Waits until the offset of a kind is at least {@code least} in each partition. */
    void awaitOffsets(String topic, int partitions, OffsetSpec kind, long least) {
        Map<TopicPartition, OffsetSpec> asked =
                partitions(topic, partitions).stream().collect(Collectors.toMap(each -> each, each -> kind));
        await(
                "the uploads of " + topic,
                200,
                () -> admin.listOffsets(asked).all().get().values().stream()
                        .allMatch(found -> found.offset() >= least));
    }

    static void await(String what, int intervalMs, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Duration.ofMinutes(15))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(intervalMs))
                .until(condition);
    }

    /**
     * Reads from the beginning with a consumer that has the default sizes of fetches.
     *
     * @param megabytesPerSecond 0 for as fast as possible
     */
    Read read(String topic, int partitions, long records, int megabytesPerSecond) {
        Map<String, Object> settings =
                cluster.client(Map.of("auto.offset.reset", "earliest", "reconnect.backoff.max.ms", 50));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(partitions(topic, partitions));
            partitions(topic, partitions)
                    .forEach(each -> assertThat(consumer.position(each)).isZero());
            long startNs = System.nanoTime();
            for (long read = 0; read < records; ) {
                int polled = consumer.poll(Limits.HANG).count();
                assertThat(polled).as("records after %d", read).isPositive();
                read += polled;
                if (megabytesPerSecond > 0) {
                    LockSupport.parkNanos(
                            startNs + read * RECORD_BYTES * 1_000 / megabytesPerSecond - System.nanoTime());
                }
            }
            return new Read(startNs, System.nanoTime());
        }
    }

    private static List<TopicPartition> partitions(String topic, int count) {
        return IntStream.range(0, count)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    @Override
    public void close() throws IOException {
        admin.close(Duration.ZERO);
        cluster.close();
    }
}
