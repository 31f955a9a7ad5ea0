package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.StopRequest;
import io.moldau.cli.perf.Schedule;
import io.moldau.config.ProducerConfig;
import io.moldau.producer.Producer;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.Serializers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-verifiable-producer}. */
@Command(
        description = {
            "Writes the numbers from 0, and prints a JSON object for each that is stored or refused, with the options",
            "of Kafka's tool."
        })
public final class KafkaVerifiableProducer implements Callable<Integer> {

    @Mixin
    private ServerOption server = new ServerOption();

    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "Topic to write to")
    private String topic = "";

    @Option(names = "--max-messages", paramLabel = "<n>", description = "How many (default: until a signal)")
    private long max = -1;

    @Option(names = "--throughput", paramLabel = "<n>", description = "Records per second (default: no limit)")
    private long throughput = -1;

    @Option(names = "--acks", paramLabel = "<acks>", description = "0, 1 or -1 for all (default: -1)")
    private int acks = -1;

    @Option(names = "--producer.config", paramLabel = "<file>", description = "A file of producer properties")
    private @Nullable String file;

    @Option(names = "--message-create-time", paramLabel = "<ms>", description = "The timestamp of the first record")
    private long createTimeMs = -1;

    @Option(names = "--value-prefix", paramLabel = "<n>", description = "Put this number and a dot before each value")
    private @Nullable Integer prefix;

    @Option(names = "--repeating-keys", paramLabel = "<n>", description = "Use the keys from 0 up to this, in turn")
    private @Nullable Integer keys;

    private final EventLog events;
    private final Console console;
    private final LongAdder stored = new LongAdder();

    /** A command that prints to {@code console}. */
    public KafkaVerifiableProducer(Console console) {
        this.console = console;
        this.events = new EventLog(console.out());
    }

    @Override
    public Integer call() {
        if (keys != null && keys < 1) {
            throw new Failure("--repeating-keys must be at least 1");
        }
        Map<String, String> all = KafkaCommand.read(file, console);
        server.addTo(all, console);
        all.putIfAbsent("acks", Integer.toString(acks));
        all.putIfAbsent("retries", "0");
        long startMs = System.currentTimeMillis();
        long sent;
        try (StopRequest stop = new StopRequest(() -> {})) {
            try (Producer<String, String> producer =
                    Producers.open(ProducerConfig.of(all), Serializers.string(), Serializers.string())) {
                events.print("startup_complete");
                sent = send(producer, stop, startMs);
            }
            events.print("shutdown_complete");
            events.print(
                    "tool_data",
                    "sent",
                    sent,
                    "acked",
                    stored.sum(),
                    "target_throughput",
                    throughput,
                    "avg_throughput",
                    1_000.0 * stored.sum() / Math.max(1, System.currentTimeMillis() - startMs));
        }
        return 0;
    }

    private long send(Producer<String, String> producer, StopRequest stop, long startMs) {
        Schedule schedule = Schedule.of(Math.max(0, (double) throughput));
        long sent = 0;
        while (!stop.isRequested() && (max < 0 || sent < max) && !console.out().checkError()) {
            schedule.awaitNext();
            String key = keys == null ? null : Long.toString(sent % keys);
            String value = (prefix == null ? "" : prefix + ".") + sent++;
            Long timestampMs = createTimeMs < 0 ? null : createTimeMs + System.currentTimeMillis() - startMs;
            CompletableFuture<?> unused = producer.send(
                            new ProducerRecord<>(topic, null, timestampMs, key, value, List.of()))
                    .whenComplete((written, failure) -> {
                        if (failure != null) {
                            events.print(
                                    "producer_send_error",
                                    "key",
                                    key,
                                    "value",
                                    value,
                                    "topic",
                                    topic,
                                    "exception",
                                    failure.getClass().toString(),
                                    "message",
                                    failure.getMessage());
                            return;
                        }
                        stored.increment();
                        events.print(
                                "producer_send_success",
                                "key",
                                key,
                                "value",
                                value,
                                "topic",
                                topic,
                                "partition",
                                written.partition().partition(),
                                "offset",
                                written.offset());
                    });
        }
        return sent;
    }
}
