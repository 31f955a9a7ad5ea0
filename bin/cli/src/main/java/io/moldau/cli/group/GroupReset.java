package io.moldau.cli.group;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.Failure;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Listing;
import io.moldau.report.action.OffsetReset;
import io.moldau.report.action.ResetTarget;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code moldau group reset}. */
@Command(
        description = {
            "Resets the committed offsets of a group without members, or the start offsets of such a share group.",
            "Only shows the new offsets, unless --execute is given."
        })
public final class GroupReset extends AdminCommand {

    @Parameters(paramLabel = "<group>", description = "Name of the group")
    private String name = "";

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "<topic[:n,n]>",
            description = "Only this topic, or some of its partitions; may be repeated (default: all partitions with"
                    + " committed offsets)")
    private List<String> topics = List.of();

    @Option(
            names = "--to",
            paramLabel = "<target>",
            description = "beginning, end, current, end-5, an offset, a time such as 2026-11-01T10:00, or how long"
                    + " ago, such as 1h30m")
    private @Nullable String to;

    @Option(names = "--shift-by", paramLabel = "<n>", description = "Move by this many offsets; backwards if negative")
    private @Nullable Long shiftBy;

    @Option(names = "--share", description = "If the group does not exist, create it as a share group")
    private boolean share;

    @Option(names = "--execute", description = "Commit the new offsets")
    private boolean execute;

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;

    /** A command that writes to {@code console}; "ago" is relative to the current time of {@code clock}. */
    public GroupReset(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    protected void run(Admin admin, Console console) {
        ResetTarget target = target();
        OffsetReset reset = share
                ? OffsetReset.planShare(admin, name, topics, target)
                : OffsetReset.plan(admin, name, topics, target);
        reset.warnings().forEach(console.err()::println);
        reset.consequences().forEach(console.err()::println);
        if (execute) {
            reset.commit(admin);
        }
        print(reset.listing(), reset.isNewGroup(), console);
    }

    private ResetTarget target() {
        if (to != null && shiftBy == null) {
            return ResetTarget.parse(to, clock.instant(), ZoneId.systemDefault());
        }
        if (shiftBy != null && to == null) {
            return new ResetTarget.ShiftBy(shiftBy);
        }
        throw new Failure("use either --to or --shift-by");
    }

    private void print(Listing listing, boolean created, Console console) {
        if (format.format() == Format.JSON) {
            Map<String, Object> document = new LinkedHashMap<>();
            document.put("group", name);
            document.put("executed", execute);
            document.put("partitions", listing.maps());
            Json.print(document, console.out());
        } else {
            listing.print(Format.TEXT, console.out());
        }
        console.err()
                .println(
                        execute
                                ? "Committed these offsets for group " + name + "."
                                : "This is a dry run: --execute commits these offsets.");
        if (created) {
            console.err().println("There " + (execute ? "was" : "is") + " no group " + name + " yet.");
        }
    }
}
