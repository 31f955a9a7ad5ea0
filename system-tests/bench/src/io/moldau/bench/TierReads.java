package io.moldau.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.process.BrokerFixture;
import io.moldau.process.ClassPaths;
import io.moldau.process.Minio;
import io.moldau.process.NativeCommand;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.utils.Utils;

/** The part {@code read} of {@link TierCost}. Each round reads a topic of its own, so that no cache has its records. */
final class TierReads {
    private static final int PARTITIONS = Integer.getInteger("moldau.partitions", 1);
    private static final int MEGABYTES = Integer.getInteger("moldau.megabytes", 400);
    private static final int SEGMENT_MB = Integer.getInteger("moldau.segment.mb", 64);
    private static final int WARM_UPS = Integer.getInteger("moldau.warm.ups", 1);
    private static final int READ_RATE = Integer.getInteger("moldau.read.mb.per.s", 0);
    private static final int TOPICS = WARM_UPS + TierCost.ROUNDS;
    private static final long RECORDS = MEGABYTES * 1_000_000L / TieredCluster.RECORD_BYTES / PARTITIONS * PARTITIONS;
    private static final String LIVE = "live";
    private static final long RECORD_INTERVAL_NS = 1_000_000;
    private static final int QUIET_SECONDS = 3;

    private record Round(double megabytesPerSecond, double quietP99Ms, double p99Ms) {}

    private TierReads() {}

    static void run() throws Exception {
        List<Round> moldau;
        String requests;
        try (Minio minio = new Minio("TierCost");
                DelayingProxy proxy = new DelayingProxy(minio.port(), TierCost.DELAY_MS);
                var cluster = new TieredCluster(Mode.MOLDAU_ZOOKEEPER, 1, minio.settings("bench", proxy.port()))) {
            fill(cluster);
            requests = "requests per GB to upload: " + perGigabyte(proxy.takeCounts());
            moldau = measure(cluster);
            requests += "; to read: " + perGigabyte(proxy.takeCounts());
        }
        List<Round> kafka;
        Path directory = Files.createDirectories(BrokerFixture.freshDirectory("TierCost-kafka"));
        try (var cluster = new TieredCluster(Mode.KAFKA_ZOOKEEPER, 1, kafkasStore(directory))) {
            fill(cluster);
            kafka = measure(cluster);
        } finally {
            Utils.delete(directory.toFile());
        }
        System.out.printf(
                "| %d MB in %d partitions, %d ms for each request | Moldau | Kafka |%n|---|---|---|%n",
                MEGABYTES, PARTITIONS, TierCost.DELAY_MS);
        row("MB/s of the consumer", moldau, kafka, Round::megabytesPerSecond);
        row("the producer's p99 without it, ms", moldau, kafka, Round::quietP99Ms);
        row("the producer's p99 beside it, ms", moldau, kafka, Round::p99Ms);
        row("the second p99 over the first", moldau, kafka, round -> round.p99Ms() / round.quietP99Ms());
        System.out.println(requests);
    }

    private static void row(String name, List<Round> moldau, List<Round> kafka, ToDoubleFunction<Round> figure) {
        System.out.printf("| %s | %s | %s |%n", name, Spread.of(moldau, figure), Spread.of(kafka, figure));
    }

    private static String perGigabyte(Map<String, Integer> counts) {
        return counts.entrySet().stream()
                .map(count -> String.format(
                        Locale.ROOT, "%.0f %s", count.getValue() * 1e3 / MEGABYTES / TOPICS, count.getKey()))
                .collect(Collectors.joining(", "));
    }

    private static Map<String, String> kafkasStore(Path directory) throws IOException {
        String plugin = ClassPaths.plugin("tiered");
        Path classes = Files.createDirectories(directory.resolve("classes"));
        NativeCommand.output(
                Map.of(),
                TierCost.tool("javac"),
                "-proc:none",
                "-cp",
                ClassPaths.kafka() + File.pathSeparator + plugin,
                "-d",
                classes.toString(),
                ClassPaths.oracleSource("DelayedStorage.java").toString());
        return Map.of(
                "remote.log.storage.manager.class.name", "DelayedStorage",
                "remote.log.storage.manager.class.path", classes + File.pathSeparator + plugin,
                "remote.log.metadata.manager.listener.name", "PLAINTEXT",
                "rlmm.config.remote.log.metadata.topic.replication.factor", "1",
                "rlmm.config.remote.log.metadata.topic.num.partitions", "1",
                "rsm.config.dir", directory.resolve("bucket").toString(),
                "rsm.config.delay.ms", Integer.toString(TierCost.DELAY_MS));
    }

    private static void fill(TieredCluster cluster) throws Exception {
        cluster.create(LIVE, 1, Map.of());
        for (int i = 0; i < TOPICS; i++) {
            cluster.create("old-" + i, PARTITIONS, TieredCluster.tiered(SEGMENT_MB << 20, 1));
            cluster.write("old-" + i, PARTITIONS, RECORDS, 64 << 10);
            cluster.roll("old-" + i, PARTITIONS);
        }
        for (int i = 0; i < TOPICS; i++) {
            cluster.awaitOffsets("old-" + i, PARTITIONS, OffsetSpec.earliestLocal(), RECORDS / PARTITIONS);
        }
        // Otherwise the kernel would write all that during the rounds.
        NativeCommand.output(Map.of(), "sync");
    }

    private static List<Round> measure(TieredCluster cluster) {
        List<Round> rounds = new ArrayList<>();
        try (var producer = cluster.producer(16 << 10, 0)) {
            for (int i = 0; i < TOPICS; i++) {
                double quietP99 = p99Until(
                        producer, new CompletableFuture<>().completeOnTimeout("", QUIET_SECONDS, TimeUnit.SECONDS));
                String topic = "old-" + i;
                CompletableFuture<Double> seconds = CompletableFuture.supplyAsync(
                        () -> cluster.read(topic, PARTITIONS, RECORDS, READ_RATE)
                                .seconds(),
                        task -> new Thread(task).start());
                double p99 = p99Until(producer, seconds);
                rounds.add(new Round(MEGABYTES / seconds.join(), quietP99, p99));
            }
        }
        return rounds.subList(WARM_UPS, TOPICS);
    }

    /** In milliseconds, from when each record was due. */
    private static double p99Until(KafkaProducer<byte[], byte[]> producer, Future<?> end) {
        Histogram micros = new ConcurrentHistogram(3);
        byte[] value = new byte[TieredCluster.RECORD_BYTES];
        long sent = 0;
        for (long startNs = System.nanoTime(); !end.isDone(); sent++) {
            long dueNs = startNs + sent * RECORD_INTERVAL_NS;
            while (System.nanoTime() - dueNs < 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
            }
            Future<?> unused = producer.send(new ProducerRecord<>(LIVE, value), (place, error) -> {
                if (error == null) {
                    micros.recordValue((System.nanoTime() - dueNs) / 1_000);
                }
            });
        }
        producer.flush();
        assertThat(micros.getTotalCount()).as("acknowledged records").isEqualTo(sent);
        return micros.getValueAtPercentile(99) / 1e3;
    }
}
