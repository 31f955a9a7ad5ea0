package io.moldau.bench;

import io.moldau.bench.MeasuredCluster.Run;
import io.moldau.bench.ThreeBrokers.Mode;
import io.moldau.bench.Workload.Variant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.DoubleBinaryOperator;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Runs the same loads on Moldau and on Apache Kafka 3.9.2 and 4.3.1 in turn, and prints a Markdown table. The clients
 * stay in this JVM and reuse their values, so that they leave as much of a small machine to the brokers as they can.
 * {@code fast-path.sh} lists the properties.
 */
final class FastPath implements AutoCloseable {

    private static final int ROUNDS = Integer.getInteger("moldau.pairs", 5);
    /** Kafka's compiler is busy for about this many runs. */
    private static final int WARM_UPS = Integer.getInteger("moldau.warm.ups", 4);

    private static final Pattern ROWS = Pattern.compile(System.getProperty("moldau.rows", ""));
    private static final boolean SHOWS_DETAILS = Boolean.getBoolean("moldau.details");
    private static final List<Side> SIDES = sides();
    private static final int IDLE_PARTITIONS = 5_000;
    private static final int KIB = 1_024;

    private static final Duration SETTLE_WINDOW = Duration.ofMillis(50);
    private static final int MOST_SETTLE_WINDOWS = 40;
    /** The share of a core below which the brokers of all sides together count as idle. */
    private static final double IDLE_SHARE = 0.2;

    /** @param checkout another build of Moldau */
    private record Side(Mode mode, @Nullable Path checkout) {
        MeasuredCluster start(int brokers, Map<String, String> settings) throws IOException {
            return new MeasuredCluster(mode, brokers, settings, checkout);
        }
    }

    /** Makes one run on one side. */
    private interface Trial<T> {
        Run on(T side) throws Exception;
    }

    /** One run on each side, in the order of {@link #SIDES}. */
    private record Round(List<Run> runs) {
        Run moldau() {
            return runs.get(0);
        }

        double ratio(ToDoubleFunction<Run> figure, DoubleBinaryOperator better) {
            return figure.applyAsDouble(moldau())
                    / runs.stream().skip(1).mapToDouble(figure).reduce(better).orElseThrow();
        }
    }

    private final List<MeasuredCluster> clusters = new ArrayList<>();

    private FastPath(int brokers, Map<String, String> settings) throws IOException {
        for (Side side : SIDES) {
            clusters.add(side.start(brokers, settings));
        }
    }

    /** Moldau first. */
    private static List<Side> sides() {
        Side moldau = new Side(Mode.MOLDAU_ZOOKEEPER, null);
        String baseline = System.getProperty("moldau.baseline");
        if (baseline != null) {
            return List.of(moldau, new Side(Mode.MOLDAU_ZOOKEEPER, Path.of(baseline)));
        }
        return Boolean.getBoolean("moldau.alone")
                ? List.of(moldau)
                : List.of(moldau, new Side(Mode.KAFKA_ZOOKEEPER, null), new Side(Mode.KAFKA_KRAFT, null));
    }

    /** Arguments: the parts to run. */
    public static void main(String[] args) throws Exception {
        System.out.println("| load | broker CPU s/GB | MB/s | p50 ms | p99 ms |\n|---|---|---|---|---|");
        for (String part : args.length == 0 ? List.of("single", "replicated", "tls", "disk") : List.of(args)) {
            switch (part) {
                case "single" -> single();
                case "replicated" -> replicated();
                case "tls" -> tls();
                case "disk" -> disk();
                case "started", "cold" -> started();
                case "compressed" -> compressed();
                case "loops" -> loops();
                default -> throw new IllegalArgumentException(part + " is no part that fast-path.sh lists");
            }
        }
    }

