package io.moldau.cli.kafka;

import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that Kafka's tools for consumer groups and for share groups have in common. */
abstract class KafkaGroupCommand extends KafkaCommand {
    @Option(names = "--group", paramLabel = "<group>", description = "The group; may be repeated")
    private List<String> groups = new ArrayList<>();

    @Option(names = "--all-groups", description = "Every group of the kind that this tool is for")
    private boolean allGroups;

    @SuppressWarnings("UnusedVariable") // the default
    @Option(names = "--offsets", description = "With --describe: the lag in each partition, as without it")
    private boolean offsets;

    @Option(names = "--members", description = "With --describe: the members")
    boolean members;

    @Option(
            names = "--verbose",
            description =
                    "With --describe: also the partitions of members, and the epochs and targets that the group has")
    boolean verbose;

    @Option(
            names = "--state",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "<states>",
            description = "With --describe: the state. With --list: the states, or only groups in one of these")
    @Nullable
    String state;

    @Option(names = "--timeout", paramLabel = "<ms>", description = "How long to wait for a response")
    private @Nullable String timeoutMs;

    KafkaGroupCommand(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    void addTo(Map<String, String> properties, Console console) {
        if (timeoutMs != null) {
            properties.put("request.timeout.ms", timeoutMs);
        }
    }

    /** The groups that the options name; {@code all} is called only for {@code --all-groups}. */
    final List<String> chosen(Supplier<List<String>> all) {
        if (allGroups == !groups.isEmpty()) {
            throw new Failure("choose either --group or --all-groups");
        }
        return allGroups ? all.get() : groups;
    }

    /** Whether a comma-separated list contains the value, ignoring case; a null or empty list matches everything. */
    static boolean isIn(@Nullable String list, String value) {
        return list == null
                || list.isEmpty()
                || Arrays.stream(list.split(",", -1))
                        .anyMatch(each -> each.strip().equalsIgnoreCase(value));
    }
}
