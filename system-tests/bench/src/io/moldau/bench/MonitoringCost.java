package io.moldau.bench;

import io.moldau.compat.JmxExporter;
import io.moldau.compat.PrometheusText;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.CpuTime;
import io.moldau.process.Ports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures what it costs to look at a broker with many partitions: scrapes of its MBeans through the JMX exporter,
 * scrapes of Moldau's own port, the command line, and a steady load with and without a scrape every five seconds.
 * Apache Kafka 3.9.2 and Moldau in turn, one line per figure. Processor time is that of the broker, or of the command.
 */
final class MonitoringCost {

    private static final int PARTITIONS = Integer.getInteger("moldau.partitions", 10_000);
    private static final int PARTITIONS_PER_TOPIC = 1_000;
    private static final int RECORDS_PER_SECOND = Integer.getInteger("moldau.records.per.second", 1_000);
    private static final int SECONDS = Integer.getInteger("moldau.seconds", 30);
    private static final int SCRAPES = 5;
    private static final int SCRAPE_INTERVAL_S = 5;
    private static final int MAX_LATENCY_US = 60_000_000;

    private final BrokerProcess broker;
    private final JmxExporter exporter = new JmxExporter();
    private final int httpPort = Ports.free();

    private MonitoringCost(BrokerKind kind) {
        Path directory = BrokerFixture.freshDirectory("MonitoringCost-" + kind);
        broker = new BrokerProcess(kind, directory)
                .with("offsets.topic.num.partitions", "1")
                .withPatience(Duration.ofMinutes(10))
                .withJvmOptions(
                        "-Xms2G", "-Xmx2G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", exporter.jvmOption(directory));
        if (kind == BrokerKind.MOLDAU) {
            broker.with("moldau.http.port", Integer.toString(httpPort));
        }
    }

    /** Arguments: which brokers (default: both). */
    public static void main(String[] args) throws Exception {
        List<BrokerKind> kinds = args.length == 0
                ? List.of(BrokerKind.KAFKA, BrokerKind.MOLDAU)
                : Arrays.stream(args)
                        .map(name -> BrokerKind.valueOf(name.toUpperCase(Locale.ROOT)))
                        .toList();
        System.out.println("broker\twhat\tseconds\tcpu_s\tdetails");
        for (BrokerKind kind : kinds) {
            new MonitoringCost(kind).run();
        }
    }

    private void run() throws Exception {
        try (broker) {
            broker.start();
            createTopics();
            scrape("JMX exporter", exporter.port());
            if (broker.kind() == BrokerKind.MOLDAU) {
                scrape("/metrics", httpPort);
            }
            command("topic", "list");
            command("cluster", "health");
            load("load", 0);
            load("load, JMX exporter", exporter.port());
            if (broker.kind() == BrokerKind.MOLDAU) {
                load("load, /metrics", httpPort);
            }
        }
    }

    private void createTopics() throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "request.timeout.ms",
                600_000,
                "default.api.timeout.ms",
                600_000))) {
            for (int i = 0; i < PARTITIONS / PARTITIONS_PER_TOPIC; i++) {
                admin.createTopics(List.of(new NewTopic("topic-" + i, PARTITIONS_PER_TOPIC, (short) 1)))
                        .all()
                        .get();
            }
        }
        TimeUnit.SECONDS.sleep(SCRAPE_INTERVAL_S);
    }

    private double cpu() throws IOException {
        return CpuTime.secondsOf(List.of(broker.pid()));
    }

    private void print(String what, double seconds, double cpu, String details) {
        System.out.printf(Locale.ROOT, "%s\t%s\t%.2f\t%.2f\t%s%n", broker.kind(), what, seconds, cpu, details);
    }

    /** The first scrapes also compile the code; the last one counts. */
    private void scrape(String what, int port) throws IOException {
        for (int i = 0; i < SCRAPES; i++) {
            double cpuBefore = cpu();
            long startNs = System.nanoTime();
            int length = PrometheusText.fetch(port).length();
            double seconds = (System.nanoTime() - startNs) / 1e9;
            if (i == 0 || i == SCRAPES - 1) {
                print(what + " #" + (i + 1), seconds, cpu() - cpuBefore, length / 1_000 + " kB");
            }
        }
    }

    private void command(String... command) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(List.of(
                "bash",
                "-c",
                "TIMEFORMAT='%R %U %S'; time \"$@\" >/dev/null",
                "moldau",
                "java",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                ClassPaths.moldau(),
                "io.moldau.cli.Moldau"));
        line.addAll(List.of(command));
        line.addAll(List.of("--bootstrap", broker.bootstrap()));
        Process process = new ProcessBuilder(line).redirectErrorStream(true).start();
        String[] output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).split("\n", -1);
        String[] times = output[output.length - 2].split(" ", -1);
        print(
                "moldau " + String.join(" ", command),
                Double.parseDouble(times[0]),
                Double.parseDouble(times[1]) + Double.parseDouble(times[2]),
                "exit " + process.waitFor());
    }

    /** @param port scraped while the load runs; 0 for none */
    private void load(String what, int port) throws Exception {
        ConcurrentHistogram latencies = new ConcurrentHistogram(MAX_LATENCY_US, 3);
        ScheduledExecutorService scrapes = Executors.newSingleThreadScheduledExecutor();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.bootstrap(), "acks", "all"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            send(producer, new ConcurrentHistogram(MAX_LATENCY_US, 3), SECONDS / 3);
            if (port != 0) {
                var unused = scrapes.scheduleAtFixedRate(
                        () -> PrometheusText.fetch(port), 0, SCRAPE_INTERVAL_S, TimeUnit.SECONDS);
            }
            double cpuBefore = cpu();
            send(producer, latencies, SECONDS);
            print(
                    what,
                    SECONDS,
                    cpu() - cpuBefore,
                    "p50 %.2f ms, p99 %.2f ms, max %.1f ms"
                            .formatted(
                                    latencies.getValueAtPercentile(50) / 1e3,
                                    latencies.getValueAtPercentile(99) / 1e3,
                                    latencies.getMaxValue() / 1e3));
        } finally {
            scrapes.shutdownNow();
        }
    }

    private static void send(KafkaProducer<byte[], byte[]> producer, ConcurrentHistogram latencies, int seconds)
            throws InterruptedException {
        byte[] value = new byte[1_000];
        long startNs = System.nanoTime();
        for (int i = 0; i < seconds * RECORDS_PER_SECOND; i++) {
            long dueNs = startNs + i * 1_000_000_000L / RECORDS_PER_SECOND;
            long waitNs = dueNs - System.nanoTime();
            if (waitNs > 0) {
                TimeUnit.NANOSECONDS.sleep(waitNs);
            }
            var unused = producer.send(
                    new ProducerRecord<>("topic-0", i % 10, null, value),
                    (stored, error) ->
                            latencies.recordValue(Math.min(MAX_LATENCY_US, (System.nanoTime() - dueNs) / 1_000)));
        }
        producer.flush();
    }
}
