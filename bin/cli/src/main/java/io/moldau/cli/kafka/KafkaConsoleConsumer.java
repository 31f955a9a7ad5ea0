package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.records.GroupConsumeLoop;
import io.moldau.cli.records.GroupReader;
import io.moldau.cli.records.PartitionConsumeLoop;
import io.moldau.report.records.RecordReader;
import io.moldau.report.records.RecordReader.Incoming;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-console-consumer}. */
@Command(description = "Prints the records of topics, with the options of Kafka's tool.")
public final class KafkaConsoleConsumer implements Callable<Integer> {

    private static final String NO_GROUP = "";

    /** Which topics to read. */
    static final class Topics {
        @Option(names = "--topic", paramLabel = "<topic>", description = "The topic")
        private @Nullable String topic;

        @ArgGroup(exclusive = false)
        private @Nullable Patterns patterns;
    }

    /** Both names of an option that Kafka's tool has renamed; the new name takes precedence. */
    static final class Patterns {
        @Option(
                names = "--include",
                paramLabel = "<pattern>",
                description = "A regular expression for the names of topics")
        private @Nullable String include;

        @Option(names = "--whitelist", paramLabel = "<pattern>", description = "Old name of --include")
        private @Nullable String formerInclude;

        private Pattern pattern() {
            return KafkaTopics.pattern(String.valueOf(include == null ? formerInclude : include));
        }
    }

    @ArgGroup(multiplicity = "1")
    private Topics topics = new Topics();

    @Option(names = "--from-beginning", description = "Start with the oldest record, not with the next one")
    private boolean fromBeginning;

    @Option(names = "--max-messages", paramLabel = "<n>", description = "Stop after this many records")
    private long max = Long.MAX_VALUE;

    @Option(names = "--timeout-ms", paramLabel = "<ms>", description = "Stop when no record has come for this long")
    private @Nullable Long timeoutMs;

    @Option(names = "--partition", paramLabel = "<n>", description = "Only this partition")
    private @Nullable Integer partition;

    @Option(
            names = "--offset",
            paramLabel = "<offset>",
            description = "With --partition: an offset, earliest or latest (default: latest)")
    private String offset = "latest";

    @Option(names = "--group", paramLabel = "<group>", description = "Read as a member of this group, and commit")
    private String group = NO_GROUP;

    @Option(
            names = "--isolation-level",
            paramLabel = "<level>",
            description = "read_committed or read_uncommitted (default: read_uncommitted)")
    private @Nullable String isolation;

    @Option(
            names = {"--consumer.config", "--command-config"},
            paramLabel = "<file>",
            description = "A file of consumer properties")
    private @Nullable String file;

    @Mixin
    private ConsoleConsumerOptions options = new ConsoleConsumerOptions();

    private final Console console;
    private final AdminFactory admins;
    private final RecordReader.Factory readers;
    private final GroupReader.Factory groupReaders;

    /** A command that prints to {@code console}. */
    public KafkaConsoleConsumer(
            Console console, AdminFactory admins, RecordReader.Factory readers, GroupReader.Factory groupReaders) {
        this.console = console;
        this.admins = admins;
        this.readers = readers;
        this.groupReaders = groupReaders;
    }

    @Override
    public Integer call() {
        if (partition != null && !group.equals(NO_GROUP)) {
            throw new Failure("a group assigns partitions to its members: choose either --group or --partition");
        }
        ObjIntConsumer<Incoming> formatted = options.printer(console);
        Consumer<Incoming> printer = record -> formatted.accept(record, 0);
        Map<String, String> all = options.properties(file, "console-consumer", console);
        all.putIfAbsent("auto.offset.reset", fromBeginning ? "earliest" : "latest");
        if (isolation != null) {
            all.put("isolation.level", isolation);
        }
        if (!group.equals(NO_GROUP)) {
            all.put("group.id", group);
        }
        Duration idleTimeout = timeoutMs == null ? PartitionConsumeLoop.FOREVER : Duration.ofMillis(timeoutMs);
        boolean isMember = all.containsKey("group.id") && partition == null;
        long printed = isMember || topics.topic == null
                ? readInGroup(all, printer, idleTimeout)
                : read(topics.topic, all, printer, idleTimeout);
        console.out().flush();
        console.err().println("Processed a total of " + printed + " messages");
        return 0;
    }

    private long readInGroup(Map<String, String> all, Consumer<Incoming> printer, Duration idleTimeout) {
        all.putIfAbsent(
                "group.id", "console-consumer-" + ProcessHandle.current().pid());
        all.put("enable.auto.commit", "false"); // only records that were printed are committed
        GroupReader reader = groupReaders.apply(all);
        if (topics.patterns == null) {
            reader.subscribe(List.of(String.valueOf(topics.topic)));
        } else {
            reader.subscribe(topics.patterns.pattern());
        }
        return new GroupConsumeLoop(console, reader, printer, max, false, idleTimeout).run();
    }

    /** Reads without a group, which is faster as there is no rebalance to wait for. */
    private long read(String topic, Map<String, String> all, Consumer<Incoming> printer, Duration idleTimeout) {
        List<Integer> partitions = partition == null ? partitions(topic, all) : List.of(partition);
        try (RecordReader reader = readers.apply(all)) {
            reader.start(topic, start(reader, topic, partitions));
            return new PartitionConsumeLoop(console, reader, topic, printer, Map.of(), max, idleTimeout).run();
        }
    }

    private List<Integer> partitions(String topic, Map<String, String> client) {
        try (Admin admin = admins.apply(client)) {
            return Futures.await(admin.topics()).stream()
                    .filter(each -> each.name().equals(topic))
                    .map(TopicDescription::partitions)
                    .findFirst()
                    .orElseThrow(() -> new Failure("there is no topic " + topic))
                    .stream()
                    .map(PartitionDescription::partition)
                    .toList();
        }
    }

    private Map<Integer, Long> start(RecordReader reader, String topic, List<Integer> partitions) {
        if (fromBeginning || offset.equals("earliest")) {
            return reader.beginnings(topic, partitions);
        }
        if (offset.equals("latest")) {
            return reader.ends(topic, partitions);
        }
        try {
            return Map.of(partitions.get(0), Long.parseLong(offset));
        } catch (NumberFormatException e) {
            throw new Failure("--offset is earliest, latest or a number, not " + offset);
        }
    }
}
