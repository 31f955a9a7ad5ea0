package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.UnreachableException;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.NotFoundException;
import io.moldau.report.PartitionChoice;
import io.moldau.report.RefusalException;
import io.moldau.report.Untrusted;
import io.moldau.report.action.OffsetReset;
import io.moldau.report.action.OffsetReset.NewOffset;
import io.moldau.report.action.ResetTarget;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options of {@code --reset-offsets} and {@code --delete-offsets}, for consumer groups or for share groups. */
final class OffsetOptions {

    /** Names that need no quotes in a CSV file; Kafka's tool quotes all longer ones. */
    private static final Pattern UNQUOTED = Pattern.compile("[^\\x00-,\\\\]{1,24}");

    /** The reset target: exactly one. */
    static final class Target {
        @Option(names = "--to-earliest", description = "To the oldest record")
        private boolean earliest;

        @Option(names = "--to-latest", description = "To the next record")
        private boolean latest;

        @Option(names = "--to-current", description = "To the committed offset, or to the nearest one that exists")
        private boolean current;

        @Option(names = "--to-offset", paramLabel = "<offset>", description = "To this offset")
        private @Nullable Long offset;

        @Option(names = "--shift-by", paramLabel = "<n>", description = "By this many offsets; backwards if negative")
        private @Nullable Long shift;

        @Option(
                names = "--to-datetime",
                paramLabel = "<time>",
                description = "To the first record from then on: 2026-11-01T10:00:00.000")
        private @Nullable String time;

        @Option(names = "--by-duration", paramLabel = "<duration>", description = "To this long ago: PT1H30M")
        private @Nullable String duration;

        @Option(
                names = "--from-file",
                paramLabel = "<file>",
                description = "To the offsets that --export has printed: lines of topic,partition,offset, with"
                        + " the group before them if there are several")
        private @Nullable Path file;
    }

    @ArgGroup
    private @Nullable Target target;

    @Option(
            names = "--topic",
            paramLabel = "<topic[:n,n]>",
            description = "The topic, or some of its partitions; may be repeated")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--all-topics", description = "Every partition with a committed offset")
    private boolean allTopics;

    @Option(names = "--execute", description = "Commit the new offsets")
    private boolean execute;

    @Option(names = "--dry-run", description = "Only print them, as without --execute")
    private boolean dryRun;

    @Option(names = "--export", description = "Print them as CSV")
    private boolean export;

    private final boolean isShare;

    OffsetOptions(boolean isShare) {
        this.isShare = isShare;
    }

    /** Refuses the options with which a user expects {@code --delete} to do less than it does. */
    void checkForDeletion() {
        if (dryRun || !topics.isEmpty()) {
            throw new Failure("--delete deletes whole groups at once, and takes neither --topic nor --dry-run");
        }
    }

    /** Returns whether all groups could be reset. */
    boolean reset(Admin admin, List<String> groups, Console console) {
        Map<String, Map<TopicPartition, Long>> plans =
                target == null || target.file == null ? null : OffsetFile.read(target.file, groups, console::warn);
        if (plans == null && allTopics == !topics.isEmpty()) {
            throw new Failure("choose either --topic or --all-topics");
        }
        if (execute && dryRun) {
            throw new Failure("choose either --execute or --dry-run");
        }
        ResetTarget chosen = plans == null ? chosen() : null;
        Columns columns = new Columns(
                isShare ? new int[] {15, 15, 10, 0} : new int[] {30, 30, 10, 15},
                "GROUP",
                "TOPIC",
                "PARTITION",
                "NEW-OFFSET");
        boolean isDone = true;
        for (String group : groups) {
            List<NewOffset> offsets;
            try {
                offsets = reset(admin, group, chosen, plans == null ? Map.of() : plans.getOrDefault(group, Map.of()));
            } catch (RefusalException | NotFoundException | ApiException | UnreachableException e) {
                // Continues with the other groups, and prints the offsets of each that succeeds.
                console.out().println("\nError: " + Untrusted.visible(String.valueOf(e.getMessage())));
                isDone = false;
                continue;
            }
            for (NewOffset each : offsets) {
                TopicPartition partition = each.log().partition();
                if (export) {
                    console.out()
                            .println((groups.size() > 1 ? csv(group) + "," : "") + csv(partition.topic()) + ","
                                    + partition.partition() + "," + each.offset());
                }
                columns.row(group, partition.topic(), partition.partition(), each.offset());
            }
        }
        console.out().println();
        if (!export) {
            columns.print(console.out());
        }
        return isDone;
    }

