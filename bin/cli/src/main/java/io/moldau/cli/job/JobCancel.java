package io.moldau.cli.job;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.broker.jobs.JobKind;
import io.moldau.cli.common.AdminCommand;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.JobId;
import io.moldau.report.JobReport;
import io.moldau.report.placement.Throttle;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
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
        JobId id = JobId.parse(job);
        boolean isReassignment = id.kind().equals(JobKind.REASSIGNMENT.label());
        try {
            if (isReassignment) {
                cancelReassignment(admin, id);
            } else {
                Futures.await(admin.jobs().cancel(id.broker(), job));
            }
        } catch (ApiException e) {
            throw new ApiException(e.error(), "cannot cancel " + job + ": " + e.getMessage());
        }
        console.out().println("Cancelled " + job + ".");
        if (isReassignment) {
            new Throttle(admin, console.err()).removeLeftovers();
        }
    }

    /** The partition's leader lists the job, under the name of the partition, but the controller carries it out. */
    private static void cancelReassignment(Admin admin, JobId id) {
        Map<String, @Nullable Object> row =
                id.describe(admin).getOrDefault("jobs", List.of()).get(0);
        TopicPartition partition = Futures.await(admin.partitions().reassignments()).keySet().stream()
                .filter(moving -> JobReport.isRunning(row) && moving.toString().equals(row.get("description")))
                .findAny()
                .orElseThrow(() -> new ApiException(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, "it has already ended"));
        ApiException refusal =
                Futures.await(admin.partitions().cancel(List.of(partition))).get(partition);
        if (refusal != null) {
            throw refusal;
        }
    }
}
