package io.moldau.cli.job;

import io.moldau.admin.Admin;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.report.JobId;
import io.moldau.report.action.JobCancellation;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code moldau job cancel}. */
@Command(
        description = {
            "Stops a job. After a reassignment the partition keeps the replicas that it had before.",
            "After a compaction the replica is not compacted for an hour. A recovery cannot be stopped."
        })
public final class JobCancel extends AdminCommand {
    @Parameters(paramLabel = "<job>", description = "An id from moldau job list")
    private String job = "";

    /** A command that writes to {@code console}. */
    public JobCancel(Console console, AdminFactory admins) {
        super(console, admins);
    }

    @Override
    protected void run(Admin admin, Console console) {
        console.out().println(new JobCancellation(JobId.parse(job), console.err()).cancel(admin));
    }
}