    /**
     * Plans the new offsets of a group, and commits them with {@code --execute}.
     *
     * @param chosen null to take them from {@code planned}
     */
    private List<NewOffset> reset(
            Admin admin, String group, @Nullable ResetTarget chosen, Map<TopicPartition, Long> planned) {
        GroupListing listing = Futures.await(admin.groups().describe(group)).listing();
        if (listing.isShare() && !isShare) {
            throw new Failure("Group '" + group + "' is a share group: use moldau group reset.");
        }
        String state = listing.state();
        if (!state.equals("Empty") && !state.equals("Dead")) {
            throw new Failure(
                    listing.isShare()
                            ? "Share group '" + group + "' is not empty."
                            : "Assignments can only be reset if the group '" + group
                                    + "' is inactive, but the current state is " + state + ".");
        }
        if (chosen == null && planned.isEmpty()) {
            throw new Failure("No reset plan for group " + group + " found");
        }
        List<String> partitions = chosen != null ? topics : PartitionChoice.texts(planned.keySet());
        ResetTarget to = chosen != null ? chosen : new ResetTarget.Chosen(planned);
        OffsetReset reset = isShare
                ? OffsetReset.planShare(admin, group, partitions, to)
                : OffsetReset.plan(admin, group, partitions, to);
        if (execute) {
            reset.commit(admin);
        }
        return reset.offsets();
    }

    private static String csv(String name) {
        return UNQUOTED.matcher(name).matches() ? name : "\"" + name.replace("\"", "\"\"") + "\"";
    }

    /** Deletes the committed offsets in the chosen topics; returns whether all are gone. */
    boolean delete(Admin admin, String group, PrintStream out) {
        if (topics.isEmpty()) {
            throw new Failure("--delete-offsets needs --topic");
        } else if (dryRun) {
            throw new Failure("--delete-offsets deletes at once, and takes no --dry-run");
        } else if (isShare) {
            return deleteOfShareGroup(admin, group, out);
        }
        List<TopicPartition> partitions = topics.stream()
                .flatMap(topic -> PartitionChoice.parse(topic).find(admin).stream())
                .toList();
        Map<TopicPartition, ApiException> refused = new TreeMap<>();
        String name = Untrusted.visible(group);
        try {
            refused.putAll(Futures.await(admin.groups().deleteOffsets(group, partitions)));
            out.println(
                    refused.isEmpty()
                            ? "Request succeed for deleting offsets with topic " + String.join(", ", topics) + " group "
                                    + name
                            : "\nError: Encounter some partition level error, see the follow-up details:");
        } catch (ApiException e) {
            out.println("\nError: "
                    + (e.error() == ErrorCode.GROUP_ID_NOT_FOUND
                            ? "'" + name + "' does not exist."
                            : "Encounter some unknown error: " + e.error()));
            partitions.forEach(partition -> refused.put(partition, e));
        }
        Columns columns = new Columns(new int[] {30, 15, 15}, "TOPIC", "PARTITION", "STATUS");
        for (TopicPartition each : partitions) {
            ApiException reason = refused.get(each);
            columns.row(
                    each.topic(), each.partition(), reason == null ? "Successful" : "Error: :" + reason.getMessage());
        }
        out.println();
        columns.print(out);
        return refused.isEmpty();
    }

    private boolean deleteOfShareGroup(Admin admin, String group, PrintStream out) {
        Map<String, ApiException> refused = new TreeMap<>();
        try {
            refused.putAll(Futures.await(admin.groups().shares().deleteOffsets(group, topics)));
        } catch (ApiException e) {
            out.println("\nError: " + Untrusted.visible(String.valueOf(e.getMessage())));
            topics.forEach(topic -> refused.put(topic, e));
        }
        Columns columns = new Columns(new int[] {15, 0}, "TOPIC", "STATUS");
        for (String topic : new TreeSet<>(topics)) {
            ApiException reason = refused.get(topic);
            columns.row(topic, reason == null ? "Successful" : "Error: " + reason.getMessage());
        }
        out.println();
        columns.print(out);
        return refused.isEmpty();
    }

    private ResetTarget chosen() {
        if (target == null) {
            throw new Failure("--reset-offsets needs a target, such as --to-earliest or --to-offset");
        }
        if (target.shift != null) {
            return new ResetTarget.ShiftBy(target.shift);
        }
        String text = target.earliest
                ? "earliest"
                : target.latest
                        ? "latest"
                        : target.current
                                ? "current"
                                : target.offset != null
                                        ? target.offset.toString()
                                        : target.time != null ? target.time : String.valueOf(target.duration);
        return ResetTarget.parse(text, Instant.now(), ZoneId.of("UTC"));
    }
}
