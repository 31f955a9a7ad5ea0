package io.moldau.cli.kafka;

import com.google.re2j.PatternSyntaxException;
import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupListing;
import io.moldau.admin.PartialResult;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kafka-consumer-groups}. */
@Command(description = "Lists, describes, resets and deletes consumer groups, with the options of Kafka's tool.")
public final class KafkaConsumerGroups extends KafkaGroupCommand {

    private static final Pattern TYPES =
            Pattern.compile("(?i)|\\s*(classic|consumer)(\\s*,\\s*(classic|consumer))*\\s*");

    /** What to do: exactly one. */
    static final class Action {
        @Option(names = "--list", description = "Print the names of the groups")
        private boolean list;

        @SuppressWarnings("UnusedVariable") // the default when the others are not given
        @Option(names = "--describe", description = "Print the lag, the members or the state of groups")
        private boolean describe;

        @Option(names = "--reset-offsets", description = "Change the committed offsets of a group without members")
        private boolean reset;

        @Option(names = "--delete-offsets", description = "Delete the committed offsets of a group in some topics")
        private boolean deleteOffsets;

        @Option(names = "--delete", description = "Delete groups without members")
        private boolean delete;

        @Option(
                names = "--validate-regex",
                paramLabel = "<regex>",
                description = "Check a pattern for a subscription, in the syntax of RE2")
        private @Nullable String regex;
    }

    @ArgGroup(multiplicity = "1")
    private Action action = new Action();

    @Option(
            names = "--type",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "<types>",
            description = "With --list: the types, or only groups of one of these: classic, consumer")
    private @Nullable String type;

    @Mixin
    private OffsetOptions offsetOptions = new OffsetOptions(false);

    /** A command that writes to {@code console}. */
    public KafkaConsumerGroups(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    int run(Admin admin, Console console) {
        if (action.regex != null) {
            return validate(action.regex, console.out()) ? 0 : 1;
        }
        if (action.list) {
            PartialResult<List<GroupListing>> found =
                    Futures.await(admin.groups().list());
            list(found.found(), console.out());
            found.checkComplete();
            return 0;
        }
        List<String> chosen = chosen(() -> Futures.await(admin.groups().list()).all().stream()
                .filter(group -> !group.isShare())
                .map(GroupListing::group)
                .toList());
        if (action.delete) {
            offsetOptions.checkForDeletion();
            return GroupDeletion.run(admin, "consumer", chosen, Map.of(), console.out()) ? 0 : 1;
        }
        if (action.deleteOffsets) {
            if (chosen.size() != 1) {
                throw new Failure("--delete-offsets needs one --group");
            }
            return offsetOptions.delete(admin, chosen.get(0), console.out()) ? 0 : 1;
        }
        if (action.reset) {
            return offsetOptions.reset(admin, chosen, console) ? 0 : 1;
        }
        int missing = 0;
        for (String group : chosen) {
            missing += describe(admin, group, console) ? 0 : 1;
        }
        return missing == 0 ? 0 : 1;
    }

    private static boolean validate(String regex, PrintStream out) {
        String subject = "The regular expression `" + Untrusted.visible(regex) + "` is ";
        try {
            var unused = com.google.re2j.Pattern.compile(regex);
            out.println(subject + "valid.");
            return true;
        } catch (PatternSyntaxException e) {
            out.println(subject + "invalid: " + e.getDescription() + ".");
            return false;
        }
    }

    private void list(List<GroupListing> found, PrintStream out) {
        if (type != null && !TYPES.matcher(type).matches()) {
            throw new Failure("--type " + type + " is not a list of these: classic, consumer");
        }
        List<GroupListing> wanted = found.stream()
                .filter(group -> !group.isShare() && isIn(state, group.state()) && isIn(type, group.type()))
                .toList();
        if (state == null && type == null) {
            wanted.forEach(group -> out.println(Untrusted.visible(group.group())));
            return;
        }
        List<String> titles = new ArrayList<>(List.of("GROUP"));
        if (type != null) {
            titles.add("TYPE");
        }
        if (state != null) {
            titles.add("STATE");
        }
        int[] widths = new int[titles.size()];
        Arrays.fill(widths, 20);
        widths[0] = 25;
        Columns columns = new Columns(widths, titles.toArray(String[]::new));
        for (GroupListing group : wanted) {
            List<Object> row = new ArrayList<>(List.of(group.group()));
            if (type != null) {
                row.add(KafkaGroups.typeName(group));
            }
            if (state != null) {
                row.add(group.state());
            }
            columns.row(row.toArray());
        }
        columns.print(out);
    }

    /** Returns whether the group exists. */
    private boolean describe(Admin admin, String name, Console console) {
        GroupDescription group = Futures.await(admin.groups().describe(name));
        String shown = Untrusted.visible(name);
        if (group.listing().isShare()) {
            console.out().println("\nError: Group '" + shown + "' is a share group: use moldau group describe.");
            return false;
        }
        if (group.isDead()) {
            console.out().println("\nError: Consumer group '" + shown + "' does not exist.");
        } else if (group.members().isEmpty()) {
            console.err().println("\nConsumer group '" + shown + "' has no active members.");
        } else if (!group.listing().state().equals("Stable")) {
            console.err().println("\nWarning: Consumer group '" + shown + "' is rebalancing.");
        }
        GroupTables tables = new GroupTables(admin, group, verbose);
        Columns columns = members ? tables.members() : state != null ? tables.state() : tables.offsets();
        if (!group.isDead() || members) {
            console.out().println();
            columns.print(console.out());
        }
        return !group.isDead();
    }
}
