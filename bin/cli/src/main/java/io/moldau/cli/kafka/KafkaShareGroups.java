package io.moldau.cli.kafka;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.admin.ShareOffset;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-share-groups}. */
@Command(description = "Lists, describes, resets and deletes share groups, with the options of Kafka's tool.")
public final class KafkaShareGroups extends KafkaGroupCommand {

    private static final Pattern STATES =
            Pattern.compile("(?i)|\\s*(empty|stable|dead)(\\s*,\\s*(empty|stable|dead))*\\s*");

    /** What to do: exactly one. */
    static final class Action {
        @Option(names = "--list", description = "Print the names of the groups")
        private boolean list;

        @Option(names = "--describe", description = "Print the start offsets, the members or the state of groups")
        private boolean describe;

        @Option(names = "--reset-offsets", description = "Change the start offsets of a group without members")
        private boolean reset;

        @SuppressWarnings("UnusedVariable") // the default when the others are not given
        @Option(names = "--delete-offsets", description = "Delete the delivery state of a group in some topics")
        private boolean deleteOffsets;

        @Option(names = "--delete", description = "Delete groups without members")
        private boolean delete;
    }

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Mixin
    private OffsetOptions offsetOptions = new OffsetOptions(true);

    /** A command that writes to {@code console}. */
    public KafkaShareGroups(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        if (action.list) {
            list(admin, console.out());
            return 0;
        }
        List<String> chosen = chosen(() -> names(admin));
        boolean isDone = true;
        if (action.describe) {
            for (String group : chosen) {
                isDone &= describe(admin, group, console);
            }
        } else if (action.delete) {
            isDone = delete(admin, chosen, console.out());
        } else if (action.reset) {
            isDone = offsetOptions.reset(admin, chosen, console);
        } else if (chosen.size() == 1) {
            isDone = offsetOptions.delete(admin, chosen.get(0), console.out());
        } else {
            throw new Failure("--delete-offsets needs one --group");
        }
        return isDone ? 0 : 1;
    }

    private static List<String> names(Admin admin) {
        return Futures.await(admin.groups().list()).all().stream()
                .filter(GroupListing::isShare)
                .map(GroupListing::group)
                .toList();
    }

    private void list(Admin admin, PrintStream out) {
        if (state != null && !STATES.matcher(state).matches()) {
            throw new Failure("--state " + state + " is not a list of these: Empty, Stable, Dead");
        }
        PartialResult<List<GroupListing>> all = Futures.await(admin.groups().list());
        List<GroupListing> wanted = all.found().stream()
                .filter(group -> group.isShare() && isIn(state, group.state()))
                .toList();
        if (state == null) {
            wanted.forEach(group -> out.println(Untrusted.visible(group.group())));
        } else {
            Columns columns = new Columns(new int[] {15, 0}, "GROUP", "STATE");
            wanted.forEach(group -> columns.row(group.group(), group.state()));
            columns.print(out);
        }
        all.checkComplete();
    }

    /** DeleteGroups takes a group of any type, so the tool has to leave the others out. */
    private boolean delete(Admin admin, List<String> chosen, PrintStream out) {
        offsetOptions.checkForDeletion();
        Map<String, String> refused = new TreeMap<>();
        chosen.forEach(group -> refused.put(group, notShared(group)));
        names(admin).forEach(refused::remove);
        return GroupDeletion.run(admin, "share", chosen, refused, out);
    }

    private static String notShared(String group) {
        return "Group '" + Untrusted.visible(group) + "' is not a share group.";
    }

    /** Returns whether there is such a share group. */
    private boolean describe(Admin admin, String name, Console console) {
        GroupDescription group = Futures.await(admin.groups().describe(name));
        String subject = "Share group '" + Untrusted.visible(name) + "' ";
        PrintStream out = console.out();
        out.println();
        if (group.isDead() || !group.listing().isShare()) {
            out.println("Error: " + (group.isDead() ? subject + "does not exist." : notShared(name)));
            return false;
        } else if (group.members().isEmpty()) {
            console.err().println(subject + "has no active members.");
        }
        GroupTables tables = new GroupTables(admin, group, verbose);
        if (members) {
            if (!group.members().isEmpty()) {
                tables.shareMembers().print(out);
            }
        } else if (state != null) {
            tables.shareState().print(out);
        } else {
            Map<TopicPartition, ShareOffset> starts =
                    Futures.await(admin.groups().shares().offsets(name));
            if (starts.isEmpty()) {
                out.println(subject + "has no offset information.");
            } else {
                tables.shareOffsets(starts).print(out);
            }
        }
        return true;
    }
}
