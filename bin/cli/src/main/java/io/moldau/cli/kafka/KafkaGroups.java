package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.message.ConsumerAssignment;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code kafka-groups}. */
@Command(description = "Lists the groups of all types, with the options of Kafka's tool.")
public final class KafkaGroups extends KafkaCommand {

    /** Only Kafka 4 has groups of the last. */
    private static final List<String> TYPES =
            List.of(GroupListing.CLASSIC, GroupListing.CONSUMER, GroupListing.SHARE, "streams");

    @SuppressWarnings("UnusedVariable") // the only action
    @Option(names = "--list", required = true, description = "Print the name, type and protocol of each group")
    private boolean list;

    @Option(
            names = "--group-type",
            paramLabel = "<type>",
            description = "Only groups of this type: classic, consumer, share or streams")
    private @Nullable String type;

    @Option(names = "--protocol", paramLabel = "<protocol>", description = "Only groups with this type of members")
    private @Nullable String protocol;

    @Option(names = "--consumer", description = "Only groups of consumers, of both types")
    private boolean consumer;

    @Option(names = "--share", description = "Only share groups")
    private boolean share;

    @Option(names = "--streams", description = "Only Streams groups")
    private boolean streams;

    /** A command that writes to {@code console}. */
    public KafkaGroups(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        if (type != null && TYPES.stream().noneMatch(type::equalsIgnoreCase)) {
            throw new Failure("--group-type " + type + " is not one of these: " + String.join(", ", TYPES));
        }
        if (Stream.of(consumer, share, streams, type != null || protocol != null)
                        .filter(isGiven -> isGiven)
                        .count()
                > 1) {
            throw new Failure("--consumer, --share and --streams each allow no other filter");
        }
        PartialResult<List<GroupListing>> groups = Futures.await(admin.groups().list());
        Columns columns = new Columns(new int[] {20, 20, 20}, "GROUP", "TYPE", "PROTOCOL");
        groups.found().stream()
                .filter(this::isWanted)
                .forEach(group -> columns.row(group.group(), typeName(group), group.protocolType()));
        columns.print(console.out());
        groups.checkComplete();
        return 0;
    }

    private boolean isWanted(GroupListing group) {
        if (consumer) {
            return group.protocolType().isEmpty() || group.protocolType().equals(ConsumerAssignment.PROTOCOL_TYPE);
        }
        String wanted = share ? GroupListing.SHARE : streams ? "streams" : type;
        return (wanted == null || wanted.equalsIgnoreCase(group.type()))
                && (protocol == null || protocol.equals(group.protocolType()));
    }

    /** The type of a group as Kafka's tools spell it. */
    static String typeName(GroupListing group) {
        String type = group.type();
        return TYPES.contains(type) ? type.substring(0, 1).toUpperCase(Locale.ROOT) + type.substring(1) : "Unknown";
    }
}
