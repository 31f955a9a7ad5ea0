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
import io.moldau.report.GroupReport;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau group list}. */
@Command(description = "Lists the consumer groups.")
public final class GroupList extends AdminCommand {

    /** As the protocol spells them, in the order in which a group enters them. */
    private static final List<String> STATES =
            List.of("Empty", "PreparingRebalance", "CompletingRebalance", "Stable", "Dead");

    @Option(
            names = "--state",
            paramLabel = "<state>",
            split = ",",
            description = "Only groups in these states; may be repeated")
    private List<String> states = List.of();

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public GroupList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        List<String> wanted = states.stream().map(GroupList::state).toList();
        PartialResult<List<GroupListing>> groups = Futures.await(admin.groups().list());
        GroupReport.list(groups.found().stream()
                        .filter(group -> wanted.isEmpty() || wanted.contains(group.state()))
                        .toList())
                .print(format.format(), console.out());
        groups.checkComplete();
    }

    private static String state(String typed) {
        return STATES.stream()
                .filter(state -> state.equalsIgnoreCase(typed))
                .findFirst()
                .orElseThrow(() -> new Failure(
                        "'" + typed + "' is not a group state; the states are: " + String.join(", ", STATES)));
    }
}
