package io.moldau.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.process.CpuTime;
import io.moldau.process.Limits;
import io.moldau.process.ResidentMemory;
import io.moldau.protocol.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** Brokers of one kind, and what loads from kafka-clients in this process cost them. Used by one thread. */
final class MeasuredCluster implements AutoCloseable {

    /**
     * One run.
     *
     * @param cpu of all brokers and their ZooKeeper
     * @param clientCpuSeconds of this process
     * @param requests that the producers have sent
     * @param latencyMicros from when a record was due until its acknowledgement; empty for consumers
     */
    record Run(
            double gigabytes,
            double seconds,
            ThreadTimes cpu,
            double clientCpuSeconds,
            double requests,
            Histogram latencyMicros,
            long residentBytes) {

        double cpuSeconds() {
            return cpu.seconds();
        }
    }

    /** More than fit into a batch, so that compression finds no value twice. */
    private static final int DISTINCT_VALUES = 4_096;

    private final ThreeBrokers brokers;
    private final Map<String, Object> client = new HashMap<>();
    private final Admin admin;
    private int topics;

    /**
     * Starts the brokers, and waits until all are in the cluster.
     *
     * @param more settings of the brokers; with {@code security.inter.broker.protocol=SSL} all connections have TLS 1.3
     * @param checkout see {@link ThreeBrokers}
     */
    MeasuredCluster(Mode mode, int count, Map<String, String> more, @Nullable Path checkout) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "auto.create.topics.enable", "false",
                "log.segment.delete.delay.ms", "50",
                "log.initial.task.delay.ms", "100",
                "min.insync.replicas", Integer.toString(Math.min(2, count))));
        settings.putAll(more);
        if ("SSL".equals(more.get("security.inter.broker.protocol"))) {
            TestAuthority authority = new TestAuthority("Benchmarks");
            settings.putAll(authority.trust());
            settings.putAll(TestAuthority.key(authority.issue("CN=broker")));
            client.putAll(authority.trust());
            client.putAll(Map.of("security.protocol", "SSL", "ssl.enabled.protocols", "TLSv1.3"));
        }
        brokers = new ThreeBrokers(mode, count, settings, checkout);
        brokers.launchAll();
        client.put("bootstrap.servers", brokers.bootstrap());
        admin = Admin.create(client(Map.of("default.api.timeout.ms", Limits.HANG_MS, "reconnect.backoff.max.ms", 200)));
        await(
                "all brokers of " + mode,
                () -> admin.describeCluster().nodes().get().size() == count);
    }

    private static void await(String what, Callable<Boolean> condition) {
        Awaitility.await(what)
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    /** The settings of a client of these brokers. */
    Map<String, Object> client(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(more);
        return settings;
    }

    ThreeBrokers brokers() {
        return brokers;
    }

    /** Creates a topic with a replica on every broker; returns its name. */
    String createTopic(int partitions, Map<String, String> settings) throws Exception {
        String topic = "load-" + topics++;
        admin.createTopics(List.of(
                        new NewTopic(topic, partitions, (short) brokers.ids().size()).configs(settings)))
                .all()
                .get();
        return topic;
    }

    /** Writes to a new topic, and deletes it. */
    Run produce(Workload load) throws Exception {
        String topic = createTopic(
                load.partitions(),
                load.variant() == Workload.Variant.FLUSHED ? Map.of("flush.messages", "1") : Map.of());
        Run run = produce(topic, load);
        deleteTopic(topic);
        return run;
    }

    /** Returns when the files are gone, so that no later run pays for them. */
    void deleteTopic(String topic) throws Exception {
        admin.deleteTopics(List.of(topic)).all().get();
        for (int id : brokers.ids()) {
            await("the deletion of " + topic, () -> {
                try (Stream<Path> logs = Files.list(brokers.data(id))) {
                    return logs.noneMatch(
                            log -> String.valueOf(log.getFileName()).startsWith(topic + "-"));
                }
            });
        }
    }

    Run produce(String topic, Workload load) throws IOException {
        List<KafkaProducer<byte[], byte[]>> producers =
                Stream.generate(() -> producer(load)).limit(load.producers()).toList();
        try {
            // Connections, producer ids and the first files are not part of the run.
            for (int i = 0; i < Math.max(load.partitions(), producers.size()); i++) {
                Future<?> unused = producers
                        .get(i % producers.size())
                        .send(new ProducerRecord<>(topic, i % load.partitions(), null, new byte[1]));
            }
            producers.forEach(KafkaProducer::flush);
            List<byte[]> values =
                    load.variant() == Workload.Variant.LZ4_TEXT || load.variant() == Workload.Variant.ZSTD_TEXT
                            ? events(load.recordBytes())
                            : values(load.recordBytes());
            Histogram latency = new ConcurrentHistogram(3);
            return measure(
                    load.megabytes(),
                    latency,
                    () -> requests(producers),
                    () -> send(producers, topic, load, values, latency));
        } finally {
            producers.forEach(KafkaProducer::close);
        }
    }

    private KafkaProducer<byte[], byte[]> producer(Workload load) {
        return new KafkaProducer<>(
                client(Map.ofEntries(
                        Map.entry("batch.size", load.batchBytes()),
                        Map.entry("buffer.memory", (load.producers() == 1 ? 32 : 4) << 20),
                        Map.entry("retry.backoff.ms", 20),
                        Map.entry(
                                "compression.type",
                                switch (load.variant()) {
                                    case LZ4, LZ4_TEXT -> "lz4";
                                    case ZSTD_TEXT -> "zstd";
                                    default -> "none";
                                }))),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    /** Random capital letters, like those of kafka-producer-perf-test. */
    private static List<byte[]> values(int bytes) {
        SplittableRandom random = new SplittableRandom(1);
        List<byte[]> values =
                Stream.generate(() -> new byte[bytes]).limit(DISTINCT_VALUES).toList();
        for (byte[] value : values) {
            for (int i = 0; i < bytes; i++) {
                value[i] = (byte) random.nextInt('A', 'Z' + 1);
            }
        }
        return values;
    }

    private static List<byte[]> events(int bytes) {
        SplittableRandom random = new SplittableRandom(1);
        return Stream.generate(() -> {
                    StringBuilder text = new StringBuilder();
                    while (text.length() < bytes) {
                        text.append("{\"customer\":%d,\"article\":\"A-%d\",\"quantity\":%d,\"status\":\"accepted\"},"
                                .formatted(random.nextInt(100_000), random.nextInt(1_000), random.nextInt(10)));
                    }
                    return text.substring(0, bytes).getBytes(UTF_8);
                })
                .limit(DISTINCT_VALUES)
                .toList();
    }

    private static void send(
            List<KafkaProducer<byte[], byte[]>> producers,
            String topic,
            Workload load,
            List<byte[]> values,
            Histogram latency) {
        long startNs = System.nanoTime();
        for (int i = 0; i < load.records(); i++) {
            long dueNs =
                    load.megabytesPerSecond() == 0 ? System.nanoTime() : waitUntil(startNs + load.dueMs(i) * 1_000_000);
            byte[] key = load.variant() == Workload.Variant.KEYED
                    ? Integer.toString(i).getBytes(UTF_8)
                    : null;
            Future<?> unused = producers
                    .get(i % producers.size())
                    .send(new ProducerRecord<>(topic, key, values.get(i % values.size())), (written, error) -> {
                        if (error == null) {
                            latency.recordValue((System.nanoTime() - dueNs) / 1_000);
                        }
                    });
        }
        producers.forEach(KafkaProducer::flush);
        assertThat(latency.getTotalCount()).as("acknowledged records").isEqualTo(load.records());
    }

    private static long waitUntil(long dueNs) {
        while (System.nanoTime() < dueNs) {
            LockSupport.parkNanos(dueNs - System.nanoTime());
        }
        return dueNs;
    }

    private static double requests(List<KafkaProducer<byte[], byte[]>> producers) {
        return producers.stream()
                .flatMap(producer -> producer.metrics().values().stream())
                .filter(metric -> metric.metricName().group().equals("producer-metrics")
                        && metric.metricName().name().equals("request-total"))
                .mapToDouble(metric -> (Double) metric.metricValue())
                .sum();
    }

    /** Each consumer reads all that {@code written} has put into the topic, on a thread of its own. */
    Run consume(String topic, Workload written, int consumers) throws IOException {
        return measure(
                written.megabytes() * consumers,
                new Histogram(1),
                () -> 0,
                () -> Stream.generate(() -> CompletableFuture.runAsync(
                                () -> read(topic, written), task -> new Thread(task).start()))
                        .limit(consumers)
                        .toList()
                        .forEach(CompletableFuture::join));
    }

    private void read(String topic, Workload written) {
        // To close, a consumer waits for its last fetch.
        Map<String, Object> settings = client(Map.of("auto.offset.reset", "earliest", "fetch.max.wait.ms", 5));
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(IntStream.range(0, written.partitions())
                    .mapToObj(partition -> new TopicPartition(topic, partition))
                    .toList());
            for (int read = 0; read < written.records(); ) {
                int polled = consumer.poll(Limits.HANG).count();
                assertThat(polled).as("records after %d", read).isPositive();
                read += polled;
            }
        }
    }

    /** A run without any load. */
    Run idle(Duration duration) throws IOException {
        return measure(0, new Histogram(1), () -> 0, () -> waitUntil(System.nanoTime() + duration.toNanos()));
    }

    private Run measure(int megabytes, Histogram latency, DoubleSupplier requests, Runnable load) throws IOException {
        double requestsBefore = requests.getAsDouble();
        List<Long> self = List.of(ProcessHandle.current().pid());
        double clientBefore = CpuTime.secondsOf(self);
        ThreadTimes before = ThreadTimes.of(brokers.pids());
        long startNs = System.nanoTime();
        load.run();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        ThreadTimes cpu = ThreadTimes.of(brokers.pids()).since(before);
        double clientSeconds = CpuTime.secondsOf(self) - clientBefore;
        long resident = 0;
        for (int id : brokers.ids()) {
            resident += ResidentMemory.bytes(brokers.pid(id));
        }
        return new Run(
                megabytes / 1e3,
                seconds,
                cpu,
                clientSeconds,
                requests.getAsDouble() - requestsBefore,
                latency,
                resident);
    }

    @Override
    public void close() throws IOException {
        admin.close();
        brokers.close();
    }
}
