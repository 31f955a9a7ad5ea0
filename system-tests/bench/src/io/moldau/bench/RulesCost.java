package io.moldau.bench;

import io.moldau.process.Cluster;
import io.moldau.process.CpuTime;
import io.moldau.process.MoldauCommand;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the processor time of the invariants: that of three brokers with them, minus that of the same processes
 * without them. Every partition has three replicas; a varying number of partitions gets one record in each sample. The
 * JIT compilers do not count: they are still busy after so short a warm-up.
 */
final class RulesCost {
    private static final int PARTITIONS = Integer.getInteger("moldau.partitions", 10_000);
    private static final int PARTITIONS_PER_TOPIC = Math.min(PARTITIONS, 1_000);
    private static final String WRITTEN = System.getProperty("moldau.written", "0,1000");
    private static final int SECONDS = Integer.getInteger("moldau.seconds", 60);
    private static final int INTERVAL_MS = 2_000;
    private static final int WARM_UP_INTERVAL_MS = 100;

    /** The first samples after a change of the interval carry all rows. */
    private static final int SETTLE_SECONDS = 4;

    private final Cluster cluster;
    private final KafkaProducer<byte[], byte[]> producer;

    private RulesCost(Cluster cluster, KafkaProducer<byte[], byte[]> producer) {
        this.cluster = cluster;
        this.producer = producer;
    }

    public static void main(String[] args) throws Exception {
        try (Cluster cluster = Cluster.start(
                        "RulesCost",
                        broker -> broker.asInProduction().with("zookeeper.session.timeout.ms", "40000"),
                        1,
                        2,
                        3);
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrap(), "linger.ms", INTERVAL_MS),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            new RulesCost(cluster, producer).run();
        }
    }

    private void run() throws IOException, InterruptedException {
        for (int topic = 0; topic < PARTITIONS / PARTITIONS_PER_TOPIC; topic++) {
            moldau("topic", "create", "topic-" + topic, "-p", Integer.toString(PARTITIONS_PER_TOPIC), "-r", "3");
        }
        System.out.print(moldau("invariants", "--wait", "600"));
        System.out.println("partitions\twritten\tbroker\twith_%\twithout_%\tcost_%");
        for (int written :
                Stream.of(WRITTEN.split(",", -1)).map(Integer::valueOf).toList()) {
            measure(WARM_UP_INTERVAL_MS, written);
            double[] with = measure(INTERVAL_MS, written);
            moldau("invariants", "--wait", "600");
            double[] without = measure(0, written);
            for (int i = 0; i < with.length; i++) {
                System.out.printf(
                        Locale.ROOT,
                        "%d\t%d\t%d\t%.2f\t%.2f\t%.2f%n",
                        PARTITIONS,
                        written,
                        i + 1,
                        with[i],
                        without[i],
                        with[i] - without[i]);
            }
        }
    }

    /** The percent of a core that each broker uses. */
    private double[] measure(int intervalMs, int written) throws IOException, InterruptedException {
        moldau("config", "set", "--broker-defaults", "moldau.rules.interval.ms=" + intervalMs);
        write(written, SETTLE_SECONDS);
        double[] before = cpuSeconds();
        long startNs = System.nanoTime();
        write(written, SECONDS);
        double[] after = cpuSeconds();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        return IntStream.range(0, before.length)
                .mapToDouble(i -> 100 * (after[i] - before[i]) / seconds)
                .toArray();
    }

    private double[] cpuSeconds() throws IOException {
        double[] seconds = new double[cluster.ids().size()];
        for (int id : cluster.ids()) {
            seconds[id - 1] = CpuTime.secondsWithoutCompilers(cluster.broker(id).pid());
        }
        return seconds;
    }

    private void write(int partitions, int seconds) throws InterruptedException {
        long startNs = System.nanoTime();
        for (long dueMs = INTERVAL_MS; dueMs <= TimeUnit.SECONDS.toMillis(seconds); dueMs += INTERVAL_MS) {
            for (int i = 0; i < partitions; i++) {
                var unused = producer.send(new ProducerRecord<>(
                        "topic-" + i / PARTITIONS_PER_TOPIC, i % PARTITIONS_PER_TOPIC, null, new byte[1]));
            }
            producer.flush();
            TimeUnit.NANOSECONDS.sleep(startNs + TimeUnit.MILLISECONDS.toNanos(dueMs) - System.nanoTime());
        }
    }

    private String moldau(String... command) {
        return MoldauCommand.run(cluster.bootstrap(), 0, command);
    }
}
