package io.moldau.cli.kafka;

import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.records.GroupConsumeLoop;
import io.moldau.cli.records.GroupReader;
import io.moldau.cli.records.PartitionConsumeLoop;
import io.moldau.cli.records.ShareConsumerReader;
import io.moldau.consumer.AcknowledgeType;
import io.moldau.report.records.RecordReader.Incoming;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-console-share-consumer}. */
@Command(description = "Prints and acknowledges the records of a queue, with the options of Kafka's tool.")
public final class KafkaConsoleShareConsumer implements Callable<Integer> {

    private static final String NAME = "console-share-consumer";

    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "The topic")
    private String topic = "";

    @Option(names = "--group", paramLabel = "<group>", description = "The share group (default: " + NAME + ")")
    private @Nullable String group;

    @Option(names = "--max-messages", paramLabel = "<n>", description = "Stop after this many records")
    private long max = -1;

    @Option(names = "--timeout-ms", paramLabel = "<ms>", description = "Stop when no record has come for this long")
    private long timeoutMs = -1;

    @Option(names = "--reject", description = "Reject the printed records instead of accepting them")
    private boolean reject;

    @Option(names = "--release", description = "Release the printed records instead of accepting them")
    private boolean release;

    @SuppressWarnings("UnusedVariable") // has no effect that a user could see
    @Option(names = "--reject-message-on-error", description = "Accepted: every record can be printed")
    private boolean rejectOnError;

    @Option(
            names = {"--command-config", "--consumer-config"},
            paramLabel = "<file>",
            description = "A file of consumer properties")
    private @Nullable String file;

    @Mixin
    private ConsoleConsumerOptions options = new ConsoleConsumerOptions();

    private final Console console;
    private final BiFunction<Map<String, String>, AcknowledgeType, GroupReader> readers;

    /** A command that prints to {@code console}. */
    public KafkaConsoleShareConsumer(Console console) {
        this(console, (all, answer) -> new ShareConsumerReader(all, answer, console.err()));
    }

    /** @param readers opens a member with its properties, and with its answer for printed records */
    public KafkaConsoleShareConsumer(
            Console console, BiFunction<Map<String, String>, AcknowledgeType, GroupReader> readers) {
        this.console = console;
        this.readers = readers;
    }

    @Override
    public Integer call() {
        if (reject && release) {
            throw new Failure("choose either --reject or --release");
        }
        ObjIntConsumer<Incoming> formatted = options.printer(console);
        long limit = max < 0 ? Long.MAX_VALUE : max;
        GroupReader reader = readers.apply(
                consumerProperties(limit),
                reject ? AcknowledgeType.REJECT : release ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
        reader.subscribe(List.of(topic));
        Consumer<Incoming> printer = record -> formatted.accept(record, reader.deliveryCount(record));
        Duration idleTimeout = timeoutMs < 0 ? PartitionConsumeLoop.FOREVER : Duration.ofMillis(timeoutMs);
        long printed = new GroupConsumeLoop(console, reader, printer, limit, false, idleTimeout).run();
        console.err().println("Processed a total of " + printed + " messages");
        return 0;
    }

    private Map<String, String> consumerProperties(long limit) {
        Map<String, String> all = options.properties(file, NAME, console);
        String other = all.putIfAbsent("group.id", group == null ? NAME : group);
        if (group != null && other != null && !other.equals(group)) {
            throw new Failure("--group " + group + " contradicts the property group.id=" + other);
        }
        ShareConsumerReader.configure(all, limit);
        return all;
    }
}
