package io.moldau.report.action;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.JobId;
import io.moldau.report.JobReport;
import io.moldau.report.Listing;
import io.moldau.report.placement.Throttle;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Stops a job.
 *
 * @param warnings receives a line for each throttle that cannot be removed
 */
public record JobCancellation(JobId id, PrintStream warnings) implements Action {

    @Override
    public Outcome preview(Admin admin) {
        ClusterRights.requireAlter(admin);
        Map<String, @Nullable Object> job = describe(admin);
        if (!JobReport.isRunning(job)) {
            throw explained(ended());
        }
        return outcome("This cancels " + id.text() + ".", job);
    }

    @Override
    public Outcome run(Admin admin) {
        Map<String, @Nullable Object> job = describe(admin);
        return outcome(cancel(admin), job);
    }

    /** Stops the job, removes the throttle of a reassignment, and returns a sentence that says so. */
    public String cancel(Admin admin) {
        boolean isReassignment = id.kind().equals("reassignment");
        try {
            if (isReassignment) {
                cancelReassignment(admin);
            } else {
                Futures.await(admin.jobs().cancel(id.broker(), id.text()));
            }
        } catch (ApiException e) {
            throw explained(e);
        }
        if (isReassignment) {
            new Throttle(admin, warnings).removeLeftovers();
        }
        return "Cancelled " + id.text() + ".";
    }

    /** The partition's leader lists the job, under the name of the partition, but the controller carries it out. */
    private void cancelReassignment(Admin admin) {
        Map<String, @Nullable Object> job = describe(admin);
        TopicPartition partition = Futures.await(admin.partitions().reassignments()).keySet().stream()
                .filter(moving -> JobReport.isRunning(job) && moving.toString().equals(job.get("description")))
                .findAny()
                .orElseThrow(JobCancellation::ended);
        ApiException refusal =
                Futures.await(admin.partitions().cancel(List.of(partition))).get(partition);
        if (refusal != null) {
            throw refusal;
        }
    }

    private Map<String, @Nullable Object> describe(Admin admin) {
        return id.describe(admin).getOrDefault("jobs", List.of()).get(0);
    }

    private static ApiException ended() {
        return new ApiException(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, "it has already ended");
    }

    private ApiException explained(ApiException refusal) {
        return new ApiException(refusal.error(), "cannot cancel " + id.text() + ": " + refusal.getMessage());
    }

    private Outcome outcome(String summary, Map<String, @Nullable Object> job) {
        return new Outcome(
                summary,
                new Listing("job_id", "kind", "description", "percent_done")
                        .row(id.text(), id.kind(), job.get("description"), job.get("percent_done")),
                List.of());
    }

    @Override
    public String command() {
        return new ShellCommand("job cancel").operand(id.text()).toString();
    }
}
