package io.moldau.cli.records;

import io.moldau.admin.Admin;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.config.KeyTable;
import io.moldau.config.Units;
import io.moldau.consumer.AcknowledgeType;
import io.moldau.report.TopicFinder;
import io.moldau.report.records.RecordReader;
import io.moldau.report.records.StartPosition;
import io.moldau.report.records.StartPosition.Beginning;
import io.moldau.report.records.StartPosition.End;
import io.moldau.report.records.StartPosition.Tail;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/**
 * {@code moldau consume}: prints the records of a topic, or, as a member of a group, the records of its assigned
 * partitions.
 */
@Command(
        description = {
            "Prints the records of a topic, and waits for more unless --exit or --max says otherwise.",
            "With --group it reads the partitions that the group assigns to it, and commits what it has printed.",
            "With --share it takes records from a queue, and accepts what it has printed."
        })
public final class Consume extends ClusterCommand {

    @Parameters(paramLabel = "<topic>", arity = "1..*", description = "Topics to read; several only with --group")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = {"-g", "--group"},
            paramLabel = "<group>",
            description = "Read as a member of this group, from its committed offsets")
    private @Nullable String group;

    @Option(
            names = "--share",
            description = "The group is a share group: its members take records from the same partitions")
    private boolean share;

    @Option(
            names = {"-r", "--regex"},
            description = "Each topic is a regular expression for whole names; only with --group")
    private boolean regex;

    @Option(
            names = {"-f", "--from"},
            paramLabel = "<position>",
            converter = PositionConverter.class,
            description = "beginning, end, end-5, an offset, a time such as 2026-11-01T10:00, or how long ago, such as"
                    + " 1h30m (default: end); with --group beginning or end, for partitions without a committed offset")
    private @Nullable StartPosition from;

    @Option(
            names = {"-t", "--tail"},
            paramLabel = "<n>",
            description = "Start n records before the end of each partition")
    private @Nullable Long tail;

    @Option(
            names = "--partition",
            paramLabel = "<n>",
            split = ",",
            description = "Only these partitions; may " + "be repeated")
    private List<Integer> only = new ArrayList<>();

    @Option(
            names = {"-n", "--max"},
            paramLabel = "<n>",
            description = "Stop after this many records")
    private long max = Long.MAX_VALUE;

    @Option(
            names = {"-e", "--exit"},
            description = "Stop at the end as of now; a member of a group stops at the end of its partitions")
    private boolean exit;

    @Option(
            names = {"-v", "--verbose"},
            description = "Print partition, offset, time, headers and key before each value")
    private boolean verbose;

    @Option(
            names = {"-X", "--property"},
            paramLabel = "<property=value>",
            description = "Sets another consumer property; may be repeated")
    private Map<String, String> properties = new LinkedHashMap<>();

    @Mixin
    private FormatOption format = new FormatOption();

    private final RecordReader.Factory readers;
    private final GroupReader.Factory groupReaders;
    private final GroupReader.Factory shareReaders;

    /** Parses {@link StartPosition}s in the zone of this machine. */
    static final class PositionConverter implements ITypeConverter<StartPosition> {
        @Override
        public StartPosition convert(String text) {
            if (text.equalsIgnoreCase("current")) {
                throw new TypeConversionException("only a group has a current offset; --group reads from there");
            }
            try {
                return StartPosition.parse(text, Instant.now(), ZoneId.systemDefault());
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }

    /** A command that prints to {@code console}. */
    public Consume(
            Console console, AdminFactory admins, RecordReader.Factory readers, GroupReader.Factory groupReaders) {
        this(
                console,
                admins,
                readers,
                groupReaders,
                all -> new ShareConsumerReader(all, AcknowledgeType.ACCEPT, console.err()));
    }

    Consume(
            Console console,
            AdminFactory admins,
            RecordReader.Factory readers,
            GroupReader.Factory groupReaders,
            GroupReader.Factory shareReaders) {
        super(console, admins);
        this.shareReaders = shareReaders;
        this.readers = readers;
        this.groupReaders = groupReaders;
    }

    @Override
    public Integer call() {
        if (share) {
            consumeInShareGroup();
            return 0;
        }
        if (from != null && tail != null) {
            throw new Failure("use either --from or --tail, not both");
        }
        if (group != null) {
            consumeInGroup(group);
            return 0;
        }
        if (regex || topics.size() > 1) {
            throw new Failure("several topics need --group");
        }
        String topic = topics.get(0);
        List<Integer> partitions = partitions(topic);
        try (RecordReader reader = readers.apply(consumerProperties())) {
            // The ends are looked up before the start offsets, so that --exit includes records that arrive in between.
            Map<Integer, Long> ends = exit ? reader.ends(topic, partitions) : Map.of();
            reader.start(topic, startOffsets(reader, topic, partitions));
            new PartitionConsumeLoop(console, reader, topic, printer()::print, ends, max, PartitionConsumeLoop.FOREVER)
                    .run();
        }
        return 0;
    }

    private void consumeInGroup(String groupId) {
        if (tail != null || !only.isEmpty()) {
            throw new Failure(
                    "--tail and --partition do not work with --group, which assigns partitions to its " + "members");
        }
        Map<String, String> all = consumerProperties();
        all.put("group.id", groupId);
        // Only records that were printed are committed.
        all.put("enable.auto.commit", "false");
        if (from instanceof Beginning) {
            all.put("auto.offset.reset", "earliest");
        } else if (from != null && !(from instanceof End)) {
            throw new Failure("with --group, --from is beginning or end; moldau group reset sets other offsets");
        }
        Pattern pattern = regex ? pattern() : null;
        if (pattern == null) {
            requireTopics();
        }
        GroupReader reader = groupReaders.apply(all);
        if (pattern == null) {
            reader.subscribe(topics);
        } else {
            reader.subscribe(pattern);
        }
        new GroupConsumeLoop(console, reader, printer()::print, max, exit, PartitionConsumeLoop.FOREVER).run();
    }

    private void consumeInShareGroup() {
        if (group == null) {
            throw new Failure("--share needs --group");
        }
        if (from != null || tail != null) {
            throw new Failure("--from and --tail do not work with --share: a new group starts where its setting"
                    + " share.auto.offset.reset says, and moldau group reset moves it");
        }
        if (regex || !only.isEmpty()) {
            throw new Failure("--regex and --partition do not work with --share, which takes whole topics by name");
        }
        if (exit) {
            throw new Failure(
                    "--exit does not work with --share: records may return to a queue at any time; use --max");
        }
        Map<String, String> all = consumerProperties();
        all.put("group.id", group);
        ShareConsumerReader.configure(all, max);
        requireTopics();
        GroupReader reader = shareReaders.apply(all);
        reader.subscribe(topics);
        new GroupConsumeLoop(console, reader, printer()::print, max, false, PartitionConsumeLoop.FOREVER).run();
    }

    private void requireTopics() {
        try (Admin admin = connect(consumerProperties())) {
            topics.forEach(topic -> TopicFinder.find(admin, topic));
        }
    }

    private Pattern pattern() {
        try {
            return Pattern.compile(String.join("|", topics));
        } catch (PatternSyntaxException e) {
            throw new Failure("invalid pattern: " + e.getMessage());
        }
    }

    private RecordPrinter printer() {
        return new RecordPrinter(format.format(), verbose, console);
    }

    private Map<Integer, Long> startOffsets(RecordReader reader, String topic, List<Integer> partitions) {
        StartPosition start = tail != null ? new Tail(tail) : from == null ? new End() : from;
        try {
            return start.offsets(reader, topic, partitions);
        } catch (IllegalArgumentException e) {
            throw new Failure("--from " + e.getMessage(), e);
        }
    }

    /** Uses the admin client, which fails at once when no broker answers; a consumer would keep trying. */
    private List<Integer> partitions(String topic) {
        List<Integer> all;
        try (Admin admin = connect(consumerProperties())) {
            all = TopicFinder.find(admin, topic).partitions().stream()
                    .map(PartitionDescription::partition)
                    .toList();
        }
        for (int partition : only) {
            if (!all.contains(partition)) {
                throw new Failure(topic + " has no partition " + partition + ", only 0 to " + (all.size() - 1));
            }
        }
        return only.isEmpty() ? all : only;
    }

    private Map<String, String> consumerProperties() {
        Map<String, String> all = clientProperties();
        all.putIfAbsent("client.id", "moldau-consume");
        all.putAll(Units.plain(KeyTable.consumer(), properties));
        return all;
    }
}
