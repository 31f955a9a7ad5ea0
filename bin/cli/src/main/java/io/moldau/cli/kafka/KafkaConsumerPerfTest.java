package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.perf.PerfConsume;
import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.RebalanceListener;
import io.moldau.protocol.api.TopicPartition;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-consumer-perf-test}: as a member of a group, unlike {@code moldau perf consume}. */
@Command(description = "Measures how fast records are read, with the options of Kafka's tool.")
public final class KafkaConsumerPerfTest implements Callable<Integer> {

    private static final double MIB = 1 << 20;
    private static final Duration POLL = Duration.ofMillis(100);

    /** The totals at one moment. */
    private record Reading(long ms, long records, long bytes, long rebalanceMs) {

        /** The end of a line: the time without rebalances, and the rates in it since {@code before}. */
        private String rates(Reading before) {
            long rebalancing = rebalanceMs - before.rebalanceMs;
            long fetchMs = ms - before.ms - rebalancing;
            return String.format(
                    Locale.ROOT,
                    "%d, %d, %.4f, %.4f",
                    rebalancing,
                    fetchMs,
                    perSecond((bytes - before.bytes) / MIB, fetchMs),
                    perSecond((double) (records - before.records), fetchMs));
        }

        private static double perSecond(double amount, long ms) {
            return ms <= 0 ? 0 : 1_000 * amount / ms;
        }
    }

    /** Adds up how long this member had no assignment. */
    private static final class Rebalances implements RebalanceListener {
        private long sinceMs;
        private long totalMs;

        Rebalances(long startMs) {
            this.sinceMs = startMs;
        }

        @Override
        public void onPartitionsAssigned(Set<TopicPartition> partitions) {
            totalMs += System.currentTimeMillis() - sinceMs;
        }

        @Override
        public void onPartitionsRevoked(Set<TopicPartition> partitions) {
            sinceMs = System.currentTimeMillis();
        }
    }

    @Mixin
    private ServerOption server = new ServerOption();

    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "Topic to read")
    private String topic = "";

    @Option(names = "--messages", required = true, paramLabel = "<n>", description = "Stop after this many records")
    private long messages;

    @Option(names = "--group", paramLabel = "<group>", description = "The group (default: a new one)")
    private String group = "perf-consumer-" + ThreadLocalRandom.current().nextInt(100_000);

    @Option(names = "--from-latest", description = "Without a committed offset, start with the next record")
    private boolean fromLatest;

    @Option(names = "--fetch-size", paramLabel = "<bytes>", description = "The property max.partition.fetch.bytes")
    private int fetchSize = 1 << 20;

    @Option(names = "--socket-buffer-size", paramLabel = "<bytes>", description = "The property receive.buffer.bytes")
    private int socketBufferSize = 2 << 20;

    @Option(names = "--consumer.config", paramLabel = "<file>", description = "A file of consumer properties")
    private @Nullable String file;

    @Option(names = "--timeout", paramLabel = "<ms>", description = "Stop when no record has come for this long")
    private long timeoutMs = 10_000;

    @Option(names = "--show-detailed-stats", description = "Print a line for each interval, and no total")
    private boolean detailed;

    @Option(names = "--reporting-interval", paramLabel = "<ms>", description = "How long an interval is")
    private long intervalMs = 5_000;

    @Option(names = "--date-format", paramLabel = "<pattern>", description = "The form of times")
    private String dateFormat = "yyyy-MM-dd HH:mm:ss:SSS";

    @Option(names = "--hide-header", description = "Leave out the names of the columns")
    private boolean hideHeader;

    @Option(names = "--print-metrics", description = "Print the consumer's metrics at the end")
    private boolean printMetrics;

    @SuppressWarnings("UnusedVariable") // without an effect in Kafka's tool as well
    @Option(names = "--threads", paramLabel = "<n>", description = "Accepted, and without an effect")
    private int threads;

    @SuppressWarnings("UnusedVariable") // as above
    @Option(names = "--num-fetch-threads", paramLabel = "<n>", description = "Accepted, and without an effect")
    private int fetchThreads;

    private final Console console;

    /** A command that prints to {@code console}. */
    public KafkaConsumerPerfTest(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        DateTimeFormatter times = times();
        PrintStream out = console.out();
        if (!hideHeader) {
            out.println((detailed ? "time, threadId" : "start.time, end.time")
                    + ", data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms,"
                    + " fetch.MB.sec, fetch.nMsg.sec");
        }
        try (Consumer<Integer, Integer> consumer = PerfConsume.open(ConsumerConfig.of(properties()))) {
            Reading start = new Reading(System.currentTimeMillis(), 0, 0, 0);
            Reading end = read(consumer, start, times);
            if (end.records() < messages) {
                out.println("WARNING: Exiting before consuming the expected number of messages: timeout (" + timeoutMs
                        + " ms) exceeded. You can use the --timeout option to increase the timeout.");
            }
            if (!detailed) {
                out.println(times.format(Instant.ofEpochMilli(start.ms())) + ", " + line(start, end, times));
            }
            if (printMetrics) {
                ClientMetrics.print(consumer.metrics(), out);
            }
        }
        return 0;
    }

    private DateTimeFormatter times() {
        try {
            return DateTimeFormatter.ofPattern(dateFormat, Locale.ROOT).withZone(ZoneId.systemDefault());
        } catch (IllegalArgumentException e) {
            throw new Failure("--date-format " + dateFormat + " is not valid: " + e.getMessage(), e);
        }
    }

    private Map<String, String> properties() {
        Map<String, String> all = KafkaCommand.read(file, console);
        server.addTo(all, console);
        all.put("group.id", group);
        all.put("receive.buffer.bytes", Integer.toString(socketBufferSize));
        all.put("max.partition.fetch.bytes", Integer.toString(fetchSize));
        all.put("auto.offset.reset", fromLatest ? "latest" : "earliest");
        all.put("check.crcs", "false");
        all.putIfAbsent("client.id", "perf-consumer-client");
        return all;
    }

    private Reading read(Consumer<Integer, Integer> consumer, Reading start, DateTimeFormatter times) {
        Rebalances rebalances = new Rebalances(start.ms());
        consumer.subscribe(List.of(topic), rebalances);
        Reading reported = start;
        Reading now = start;
        long lastMs = start.ms();
        while (now.records() < messages && now.ms() - lastMs <= timeoutMs) {
            List<ConsumerRecord<Integer, Integer>> records = consumer.poll(POLL);
            now = new Reading(
                    System.currentTimeMillis(),
                    now.records() + records.size(),
                    now.bytes() + records.stream().mapToLong(PerfConsume::size).sum(),
                    rebalances.totalMs);
            lastMs = records.isEmpty() ? lastMs : now.ms();
            if (detailed && !records.isEmpty() && now.ms() - reported.ms() >= intervalMs) {
                console.out().println(line(reported, now, times));
                console.out().flush();
                reported = now;
            }
        }
        return now;
    }

    /** The end time and the rates of an interval or of the whole run. */
    private String line(Reading from, Reading to, DateTimeFormatter times) {
        long ms = to.ms() - from.ms();
        return String.format(
                Locale.ROOT,
                "%s, %s%.4f, %.4f, %d, %.4f, %s",
                times.format(Instant.ofEpochMilli(to.ms())),
                detailed ? "0, " : "",
                to.bytes() / MIB,
                Reading.perSecond((to.bytes() - from.bytes()) / MIB, ms),
                to.records(),
                Reading.perSecond((double) (to.records() - from.records()), ms),
                to.rates(from));
    }
}
