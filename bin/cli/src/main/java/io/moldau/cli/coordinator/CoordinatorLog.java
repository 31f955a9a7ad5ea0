package io.moldau.cli.coordinator;

import io.moldau.admin.Admin;
import io.moldau.admin.TopicDescription;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.cli.common.ClusterOptions;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.TopicFinder;
import io.moldau.report.Untrusted;
import io.moldau.report.records.RecordReader;
import io.moldau.report.records.RecordReader.Incoming;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau coordinator log}. */
@Command(
        description = {
            "Prints the records in the log of a group coordinator, in order:",
            "groups with their members as subscriber/<group>,",
            "committed offsets as commit/<group>/<topic>-<partition>."
        })
public final class CoordinatorLog implements Callable<Integer> {

    private static final Duration POLL = Duration.ofMillis(500);

    @Option(
            names = {"-g", "--group"},
            paramLabel = "<group>",
            description = "Print only the records of this group")
    private @Nullable String group;

    @Option(
            names = "--partition",
            paramLabel = "<n>",
            description = "Print this partition of the coordinators' " + "topic (default: 0)")
    private @Nullable Integer partition;

    @Option(
            names = {"-f", "--from"},
            paramLabel = "<offset>",
            description = "Start from this offset (default: 0)")
    private long from;

    @Mixin
    private FormatOption format = new FormatOption();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    private final Console console;
    private final AdminFactory admins;
    private final RecordReader.Factory readers;

    /** A command that prints to {@code console}. */
    public CoordinatorLog(Console console, AdminFactory admins, RecordReader.Factory readers) {
        this.console = console;
        this.admins = admins;
        this.readers = readers;
    }

    @Override
    public Integer call() {
        if (group != null && partition != null) {
            throw new Failure("use either --group or --partition, not both");
        }
        int shard = shard();
        Map<String, String> properties = cluster.properties(console);
        properties.putIfAbsent("client.id", "moldau-coordinator-log");
        try (RecordReader reader = readers.apply(properties)) {
            List<Integer> only = List.of(shard);
            long start = reader.beginnings(GroupCoordinatorKind.TOPIC, only).getOrDefault(shard, 0L);
            long end = reader.ends(GroupCoordinatorKind.TOPIC, only).getOrDefault(shard, 0L);
            if (Math.max(from, start) < end) {
                reader.start(GroupCoordinatorKind.TOPIC, Map.of(shard, Math.max(from, start)));
                print(reader, shard, end);
            }
        }
        return 0;
    }

    /** Uses the admin client, which fails at once when no broker answers; a consumer would keep trying. */
    private int shard() {
        TopicDescription topic;
        try (Admin admin = admins.apply(cluster.properties(console))) {
            topic = TopicFinder.find(admin, GroupCoordinatorKind.TOPIC);
        }
        int count = topic.partitions().size();
        if (group != null) {
            return GroupIds.partitionOf(group, count);
        }
        int wanted = partition == null ? 0 : partition;
        if (wanted < 0 || wanted >= count) {
            throw new Failure("there is no partition " + wanted + ", only 0 to " + (count - 1));
        }
        return wanted;
    }

    private void print(RecordReader reader, int shard, long end) {
        while (reader.position(GroupCoordinatorKind.TOPIC, shard) < end
                && !console.out().checkError()) {
            reader.poll(POLL).stream().filter(record -> record.offset() < end).forEach(this::print);
        }
    }

    private void print(Incoming incoming) {
        ReadableRecord readable =
                ReadableRecord.read(GroupCoordinatorKind.TOPIC, buffer(incoming.key()), buffer(incoming.value()));
        if (group == null || readable.group().isEmpty() || group.equals(readable.group())) {
            print(incoming.offset(), readable);
        }
    }

    private static @Nullable ByteBuffer buffer(byte @Nullable [] bytes) {
        return bytes == null ? null : ByteBuffer.wrap(bytes);
    }

    private void print(long offset, ReadableRecord readable) {
        if (format.format() == Format.JSON) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("offset", offset);
            line.put("registration", readable.name());
            line.put("content", readable.content());
            Json.print(line, console.out());
        } else {
            console.out()
                    .println("log/" + offset + " " + Untrusted.visible(readable.name()) + " "
                            + Untrusted.visible(String.valueOf(readable.content())));
        }
    }
}
