package io.moldau.cli.group;

import io.moldau.admin.Admin;
import io.moldau.admin.GroupDescription;
import io.moldau.admin.GroupDescription.Epochs;
import io.moldau.admin.GroupDescription.MemberDescription;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.protocol.api.MemberStatus;
import io.moldau.protocol.api.MemberStatus.Progress;
import io.moldau.report.Format;
import io.moldau.report.GroupFinder;
import io.moldau.report.GroupReport;
import io.moldau.report.Json;
import io.moldau.report.QueueReport;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau group describe}. */
@Command(
        description = {
            "Shows the members of a group and its lag in each partition.",
            "LAG counts the records after the committed offset, LAG-SECONDS is the age of the first of them.",
            "A group of the type consumer also has epochs, each member's target, and the members that it waits for.",
            "A share group has start offsets, LAG counts the records that it is not done with, and LOCKS those that members hold."
                    + " A sentence says which record holds each partition up, and why."
        })
public final class GroupDescribe extends AdminCommand {

    private static final int MAX_HOLDERS = 5;
    private static final int MAX_OLDEST = 20;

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
        String id = Untrusted.visible(group.listing().group());
        out.println("Group " + id + " (" + group.listing().state() + "), "
                + protocol(group)
                + (size == 0 ? "no members" : size == 1 ? "1 member" : size + " members")
                + ", coordinator " + group.listing().coordinator());
        report.members().print(Format.TEXT, out);
        if (size > 0) {
            out.println();
        }
        QueueReport queue = report.queue();
        if (size > 0 && group.epochs() != null && queue == null) {
            report.statuses().print(Format.TEXT, out);
            printHolders(group.heldUpBy(), out);
            out.println();
        }
        report.partitions().print(Format.TEXT, out);
        if (!report.hasCommitted()) {
            out.println(
                    queue == null
                            ? "The group has not committed any offset."
                            : "The group has not begun in any partition.");
        }
        if (queue != null) {
            printOldest(queue.explanations(), out);
        }
    }

    private static void printOldest(List<String> explanations, PrintStream out) {
        if (!explanations.isEmpty()) {
            out.println();
        }
        explanations.stream().limit(MAX_OLDEST).map(Untrusted::visible).forEach(out::println);
        if (explanations.size() > MAX_OLDEST) {
            out.println(explanations.size() + " partitions have records in flight; --format json shows all.");
        }
    }

    private static String protocol(GroupDescription group) {
        String name = Untrusted.visible(group.protocol());
        Epochs epochs = group.epochs();
        if (epochs == null) {
            return name.isEmpty() ? "" : "protocol " + name + ", ";
        }
        return "type " + group.listing().type() + ", " + (name.isEmpty() ? "" : "assignor " + name + ", ") + "epoch "
                + epochs.group() + ", target epoch " + epochs.target() + ", ";
    }

    private static void printHolders(List<MemberDescription> holders, PrintStream out) {
        for (MemberDescription member : holders.subList(0, Math.min(holders.size(), MAX_HOLDERS))) {
            out.println(Untrusted.visible("The group waits for " + member.memberId() + " (client " + member.clientId()
                    + " at " + member.host() + ") to " + awaited(Objects.requireNonNull(member.status())) + "."));
        }
        if (holders.size() > MAX_HOLDERS) {
            out.println("It waits for " + holders.size() + " members in all.");
        }
    }

    private static String awaited(MemberStatus status) {
        if (status.progress() == Progress.AWAY) {
            return "return, or for its session to end";
        }
        return status.unreleased().isEmpty()
                ? "learn of its target"
                : status.unreleased().stream().map(Object::toString).collect(Collectors.joining(",", "release ", ""));
    }
}
