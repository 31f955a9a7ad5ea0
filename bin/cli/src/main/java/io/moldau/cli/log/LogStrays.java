package io.moldau.cli.log;

import io.moldau.admin.Admin;
import io.moldau.admin.StoredLog;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.Format;
import io.moldau.report.LogInventory;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau log strays}. */
@Command(
        description = {
            "Lists the logs that brokers have set aside, and those that lie in place without a replica, and says why.",
            "Each stays until moldau log adopt makes it the log of its partition, or moldau log discard deletes it.",
            "Exit code: 0 the list is complete, 1 a broker or a log directory is missing from it."
        })
public final class LogStrays extends AdminCommand {

    @Parameters(arity = "0..*", paramLabel = "<topic>", description = "Only the strays of these topics")
    private List<String> topics = List.of();

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public LogStrays(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        LogInventory inventory = LogInventory.take(admin, List.of());
        List<StoredLog> strays = inventory.strays().stream()
                .filter(log ->
                        topics.isEmpty() || topics.contains(log.partition().topic()))
                .toList();
        if (format.format() == Format.JSON) {
            inventory.list(strays).print(Format.JSON, console.out());
        } else {
            strays.forEach(stray -> LogText.print(lines(inventory, stray), console));
        }
        console.out().flush();
        if (!inventory.gaps().isEmpty()) {
            throw new Failure("there may be more strays: " + String.join("; ", inventory.gaps()));
        } else if (format.format() != Format.JSON) {
            console.err()
                    .println(
                            strays.isEmpty()
                                    ? "No strays."
                                    : "moldau log adopt <directory> and moldau log discard <directory> say what they would do.");
        }
    }

    /** A block for each stray: names, ids and reasons are too long for the columns of a table. */
    private static List<String> lines(LogInventory inventory, StoredLog stray) {
        Boolean current = inventory.hasIdOf(stray.partition().topic(), stray);
        String id = stray.topicId().equals(Uuid.ZERO) ? "no topic id" : "topic id " + stray.topicId();
        String time = LogInventory.time(stray.setAsideMs());
        return List.of(
                stray.directory(),
                "  where  broker " + stray.broker() + ", " + stray.logDir(),
                "  of     " + stray.partition() + ", " + id
                        + (current == null ? "" : current ? " (the current one)" : " (not the current one)"),
                "  has    " + LogText.content(stray),
                "  why    " + stray.reason() + (time == null ? "" : "; set aside at " + time));
    }
}