    private static void single() throws Exception {
        try (var bench = new FastPath(1, Map.of())) {
            bench.warmUp(Workload.of(500, KIB, 16));
            bench.produce("1 broker, 1 KB, 16 KB batches", Workload.of(300, KIB, 16));
            bench.produce("1 broker, 1 KB, 256 KB batches", Workload.of(300, KIB, 256));
            bench.produce("1 broker, 100 B, 16 KB batches", Workload.of(80, 100, 16));
            bench.produce(
                    "1 broker, 1 KB, 16 KB batches, lz4",
                    Workload.of(100, KIB, 16).with(Variant.LZ4));
            bench.manyProducers("1 broker, 50 producers, 100 partitions, keyed", Workload.of(10, 100, 16));
            bench.manyProducers(
                    "1 broker, 50 producers at 1 MB/s", Workload.of(2, 100, 16).atRate(1));
            for (int producers : List.of(1, 10, 100)) {
                bench.produce(
                        "1 broker, flush.messages=1, producers: " + producers,
                        Workload.of(producers == 1 ? 15 : 30, KIB, 16)
                                .spread(producers, 6)
                                .with(Variant.FLUSHED));
            }
            bench.consume("1 broker, consumers: 1", Workload.of(300, KIB, 16), 1);
            bench.consume("1 broker, consumers: 10", Workload.of(100, KIB, 16), 10);
            bench.idlePartitions();
        }
    }

    private static void replicated() throws Exception {
        try (var bench = new FastPath(3, Map.of())) {
            bench.warmUp(Workload.of(200, KIB, 16));
            List<Round> flood = bench.produce("3 brokers, 1 KB, 16 KB batches", Workload.of(120, KIB, 16));
            printFigure("the same, resident MB", flood, run -> run.residentBytes() / 1e6);
            bench.produce("3 brokers, 100 B, 16 KB batches", Workload.of(40, 100, 16));
            bench.produce("3 brokers, 1 KB, 256 KB batches", Workload.of(250, KIB, 256));
            bench.produce("3 brokers at 10 MB/s", Workload.of(20, KIB, 16).atRate(10));
            bench.produce("3 brokers at 1 MB/s", Workload.of(2, KIB, 16).atRate(1));
        }
    }

    private static void tls() throws Exception {
        try (var bench = new FastPath(1, Map.of("security.inter.broker.protocol", "SSL"))) {
            Workload load = Workload.of(200, KIB, 16);
            bench.warmUp(load);
            bench.produce("TLS 1.3, produce, 1 KB, 16 KB batches", load);
            bench.consume("TLS 1.3, consume", Workload.of(300, KIB, 16), 1);
        }
    }

    /** Each run beside the consumer follows one without it, to which its p99 is compared. */
    private static void disk() throws Exception {
        Map<MeasuredCluster, OldRecordsReader> readers = new HashMap<>();
        try (var bench = new FastPath(1, Map.of())) {
            Workload load = Workload.of(15, KIB, 16).atRate(10);
            bench.warmUp(Workload.of(300, KIB, 16));
            Map<MeasuredCluster, String> topics = new HashMap<>();
            for (MeasuredCluster cluster : bench.clusters) {
                readers.put(cluster, new OldRecordsReader(cluster, Workload.of(1_500, KIB, 256)));
                topics.put(cluster, cluster.createTopic(load.partitions(), Map.of()));
            }
            var alone = new IdentityHashMap<Run, Run>();
            var diskBytes = new IdentityHashMap<Run, Long>();
            List<Round> rounds =
                    bench.row("1 broker at 10 MB/s, beside a consumer that reads from the disk", cluster -> {
                        Callable<Run> produce =
                                () -> cluster.produce(Objects.requireNonNull(topics.get(cluster)), load);
                        Run usual = produce.call();
                        var beside =
                                Objects.requireNonNull(readers.get(cluster)).beside(produce);
                        alone.put(beside.run(), usual);
                        diskBytes.put(beside.run(), beside.diskBytes());
                        return beside.run();
                    });
            ToDoubleFunction<Run> p99 = run -> run.latencyMicros().getValueAtPercentile(99) / 1e3;
            printFigure(
                    "the same without the consumer, p99 ms",
                    rounds,
                    run -> p99.applyAsDouble(Objects.requireNonNull(alone.get(run))));
            printFigure(
                    "p99 with the consumer, over p99 without",
                    rounds,
                    run -> p99.applyAsDouble(run) / p99.applyAsDouble(Objects.requireNonNull(alone.get(run))));
            printFigure(
                    "ms for each MB that the broker reads from the disk meanwhile",
                    rounds,
                    run -> run.seconds() * 1e9 / Objects.requireNonNull(diskBytes.get(run)));
        } finally {
            readers.values().forEach(OldRecordsReader::close);
        }
    }

