package io.moldau.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.CpuTime;
import io.moldau.process.NativeCommand;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures searches of one topic on three brokers, each as a whole shell command. The records are uncompressed JSON of
 * 1 kB. Each run must find exactly the records that were planted.
 */
final class ScanTime {
    private static final int PARTITIONS = 6;
    private static final int RECORD_BYTES = 1_000;
    private static final int CUSTOMERS = 10_007;
    private static final int WANTED = 42;

    /** The slowed broker runs for 50 ms of each second, which keeps its session and its place in the ISR. */
    private static final String SLOW_DOWN = "while :; do sleep 0.05; kill -STOP $0; sleep 0.95; kill -CONT $0; done";

    private final Cluster cluster;
    private final int records;

    private ScanTime(Cluster cluster, int records) {
        this.cluster = cluster;
        this.records = records;
    }

    /** Arguments: the size of the topic in megabytes, then how many rounds. */
    public static void main(String[] args) throws Exception {
        int megabytes = args.length > 0 ? Integer.parseInt(args[0]) : 5_000;
        try (Cluster cluster = Cluster.start("ScanTime", BrokerProcess::asInProduction, 1, 2, 3)) {
            try {
                ScanTime benchmark = new ScanTime(cluster, megabytes * (1_000_000 / RECORD_BYTES));
                benchmark.fill();
                benchmark.measureAll(args.length > 1 ? Integer.parseInt(args[1]) : 3);
            } finally {
                for (int id : cluster.ids()) {
                    cluster.broker(id).kill9();
                    NativeCommand.output(
                            Map.of(), "rm", "-r", cluster.broker(id).data().toString());
                }
            }
        }
    }

    private void fill() throws Exception {
        RandomGenerator random = new SplittableRandom(1);
        List<byte[]> values = IntStream.range(0, CUSTOMERS)
                .mapToObj(customer -> order(customer, random))
                .toList();
        try (Admin admin = cluster.admin();
                var producer = new KafkaProducer<>(
                        Map.of(
                                "bootstrap.servers",
                                cluster.bootstrap(),
                                "batch.size",
                                500_000,
                                "linger.ms",
                                100,
                                "max.in.flight.requests.per.connection",
                                1),
                        new ByteArraySerializer(),
                        new ByteArraySerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", PARTITIONS, (short) 3)))
                    .all()
                    .get();
            for (int i = 0; i < records; i++) {
                // The count notices a record that fails.
                Future<?> unused =
                        producer.send(new ProducerRecord<>("orders", i % PARTITIONS, null, values.get(i % CUSTOMERS)));
            }
        }
    }

    private static byte[] order(int customer, RandomGenerator random) {
        String end = "{}],\"query\":\"customer=" + customer + "&source=web\"}";
        StringBuilder json = new StringBuilder("{\"items\":[");
        while (json.length() < RECORD_BYTES - 100) {
            json.append("{\"product\":\"%x\",\"amount\":%d},".formatted(random.nextLong(), random.nextInt(1_000)));
        }
        return (json + " ".repeat(RECORD_BYTES - json.length() - end.length()) + end).getBytes(UTF_8);
    }

    private void measureAll(int rounds) throws Exception {
        long matches =
                IntStream.range(0, records).filter(i -> i % CUSTOMERS == WANTED).count();
        String pattern = "'customer=" + WANTED + "&'";
        String grep = "\"$MOLDAU\" topic grep orders ";
        System.out.println("run\tseconds\tbrokers_cpu_s");
        measure("topic count, cold JVMs", "\"$MOLDAU\" topic count orders", records);
        for (int round = 0; round < rounds; round++) {
            measure("topic grep", grep + pattern + " | wc -l", matches);
            // librdkafka idles for up to a second whenever its queue is full, so it gets a large one.
            measure(
                    "kcat | grep",
                    "kcat -C -q -e -b $MOLDAU_BOOTSTRAP -t orders -X queued.max.messages.kbytes=2000000 -X queued.min.messages=2000000 | LC_ALL=C grep "
                            + pattern + " | wc -l",
                    matches);
            measureSlowed("one broker slowed, speculation", grep + pattern + " | wc -l", matches);
            measureSlowed("one broker slowed, no speculation", grep + pattern + " --no-speculation | wc -l", matches);
        }
        measure("topic grep, regular expression", grep + "'customer=" + WANTED + "\\b' | wc -l", matches);
    }

    private void measureSlowed(String name, String command, long expected) throws Exception {
        BrokerProcess slowed = cluster.broker(3);
        Process signals = new ProcessBuilder("sh", "-c", SLOW_DOWN, Long.toString(slowed.pid())).start();
        try {
            measure(name, command, expected);
        } finally {
            signals.destroyForcibly().waitFor();
            slowed.resume();
        }
    }

    private void measure(String name, String command, long expected) throws IOException {
        List<Long> pids =
                cluster.ids().stream().map(id -> cluster.broker(id).pid()).toList();
        Map<String, String> environment = Map.of(
                "MOLDAU",
                System.getProperty("moldau.launcher"),
                "MOLDAU_BOOTSTRAP",
                cluster.broker(1).bootstrap());
        double cpuBefore = CpuTime.secondsOf(pids);
        long startNs = System.nanoTime();
        String output = NativeCommand.output(environment, "sh", "-c", command);
        System.out.printf(
                Locale.ROOT,
                "%s\t%.1f\t%.1f%n",
                name,
                (System.nanoTime() - startNs) / 1e9,
                CpuTime.secondsOf(pids) - cpuBefore);
        assertThat(output.lines().map(String::strip)).as(command).endsWith(Long.toString(expected));
    }
}
