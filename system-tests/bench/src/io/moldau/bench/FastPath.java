package io.moldau.bench;

import io.moldau.bench.MeasuredCluster.Run;
import io.moldau.bench.Workload.Variant;
import io.moldau.process.BrokerKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/**
 * Runs the same loads on Moldau and on Apache Kafka 3.9.2 in turn, and prints a Markdown table. The clients stay in
 * this JVM and reuse their values, so that they leave as much of a small machine to the brokers as they can.
 */
final class FastPath {

    private static final int PAIRS = Integer.getInteger("moldau.pairs", 5);
    private static final int IDLE_PARTITIONS = 5_000;
    private static final int KIB = 1_024;

    /** Makes one run on the brokers of one kind. */
    private interface Trial {
        Run on(BrokerKind kind) throws Exception;
    }

    private record Pair(Run moldau, Run kafka) {}

    private final MeasuredCluster moldau;
    private final MeasuredCluster kafka;

    private FastPath(MeasuredCluster moldau, MeasuredCluster kafka) {
        this.moldau = moldau;
        this.kafka = kafka;
    }

    /** Arguments: the parts to run (default: all). */
    public static void main(String[] args) throws Exception {
        System.out.println("| load | broker CPU s/GB | MB/s | p50 ms | p99 ms |\n|---|---|---|---|---|");
        for (String part : args.length == 0 ? List.of("single", "replicated", "cold", "compressed") : List.of(args)) {
            switch (part) {
                case "single" -> warm(1);
                case "replicated" -> warm(3);
                case "cold" -> cold();
                case "compressed" -> compressed();
                default -> throw new IllegalArgumentException(part + " is not single, replicated, cold or compressed");
            }
        }
    }

    private static void cold() throws Exception {
        print("3 brokers, the first 250 MB after a start", pairs(kind -> {
            try (var cluster = new MeasuredCluster(kind, 3)) {
                return cluster.produce(Workload.of(250, KIB, 16));
            }
        }));
    }

    private static void compressed() throws Exception {
        try (var kafka = new MeasuredCluster(BrokerKind.KAFKA, 1)) {
            for (boolean verifies : List.of(false, true)) {
                try (var moldau = new MeasuredCluster(
                        BrokerKind.MOLDAU,
                        1,
                        broker -> broker.with("moldau.log.verify.compressed", Boolean.toString(verifies)))) {
                    FastPath bench = new FastPath(moldau, kafka);
                    String how = verifies ? ", verified" : "";
                    Workload load = Workload.of(300, KIB, 64);
                    moldau.produce(load.with(Variant.LZ4_TEXT));
                    kafka.produce(load.with(Variant.LZ4_TEXT));
                    bench.produce("1 broker, JSON, 64 KB batches, lz4" + how, load.with(Variant.LZ4_TEXT));
                    bench.produce("1 broker, JSON, 64 KB batches, zstd" + how, load.with(Variant.ZSTD_TEXT));
                }
            }
        }
    }

    private static void warm(int brokers) throws Exception {
        try (var moldau = new MeasuredCluster(BrokerKind.MOLDAU, brokers);
                var kafka = new MeasuredCluster(BrokerKind.KAFKA, brokers)) {
            // Kafka's compiler is busy for about this long.
            for (int round = 0; round < 4; round++) {
                Workload warmUp = Workload.of(brokers == 1 ? 600 : 250, KIB, 16);
                moldau.produce(warmUp);
                kafka.produce(warmUp);
            }
            FastPath bench = new FastPath(moldau, kafka);
            if (brokers == 1) {
                bench.single();
                bench.consumers();
                bench.idlePartitions();
            } else {
                bench.replicated();
            }
        }
    }

    private void single() throws Exception {
        produce("1 broker, 1 KB, 16 KB batches", Workload.of(300, KIB, 16));
        produce("1 broker, 1 KB, 256 KB batches", Workload.of(400, KIB, 256));
        produce("1 broker, 100 B, 16 KB batches", Workload.of(100, 100, 16));
        produce("1 broker, 1 KB, 16 KB batches, lz4", Workload.of(150, KIB, 16).with(Variant.LZ4));
        List<Pair> keyed = produce(
                "1 broker, 50 producers, 100 partitions, keyed",
                Workload.of(15, 100, 16).spread(50, 100).with(Variant.KEYED));
        printFigure("the same, CPU microseconds per request", keyed, run -> run.cpuSeconds() * 1e6 / run.requests());
        for (int producers : List.of(1, 10, 100)) {
            produce(
                    "1 broker, flush.messages=1, producers: " + producers,
                    Workload.of(producers == 1 ? 20 : 50, KIB, 16)
                            .spread(producers, 6)
                            .with(Variant.FLUSHED));
        }
    }