    private static void started() throws Exception {
        print("3 brokers, the first 250 MB after a start", rounds(SIDES, side -> {
            try (var cluster = side.start(3, Map.of())) {
                return cluster.produce(Workload.of(250, KIB, 16));
            }
        }));
    }

    private static void compressed() throws Exception {
        for (boolean verifies : List.of(false, true)) {
            try (var bench = new FastPath(1, Map.of("moldau.log.verify.compressed", Boolean.toString(verifies)))) {
                String how = verifies ? ", verified" : "";
                Workload load = Workload.of(300, KIB, 64);
                bench.warmUp(load.with(Variant.LZ4_TEXT));
                bench.produce("1 broker, JSON, 64 KB batches, lz4" + how, load.with(Variant.LZ4_TEXT));
                bench.produce("1 broker, JSON, 64 KB batches, zstd" + how, load.with(Variant.ZSTD_TEXT));
            }
        }
    }

    /** Work that grows with the number of loops shows as processor time, also where they share two cores. */
    private static void loops() throws Exception {
        for (int loops : List.of(1, 4, 16, 64)) {
            try (var bench = new FastPath(1, Map.of("num.network.threads", Integer.toString(loops)))) {
                Workload load = Workload.of(300, KIB, 16).spread(4, 4);
                bench.warmUp(load);
                bench.produce(loops + " loops, 4 producers, 4 partitions", load);
                bench.manyProducers(loops + " loops, 50 producers, 100 partitions, keyed", Workload.of(10, 100, 16));
            }
        }
    }

    private void manyProducers(String name, Workload load) throws Exception {
        printFigure(
                "the same, CPU microseconds per request",
                produce(name, load.spread(50, 100).with(Variant.KEYED)),
                run -> run.cpuSeconds() * 1e6 / run.requests());
    }

    private void consume(String name, Workload written, int consumers) throws Exception {
        if (!isSelected(name)) {
            return;
        }
        Map<MeasuredCluster, String> topics = new HashMap<>();
        for (MeasuredCluster cluster : clusters) {
            String topic = cluster.createTopic(written.partitions(), Map.of());
            cluster.produce(topic, written);
            // A response carries a megabyte, so the compiler needs several passes.
            cluster.consume(topic, written, WARM_UPS + 1);
            topics.put(cluster, topic);
        }
        row(name, cluster -> cluster.consume(Objects.requireNonNull(topics.get(cluster)), written, consumers));
        for (var topic : topics.entrySet()) {
            topic.getKey().deleteTopic(topic.getValue());
        }
    }

    private void idlePartitions() throws Exception {
        String name = "1 broker, 1 KB, 16 KB batches, beside 5,000 idle partitions";
        if (isSelected(name)) {
            for (MeasuredCluster cluster : clusters) {
                cluster.createTopic(IDLE_PARTITIONS, Map.of());
            }
            produce(name, Workload.of(200, KIB, 16));
            printFigure(
                    "those idle alone, per cent of a core",
                    settledRounds(cluster -> cluster.idle(Duration.ofMillis(2_500))),
                    run -> 100 * run.cpuSeconds() / run.seconds());
        }
    }

    private void warmUp(Workload load) throws Exception {
        for (int i = 0; i < WARM_UPS; i++) {
            for (MeasuredCluster cluster : clusters) {
                cluster.produce(load);
            }
        }
    }

    private static boolean isSelected(String row) {
        return ROWS.matcher(row).find();
    }

    private List<Round> produce(String name, Workload load) throws Exception {
        return row(name, cluster -> cluster.produce(load));
    }

    /** Prints a row, and returns its rounds; none if it is not selected. The first run on each side does not count. */
    private List<Round> row(String name, Trial<MeasuredCluster> trial) throws Exception {
        if (!isSelected(name)) {
            return List.of();
        }
        for (MeasuredCluster cluster : clusters) {
            trial.on(cluster);
        }
        List<Round> rounds = settledRounds(trial);
        print(name, rounds);
        return rounds;
    }

