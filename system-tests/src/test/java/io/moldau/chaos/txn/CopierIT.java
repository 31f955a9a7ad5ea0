package io.moldau.chaos.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.KafkaClients;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.process.NativeCommand;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Programs on kafka-clients and on librdkafka (if Python has confluent_kafka) copy a topic in transactions while they
 * and the brokers are killed. A read_committed consumer sees each record once and in order at every moment: it would
 * see an aborted record as one that comes too early or again. {@code -Dmoldau.records} sets how many.
 */
@Tag("chaos")
class CopierIT {

    private static final int RECORDS = Integer.getInteger("moldau.records", 200_000);
    private static final int KILLS = Integer.getInteger("moldau.failures", 8);
    private static final long SEED = TestSeed.get();
    private static final String SOURCE = "source";
    private static final String COPY = "copy";
    private static final int PARTITIONS = 6;
    private static final Path LIBRDKAFKA_COPIER =
            Path.of("clients/confluent_copier.py").toAbsolutePath();

    private final Cluster cluster = Cluster.start("Copier", CopierIT::settings, 1, 2, 3);
    private final Path directory =
            cluster.broker(1).directory().resolveSibling("copiers").toAbsolutePath();
    private final List<Supplier<AutoCloseable>> starts = new ArrayList<>();
    private final List<AutoCloseable> copiers = new ArrayList<>();

    /** The value of the next copy in each partition. */
    private final long[] next = new long[PARTITIONS];

    private long copied;

    private static void settings(BrokerProcess broker) {
        broker.with("offsets.topic.replication.factor", "3")
                .with("transaction.state.log.replication.factor", "3")
                .with("transaction.state.log.min.isr", "2");
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable copier : copiers) {
            copier.close();
        }
        cluster.close();
    }

    @Test
    void eachRecordIsCopiedOnceWhileCopiersAndBrokersDie() throws Exception {
        SplittableRandom random = new SplittableRandom(SEED);
        fill();
        starts.add(() -> start("3.9.2"));
        starts.add(() -> start("4.3.1"));
        if (NativeCommand.succeeds("/usr/bin/python3", "-c", "import confluent_kafka")) {
            starts.add(() -> startProcess(
                    List.of(LIBRDKAFKA_COPIER.toString(), "librdkafka", cluster.bootstrap(), "copiers", SOURCE, COPY)));
        }
        starts.forEach(start -> copiers.add(start.get()));
        try (var reader = reader()) {
            for (int kill = 1; kill <= KILLS; kill++) {
                readUntil(reader, (long) RECORDS * kill / (KILLS + 1));
                if (random.nextBoolean()) {
                    BrokerProcess broker = cluster.broker(1 + random.nextInt(3));
                    broker.kill9();
                    readUntil(reader, Math.min(copied + 1, RECORDS));
                    broker.start();
                } else {
                    int copier = random.nextInt(copiers.size());
                    copiers.get(copier).close();
                    copiers.set(copier, starts.get(copier).get());
                }
            }
            readUntil(reader, RECORDS);
        }
        System.out.printf("CopierIT: %d records copied by %d programs, %d kills%n", copied, copiers.size(), KILLS);
    }

    private void fill() throws Exception {
        try (Admin admin = cluster.admin()) {
            Map<String, String> settings = Map.of("min.insync.replicas", "2");
            admin.createTopics(List.of(
                            new NewTopic(SOURCE, PARTITIONS, (short) 3).configs(settings),
                            new NewTopic(COPY, PARTITIONS, (short) 3).configs(settings)))
                    .all()
                    .get();
            awaitLeaders(admin);
        }
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (var producer = KafkaClients.at(cluster.bootstrap()).producer()) {
            for (int i = 0; i < RECORDS; i++) {
                var record = new ProducerRecord<String, String>(SOURCE, i % PARTITIONS, null, "" + i / PARTITIONS);
                Future<?> unused = producer.send(record, (metadata, error) -> failure.compareAndSet(null, error));
            }
        }
        assertThat(failure.get()).isNull();
    }

    /** A broker that becomes the leader between a producer's first two batches never accepts the first. */
    private static void awaitLeaders(Admin admin) {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            var end = Map.of(new TopicPartition(SOURCE, partition), OffsetSpec.latest());
            Awaitility.await()
                    .atMost(Limits.HANG)
                    .ignoreExceptions()
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> admin.listOffsets(end).all().get());
        }
    }

    private KafkaConsumer<String, String> reader() {
        var reader = KafkaClients.at(cluster.bootstrap()).readCommitted().consumer();
        List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(COPY, partition))
                .toList();
        reader.assign(all);
        reader.seekToBeginning(all);
        return reader;
    }

    /** Reads until so many records are copied, and fails on one that is not the next of its partition. */
    private void readUntil(KafkaConsumer<String, String> reader, long total) {
        long deadline = System.nanoTime() + Limits.HANG.toNanos();
        while (copied < total) {
            for (ConsumerRecord<String, String> record : reader.poll(Duration.ofMillis(200))) {
                long expected = next[record.partition()]++;
                if (Long.parseLong(record.value()) != expected) {
                    fail("expected record %d and read %s", expected, record);
                }
                copied++;
                deadline = System.nanoTime() + Limits.HANG.toNanos();
            }
            if (System.nanoTime() > deadline) {
                fail("nothing is copied any more after %d records: %s", copied, directory);
            }
        }
    }

    private AutoCloseable start(String version) {
        return JavaProcess.start(
                "copier " + version,
                directory.resolve(version + ".out"),
                List.of("-Xmx256m", Log4j.option(directory)),
                ClassPaths.kafkaClients(version),
                List.of(Copier.class.getName(), version, cluster.bootstrap(), "copiers", SOURCE, COPY));
    }

    private AutoCloseable startProcess(List<String> command) {
        try {
            Process process =
                    NativeCommand.start(Map.of(), directory.resolve("librdkafka.out"), command.toArray(String[]::new));
            return () -> process.destroyForcibly().waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
