package io.moldau.cli.group;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.GroupReport;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau group list}. */
@Command(
        description = {
            "Lists the groups.",
            "The table ends with TYPE if a group has the type consumer (KIP-848) or share (KIP-932)."
        })
public final class GroupList extends AdminCommand {

    /** As the protocol spells them, in the order in which a group enters them. */
    private static final List<String> STATES =
            List.of("Empty", "PreparingRebalance", "CompletingRebalance", "Assigning", "Reconciling", "Stable", "Dead");

    private static final List<String> TYPES = List.of(GroupListing.CLASSIC, GroupListing.CONSUMER, GroupListing.SHARE);

    @Option(
            names = "--state",
            paramLabel = "<state>",
            split = ",",
            description = "Only groups in these states; may be repeated")
    private List<String> states = List.of();

    @Option(
            names = "--type",
            paramLabel = "<type>",
            description = "Only groups of this type: classic, consumer or share")
    private @Nullable String type;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public GroupList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        List<String> wanted =
                states.stream().map(state -> oneOf(STATES, "state", state)).toList();
        List<String> types = type == null ? List.of() : List.of(oneOf(TYPES, "type", type));
        PartialResult<List<GroupListing>> groups = Futures.await(admin.groups().list());
        List<GroupListing> shown = groups.found().stream()
                .filter(group -> wanted.isEmpty() || wanted.contains(group.state()))
                .filter(group -> types.isEmpty() || types.contains(GroupReport.type(group)))
                .toList();
        // Scripts count the columns of the table, so it has one more only where newer types are in use.
        boolean hasType = format.format() == Format.JSON
                || shown.stream().anyMatch(group -> !GroupReport.type(group).equals(GroupListing.CLASSIC));
        (hasType ? GroupReport.listWithTypes(shown) : GroupReport.list(shown)).print(format.format(), console.out());
        groups.checkComplete();
    }

    private static String oneOf(List<String> names, String what, String typed) {
        return names.stream()
                .filter(name -> name.equalsIgnoreCase(typed))
                .findFirst()
                .orElseThrow(() -> new Failure("'" + typed + "' is not a group " + what + "; the " + what + "s are: "
                        + String.join(", ", names)));
    }
}
