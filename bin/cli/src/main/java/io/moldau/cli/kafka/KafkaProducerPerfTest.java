package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.perf.Load;
import io.moldau.cli.perf.Measurement;
import io.moldau.config.ProducerConfig;
import io.moldau.config.file.TextFile;
import io.moldau.producer.Producer;
import io.moldau.producer.Producers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-producer-perf-test}: {@code moldau perf produce} with Kafka's options and output. */
@Command(
        description = {
            "Measures how fast records are written, with the options of Kafka's tool.",
            "With a limited throughput the latency of a record counts from when it was due."
        })
public final class KafkaProducerPerfTest implements Callable<Integer> {

    private static final double MIB = 1 << 20;
    private static final int REPORT_SECONDS = 5;

    /** What to write: exactly one. */
    static final class Payload {
        @Option(names = "--record-size", paramLabel = "<bytes>", description = "Random letters of this size")
        private @Nullable Integer size;

        @Option(names = "--payload-file", paramLabel = "<file>", description = "Random lines of this file")
        private @Nullable Path file;

        @SuppressWarnings("UnusedVariable") // the default when the others are not given
        @Option(names = "--payload-monotonic", description = "The numbers from 0")
        private boolean numbers;
    }

    @ArgGroup(multiplicity = "1")
    private Payload payload = new Payload();

    @Option(
            names = "--payload-delimiter",
            paramLabel = "<pattern>",
            description = "With --payload-file: what separates the values (default: a line end)")
    private String delimiter = "\\n";

    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "Topic to write to")
    private String topic = "";

    @Option(names = "--num-records", required = true, paramLabel = "<n>", description = "How many records to write")
    private long records;

    @Option(
            names = "--throughput",
            required = true,
            paramLabel = "<n>",
            description = "Records per second; -1 for no limit")
    private double throughput;

    @Option(
            names = "--producer-props",
            arity = "1..*",
            paramLabel = "<key=value>",
            description = "Producer properties, bootstrap.servers among them")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Option(names = "--producer.config", paramLabel = "<file>", description = "A file of producer properties")
    private @Nullable String file;

    @Option(names = "--print-metrics", description = "Print the producer's metrics at the end")
    private boolean printMetrics;

    @Option(
            names = "--transactional-id",
            paramLabel = "<id>",
            description = "With --transaction-duration-ms: the producer's transactional.id")
    private String transactionalId = "performance-producer-default-transactional-id";

    @Option(
            names = "--transaction-duration-ms",
            paramLabel = "<ms>",
            description = "Write in transactions, and commit each after this time")
    private long transactionMs;

    private final Console console;

    /** A command that prints to {@code console}. */
    public KafkaProducerPerfTest(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        if (file == null && properties.isEmpty()) {
            throw new Failure("Either --producer-props or --producer.config must be specified.");
        }
        if (records < 1 || throughput == 0) {
            throw new Failure("--num-records must be at least 1, and --throughput positive, or -1 for no limit");
        }
        Map<String, String> all = KafkaCommand.read(file, console);
        all.putAll(properties);
        all.putIfAbsent("client.id", "perf-producer-client");
        if (transactionMs > 0) {
            all.put("transactional.id", transactionalId);
        }
        Load load = new Load(topic, records, values(), Math.max(0, throughput), Math.max(0, transactionMs));
        try (Producer<byte[], byte[]> producer =
                Producers.open(ProducerConfig.of(all), (name, key) -> key, (name, value) -> value)) {
            printTotal(load.run(producer, REPORT_SECONDS, this::printWindow));
            if (printMetrics) {
                ClientMetrics.print(producer.metrics(), console.out());
            }
        }
        return 0;
    }

    private LongFunction<byte[]> values() {
        if (payload.size != null) {
            if (payload.size < 1 || payload.size > Load.MAX_BYTES) {
                throw new Failure("--record-size must be from 1 to " + Load.MAX_BYTES);
            }
            return Load.letters(payload.size);
        }
        if (payload.file == null) {
            return number -> Long.toString(number).getBytes(StandardCharsets.UTF_8);
        }
        console.out().println("Reading payloads from: " + payload.file.toAbsolutePath());
        String text = TextFile.decode(payload.file.toString(), TextFile.bytes(payload.file, Load.MAX_BYTES));
        List<byte[]> values = Arrays.stream(text.split(delimiter.equals("\\n") ? "\r?\n" : delimiter, 0))
                .map(value -> value.getBytes(StandardCharsets.UTF_8))
                .toList();
        console.out().println("Number of messages read: " + values.size());
        if (text.isEmpty() || values.isEmpty()) {
            throw new Failure(payload.file + " has no values");
        }
        SplittableRandom random = new SplittableRandom();
        return number -> values.get(random.nextInt(values.size()));
    }

    private void printWindow(Measurement window) {
        long count = window.latencies().getTotalCount();
        console.out()
                .printf(
                        Locale.ROOT,
                        "%d records sent, %.1f records/sec (%.2f MB/sec), %.1f ms avg latency, %.1f ms max latency.%n",
                        count,
                        window.perSecond(count),
                        window.perSecond(window.bytes()) / MIB,
                        window.latencies().getMean() / 1e6,
                        window.latencyMs(100));
        console.out().flush();
    }

    private void printTotal(Measurement total) {
        long count = total.latencies().getTotalCount();
        console.out()
                .printf(
                        Locale.ROOT,
                        "%d records sent, %f records/sec (%.2f MB/sec), %.2f ms avg latency, %.2f ms max latency,"
                                + " %d ms 50th, %d ms 95th, %d ms 99th, %d ms 99.9th.%n",
                        count,
                        total.perSecond(count),
                        total.perSecond(total.bytes()) / MIB,
                        total.latencies().getMean() / 1e6,
                        total.latencyMs(100),
                        (long) total.latencyMs(50),
                        (long) total.latencyMs(95),
                        (long) total.latencyMs(99),
                        (long) total.latencyMs(99.9));
    }
}
