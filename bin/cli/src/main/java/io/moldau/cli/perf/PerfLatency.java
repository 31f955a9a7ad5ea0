package io.moldau.cli.perf;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.ConsumerConfig;
import io.moldau.config.ProducerConfig;
import io.moldau.consumer.Consumer;
import io.moldau.consumer.ConsumerRecord;
import io.moldau.consumer.Consumers;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.protocol.api.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code moldau perf latency}. */
@Command(
        description = {
            "Writes records at a rate (default: 1000 a second), reads them again, and prints the time from when",
            "each was due until the consumer had it. Records of others in the topic do not count, and --property",
            "is for the producer."
        })
public final class PerfLatency implements Callable<Integer> {

    private static final double DEFAULT_RATE = 1_000;
    private static final Duration POLL = Duration.ofMillis(100);

    /** How long the consumer waits for the next record. */
    private static final long IDLE_TIMEOUT_NANOS = 30_000_000_000L;

    /**
     * The beginning of a value.
     *
     * @param run a random id of this run, because {@code dueNanos} is meaningless in another process
     */
    private record Mark(long run, long dueNanos) {}

    @Mixin
    private TargetOptions target = new TargetOptions();

    @Mixin
    private LoadOptions load = new LoadOptions();

    @Mixin
    private FormatOption format = new FormatOption();

    private final Console console;
    private final AdminFactory admins;

    /** A command that prints its result to {@code console}. */
    public PerfLatency(Console console, AdminFactory admins) {
        this.console = console;
        this.admins = admins;
    }

    @Override
    @SuppressWarnings("try") // progress is used only for its close
    public Integer call() {
        long records = load.records();
        List<TopicPartition> partitions = target.partitions(console, admins);
        long run = ThreadLocalRandom.current().nextLong();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        ConsumerConfig config = ConsumerConfig.of(target.connection(console));
        try (Consumer<Mark, Mark> consumer = Consumers.open(
                        config,
                        (topic, key) -> null,
                        (topic, value) -> value == null || value.remaining() < 2 * Long.BYTES
                                ? null
                                : new Mark(value.getLong(), value.getLong()));
                Producer<byte[], byte[]> producer = Producers.open(
                        ProducerConfig.of(target.properties(console)), (topic, key) -> key, (topic, value) -> value)) {
            consumer.assign(partitions);
            consumer.endOffsets(partitions, Duration.ofMillis(config.apiTimeoutMs()))
                    .forEach(consumer::seek);
            Meter meter = new Meter(System.nanoTime());
            Thread writer = new Thread(() -> write(producer, records, run, failure), "writer");
            writer.setDaemon(true);
            writer.start();
            try (Progress progress =
                    new Progress(meter, 1, each -> console.err().println(each.line(true)), this::print)) {
                read(consumer, records, run, failure, meter);
            }
            print(meter.total(System.nanoTime()));
        }
        return 0;
    }

    private void print(Measurement total) {
        total.print(true, format.format(), console.out());
    }

    private void write(
            Producer<byte[], byte[]> producer, long records, long run, AtomicReference<@Nullable Throwable> failure) {
        Schedule schedule = Schedule.of(load.rate(DEFAULT_RATE));
        for (long i = 0; i < records && failure.get() == null; i++) {
            byte[] value = load.marked(run, schedule.awaitNext());
            CompletableFuture<?> unused = producer.send(ProducerRecord.of(target.topic(), null, value))
                    .whenComplete((stored, reason) -> failure.compareAndSet(null, reason));
        }
    }

    private void read(
            Consumer<Mark, Mark> consumer,
            long records,
            long run,
            AtomicReference<@Nullable Throwable> failure,
            Meter meter) {
        long read = 0;
        long lastNanos = System.nanoTime();
        while (read < records) {
            for (ConsumerRecord<Mark, Mark> record : consumer.poll(POLL)) {
                Mark mark = record.value();
                if (mark != null && mark.run() == run) {
                    lastNanos = System.nanoTime();
                    meter.add(lastNanos - mark.dueNanos(), load.size());
                    read++;
                }
            }
            Throwable reason = failure.get();
            if (reason != null) {
                throw new Failure("a record was not stored: " + reason.getMessage(), reason);
            } else if (System.nanoTime() - lastNanos > IDLE_TIMEOUT_NANOS) {
                throw new Failure("only " + read + " of " + records + " records came back, none for 30 s");
            }
        }
    }
}
