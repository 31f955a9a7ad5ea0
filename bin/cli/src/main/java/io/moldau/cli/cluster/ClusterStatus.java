package io.moldau.cli.cluster;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.ClusterReport;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.PartitionHealth;
import io.moldau.report.Untrusted;
import java.io.PrintStream;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code moldau cluster status}. */
@Command(description = "Shows the brokers, the controller and the health of the partitions.")
public final class ClusterStatus extends AdminCommand {

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public ClusterStatus(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        ClusterReport report = ClusterReport.of(admin);
        if (format.format() == Format.JSON) {
            Json.print(report.document(), console.out());
        } else {
            print(report, console.out());
        }
    }

    private static void print(ClusterReport report, PrintStream out) {
        int controller = report.cluster().controller();
        out.println("Cluster " + report.cluster().id() + ", "
                + (controller < 0 ? "no controller" : "controller " + controller));
        report.brokers().print(Format.TEXT, out);
        PartitionHealth health = report.health();
        out.println(health.partitions() + " partitions: " + health.underReplicated() + " under-replicated, "
                + health.offline() + " offline, " + health.belowMinInSync() + " below min.insync.replicas");
        Map<String, StringJoiner> brokers = new TreeMap<>();
        report.versions()
                .forEach((id, version) -> brokers.computeIfAbsent(version, first -> new StringJoiner(","))
                        .add(id.toString()));
        brokers.forEach((version, ids) -> out.println("Moldau " + Untrusted.visible(version) + " runs on " + ids));
        report.features().forEach((name, level) -> {
            if (level > 0) {
                out.println("Feature " + Untrusted.visible(name) + " has level " + level);
            }
        });
    }
}
