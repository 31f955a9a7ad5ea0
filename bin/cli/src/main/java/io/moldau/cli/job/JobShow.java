package io.moldau.cli.job;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.common.FormatOption;
import io.moldau.report.Format;
import io.moldau.report.JobId;
import io.moldau.report.JobReport;
import io.moldau.report.Json;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code moldau job show}. */
@Command(description = "Shows a job with its tasks, and where and how often each was attempted.")
public final class JobShow extends AdminCommand {
    @Parameters(paramLabel = "<job>", description = "An id from moldau job list")
    private String job = "";

    @Mixin
    private FormatOption format = new FormatOption();

    /** A command that writes to {@code console}. */
    public JobShow(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        var relations = JobId.parse(job).describe(admin);
        if (format.format() == Format.JSON) {
            Json.print(relations, console.out());
            return;
        }
        var jobs = relations.getOrDefault("jobs", List.of());
        var tasks = relations.getOrDefault("tasks", List.of());
        JobReport.jobs(jobs).print(Format.TEXT, console.out());
        console.out().println();
        JobReport.attempts(tasks, relations.getOrDefault("attempts", List.of())).print(Format.TEXT, console.out());
        if (jobs.get(0).get("tasks") instanceof Long count && count > tasks.size()) {
            console.out().println("and " + (count - tasks.size()) + " more tasks");
        }
    }
}