    private List<Round> settledRounds(Trial<MeasuredCluster> trial) throws Exception {
        return rounds(clusters, cluster -> {
            settle();
            return trial.on(cluster);
        });
    }

    /** Waits until the compilers and background threads of all sides have finished with the run before. */
    private void settle() throws IOException, InterruptedException {
        List<Long> pids = clusters.stream()
                .flatMap(cluster -> cluster.brokers().pids().stream())
                .toList();
        ThreadTimes before = ThreadTimes.of(pids);
        for (int i = 0; i < MOST_SETTLE_WINDOWS; i++) {
            long startNs = System.nanoTime();
            Thread.sleep(SETTLE_WINDOW.toMillis());
            ThreadTimes after = ThreadTimes.of(pids);
            if (after.since(before).seconds() < IDLE_SHARE * (System.nanoTime() - startNs) / 1e9) {
                return;
            }
            before = after;
        }
    }

    /** The sides take turns to begin, so that a drift of the machine favours none. */
    private static <T> List<Round> rounds(List<T> sides, Trial<T> trial) throws Exception {
        List<Round> rounds = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            Run[] runs = new Run[sides.size()];
            for (int turn = 0; turn < runs.length; turn++) {
                int side = (round + turn) % runs.length;
                runs[side] = trial.on(sides.get(side));
            }
            rounds.add(new Round(Arrays.asList(runs)));
        }
        return rounds;
    }

    private static void print(String name, List<Round> rounds) {
        System.out.printf(
                "| %s | %s | %s | %s | %s |%n",
                name,
                cell(rounds, run -> run.cpuSeconds() / run.gigabytes(), Math::min),
                cell(rounds, run -> run.gigabytes() * 1e3 / run.seconds(), Math::max),
                latency(rounds, 50),
                latency(rounds, 99));
        if (SHOWS_DETAILS) {
            for (int side = 0; side < SIDES.size(); side++) {
                for (Round round : rounds) {
                    printDetails(SIDES.get(side), round.runs().get(side));
                }
            }
        }
    }

    private static void printDetails(Side side, Run run) {
        System.err.printf(
                Locale.ROOT,
                "%s: %.2f s; CPU s of brokers %.3f (compilers %.3f, collector %.3f), of clients %.2f; %.0f requests; p99 %.1f ms%n",
                side.checkout() == null ? side.mode() : side.checkout(),
                run.seconds(),
                run.cpuSeconds(),
                run.cpu().secondsOf(ThreadTimes.COMPILERS),
                run.cpu().secondsOf(ThreadTimes.COLLECTOR),
                run.clientCpuSeconds(),
                run.requests(),
                run.latencyMicros().getValueAtPercentile(99) / 1e3);
    }

    /** Prints a figure of which less is better. */
    private static void printFigure(String name, List<Round> rounds, ToDoubleFunction<Run> figure) {
        if (!rounds.isEmpty()) {
            System.out.printf("| %s | %s | | | |%n", name, cell(rounds, figure, Math::min));
        }
    }

    private static String latency(List<Round> rounds, int percentile) {
        return rounds.get(0).moldau().latencyMicros().getTotalCount() == 0
                ? ""
                : cell(rounds, run -> run.latencyMicros().getValueAtPercentile(percentile) / 1e3, Math::min);
    }

    /** Moldau's median, then its ratios to the better other side of each round; alone, the spread of its figure. */
    private static String cell(List<Round> rounds, ToDoubleFunction<Run> figure, DoubleBinaryOperator better) {
        if (SIDES.size() == 1) {
            return Spread.of(rounds, round -> figure.applyAsDouble(round.moldau()));
        }
        double[] ours =
                rounds.stream().map(Round::moldau).mapToDouble(figure).sorted().toArray();
        double median = ours[ours.length / 2];
        return String.format(
                Locale.ROOT,
                median < 100 ? "%.2f: %s" : "%.0f: %s",
                median,
                Spread.of(rounds, round -> round.ratio(figure, better)));
    }

    @Override
    public void close() throws IOException {
        for (MeasuredCluster cluster : clusters) {
            cluster.close();
        }
    }
}
