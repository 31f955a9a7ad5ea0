package io.moldau.cli.job;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.JobReport;
import io.moldau.report.Json;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code moldau job list}. */
@Command(
        description =
                "Lists the background work of all brokers: reassignment, recovery, compaction, audit, scan, move and recall.")
public final class JobList extends AdminCommand {
    @Option(
            names = {"-a", "--all"},
            description = "Include the jobs that have ended recently")
    private boolean all;

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public JobList(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        var jobs = JobReport.list(admin, all);
        var shown = jobs.found();
        if (format.format() == Format.JSON) {
            Json.print(shown, console.out());
        } else if (shown.isEmpty()) {
            console.err()
                    .println(
                            all ? "No broker reports a job." : "No job is running; --all shows those that have ended.");
        } else {
            JobReport.jobs(shown).print(Format.TEXT, console.out());
        }
        jobs.checkComplete();
    }
}
