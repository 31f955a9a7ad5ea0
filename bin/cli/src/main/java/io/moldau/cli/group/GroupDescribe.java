package io.moldau.cli.group;

import io.moldau.admin.Admin;
import io.moldau.admin.GroupDescription;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.GroupFinder;
import io.moldau.report.GroupReport;
import io.moldau.report.Json;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.time.InstantSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau group describe}. */
@Command(
        description = {
            "Shows the members of a group and its lag in each partition.",
            "LAG counts the records after the committed offset, LAG-SECONDS is the age of the first of them."
        })
public final class GroupDescribe extends AdminCommand {

    @Parameters(paramLabel = "<group>", description = "Name of the group")
    private String name = "";

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;

    /** A command that writes to {@code console}; lag in time is relative to the current time of {@code clock}. */
    public GroupDescribe(Console console, AdminFactory admins, InstantSource clock) {
        super(console, admins);
        this.clock = clock;
    }

    @Override
    protected void run(Admin admin, Console console) {
        GroupReport report = GroupReport.of(admin, GroupFinder.find(admin, name), clock.instant());
        if (format.format() == Format.JSON) {
            Json.print(report.document(), console.out());
        } else {
            print(report, console.out());
        }
        report.lags().checkComplete();
    }

    private static void print(GroupReport report, PrintStream out) {
        GroupDescription group = report.group();
        int size = group.members().size();
        out.println("Group " + group.listing().group() + " (" + group.listing().state() + "), "
                + (group.protocol().isEmpty() ? "" : "protocol " + Untrusted.visible(group.protocol()) + ", ")
                + (size == 0 ? "no members" : size == 1 ? "1 member" : size + " members")
                + ", coordinator " + group.listing().coordinator());
        report.members().print(Format.TEXT, out);
        if (size > 0) {
            out.println();
        }
        report.partitions().print(Format.TEXT, out);
        if (!report.hasCommitted()) {
            out.println("The group has not committed any offset.");
        }
    }
}