    private void consumers() throws Exception {
        Workload written = Workload.of(250, KIB, 16);
        Map<BrokerKind, String> topics = new EnumMap<>(BrokerKind.class);
        for (BrokerKind kind : BrokerKind.values()) {
            String topic = of(kind).createTopic(written.partitions(), Map.of());
            of(kind).produce(topic, written);
            of(kind).consume(topic, written, 10);
            topics.put(kind, topic);
        }
        for (int consumers : List.of(1, 3, 10)) {
            print(
                    "1 broker, consumers: " + consumers,
                    pairs(kind -> of(kind).consume(Objects.requireNonNull(topics.get(kind)), written, consumers)));
        }
    }

    private void idlePartitions() throws Exception {
        Workload busy = Workload.of(200, KIB, 16).spread(1, 10);
        produce("1 broker, 10 busy partitions", busy);
        for (BrokerKind kind : BrokerKind.values()) {
            of(kind).createTopic(IDLE_PARTITIONS, Map.of());
        }
        produce("the same beside 5,000 idle partitions", busy);
        printFigure(
                "those idle alone, per cent of a core",
                pairs(kind -> of(kind).idle(Duration.ofSeconds(5))),
                run -> 100 * run.cpuSeconds() / run.seconds());
    }

    private void replicated() throws Exception {
        List<Pair> flood = produce("3 brokers, 1 KB, 16 KB batches", Workload.of(120, KIB, 16));
        printFigure("the same, resident MB", flood, run -> run.residentBytes() / 1e6);
        produce("3 brokers, 100 B, 16 KB batches", Workload.of(60, 100, 16));
        produce("3 brokers, 1 KB, 256 KB batches", Workload.of(250, KIB, 256));
        produce("3 brokers at 10 MB/s", Workload.of(30, KIB, 16).atRate(10));
        produce("3 brokers at 1 MB/s", Workload.of(3, KIB, 16).atRate(1));
    }

    private MeasuredCluster of(BrokerKind kind) {
        return kind == BrokerKind.MOLDAU ? moldau : kafka;
    }

    /** Prints the row of a load; the first run on each side does not count. */
    private List<Pair> produce(String name, Workload load) throws Exception {
        moldau.produce(load);
        kafka.produce(load);
        List<Pair> pairs = pairs(kind -> of(kind).produce(load));
        print(name, pairs);
        return pairs;
    }

    /** The sides take turns to begin, so that a drift of the machine favours neither. */
    private static List<Pair> pairs(Trial trial) throws Exception {
        List<Pair> pairs = new ArrayList<>();
        for (int i = 0; i < PAIRS; i++) {
            if (i % 2 == 0) {
                pairs.add(new Pair(trial.on(BrokerKind.MOLDAU), trial.on(BrokerKind.KAFKA)));
            } else {
                Run kafka = trial.on(BrokerKind.KAFKA);
                pairs.add(new Pair(trial.on(BrokerKind.MOLDAU), kafka));
            }
        }
        return pairs;
    }

    private static void print(String name, List<Pair> pairs) {
        System.out.printf(
                "| %s | %s | %s | %s | %s |%n",
                name,
                cell(pairs, run -> run.cpuSeconds() / run.gigabytes()),
                cell(pairs, run -> run.gigabytes() * 1e3 / run.seconds()),
                latency(pairs, 50),
                latency(pairs, 99));
    }

    private static void printFigure(String name, List<Pair> pairs, ToDoubleFunction<Run> figure) {
        System.out.printf("| %s | %s | | | |%n", name, cell(pairs, figure));
    }

    private static String latency(List<Pair> pairs, int percentile) {
        return pairs.get(0).moldau().latencyMicros().getTotalCount() == 0
                ? ""
                : cell(pairs, run -> run.latencyMicros().getValueAtPercentile(percentile) / 1e3);
    }

    /** Moldau's median, then its ratios to Kafka. */
    private static String cell(List<Pair> pairs, ToDoubleFunction<Run> figure) {
        double[] ours =
                pairs.stream().map(Pair::moldau).mapToDouble(figure).sorted().toArray();
        double median = ours[ours.length / 2];
        return String.format(
                Locale.ROOT,
                median < 100 ? "%.2f: %s" : "%.0f: %s",
                median,
                Spread.of(pairs, pair -> figure.applyAsDouble(pair.moldau()) / figure.applyAsDouble(pair.kafka())));
    }
}
