package io.moldau.cli.perf;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.ConsumerConfig;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.Consumers;
import io.moldau.protocol.api.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau perf consume}. */
@Command(description = "Reads a topic from its beginning to its present end, and prints the throughput.")
public final class PerfConsume implements Callable<Integer> {

    private static final Duration POLL = Duration.ofMillis(500);

    @Mixin
    private TargetOptions target = new TargetOptions();

    @Option(
            names = {"-n", "--records"},
            paramLabel = "<n>",
            description = "Stop after about this many records")
    private long records = Long.MAX_VALUE;

    @Mixin
    private FormatOption format = new FormatOption();

    private final Console console;
    private final AdminFactory admins;

    /** A command that prints its result to {@code console}. */
    public PerfConsume(Console console, AdminFactory admins) {
        this.console = console;
        this.admins = admins;
    }

    @Override
    @SuppressWarnings("try") // progress is used only for its close
    public Integer call() {
        List<TopicPartition> partitions = target.partitions(console, admins);
        ConsumerConfig config = ConsumerConfig.of(target.properties(console));
        Duration timeout = Duration.ofMillis(config.apiTimeoutMs());
        try (Consumer<Integer, Integer> consumer = open(config)) {
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions, timeout);
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long read = 0;
            Meter meter = new Meter(System.nanoTime());
            try (Progress progress =
                    new Progress(meter, 1, each -> console.err().println(each.line(false)), this::print)) {
                while (read < records && !isAtEnd(consumer, ends, timeout)) {
                    for (ConsumerRecord<Integer, Integer> record : consumer.poll(POLL)) {
                        meter.add(0, size(record));
                        read++;
                    }
                }
            }
            print(meter.total(System.nanoTime()));
        }
        return 0;
    }

    private void print(Measurement total) {
        total.print(false, format.format(), console.out());
    }

    /** A consumer that returns the sizes of keys and values, and copies none. */
    public static Consumer<Integer, Integer> open(ConsumerConfig config) {
        return Consumers.open(
                config,
                (topic, key) -> key == null ? 0 : key.remaining(),
                (topic, value) -> value == null ? 0 : value.remaining());
    }

    /** The bytes of a record's key and value. */
    public static long size(ConsumerRecord<Integer, Integer> record) {
        return (long) Objects.requireNonNullElse(record.key(), 0) + Objects.requireNonNullElse(record.value(), 0);
    }

    private static boolean isAtEnd(Consumer<?, ?> consumer, Map<TopicPartition, Long> ends, Duration timeout) {
        return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey(), timeout) >= end.getValue());
    }
}
