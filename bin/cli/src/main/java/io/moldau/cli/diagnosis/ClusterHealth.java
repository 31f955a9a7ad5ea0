package io.moldau.cli.diagnosis;

import io.moldau.admin.Admin;
import io.moldau.cli.common.ClusterCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.Json;
import io.moldau.report.Pause;
import io.moldau.report.health.HealthReport;
import java.time.Duration;
import java.time.InstantSource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau cluster health}. */
@Command(
        description = {
            "Says whether the cluster is healthy, and if not, why and what to do.",
            "Exit code: 0 healthy, 1 degraded (everything works, but a replica or a disk is missing),",
            "2 broken (partitions without a leader, refused writes, no controller) or unreachable."
        })
public final class ClusterHealth extends ClusterCommand {

    private static final Duration INTERVAL = Duration.ofSeconds(2);

    @Option(
            names = {"-w", "--watch"},
            description = "Keep looking, and print each change")
    private boolean watch;

    @Option(
            names = {"-e", "--exit-when-healthy"},
            description = "Keep looking until the cluster is healthy, then exit with 0")
    private boolean exitWhenHealthy;

    @Mixin
    private FormatOption format = new FormatOption();

    private final InstantSource clock;
    private final Pause pause;

    /** A command that writes to {@code console}, and pauses between two checks. */
    public ClusterHealth(Console console, AdminFactory admins, InstantSource clock, Pause pause) {
        super(console, admins);
        this.clock = clock;
        this.pause = pause;
    }

    @Override
    public Integer call() {
        try (Admin admin = connect()) {
            HealthReport report = examine(admin);
            print(report);
            while ((watch || exitWhenHealthy)
                    && !(exitWhenHealthy && report.verdict() == HealthReport.Verdict.HEALTHY)
                    && !console.out().checkError()) {
                pause.sleep(INTERVAL);
                HealthReport next = examine(admin);
                if (!next.equals(report)) {
                    print(next);
                }
                report = next;
            }
            return report.verdict().exitCode();
        }
    }

    private HealthReport examine(Admin admin) {
        return HealthReport.of(admin, clock, pause, gap -> console.err().println("moldau: " + gap));
    }

    private void print(HealthReport report) {
        if (format.format() == Format.JSON) {
            Json.print(report.document(), console.out());
        } else {
            console.out().println("The cluster is " + report.verdict() + ": " + report.summary());
            FindingPrinter.print(report.findings(), console);
        }
        console.out().flush();
    }
}
