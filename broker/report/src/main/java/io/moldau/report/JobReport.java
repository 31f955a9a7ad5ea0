package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The background work of brokers: rows of the relations {@code jobs}, {@code tasks} and {@code attempts}. */
public final class JobReport {
    private JobReport() {}

    /**
     * Asks for the rows of the jobs that run.
     *
     * @param all whether to include those that have ended recently
     */
    public static PartialResult<List<Map<String, @Nullable Object>>> list(Admin admin, boolean all) {
        return Futures.await(admin.jobs().list())
                .map(jobs -> jobs.stream().filter(job -> all || isRunning(job)).toList());
    }

    /** Whether the job of a row runs. */
    public static boolean isRunning(Map<String, @Nullable Object> job) {
        return "running".equals(job.get("state"));
    }

    /** A table for people, with a line for each job. */
    public static Listing jobs(List<Map<String, @Nullable Object>> jobs) {
        Listing listing =
                new Listing("job", "state", "done", "tasks", "started", "elapsed", "left", "description", "message");
        for (Map<String, @Nullable Object> job : jobs) {
            listing.row(
                    job.get("job_id"),
                    job.get("state"),
                    percent(job),
                    job.get("tasks_succeeded") + "/" + job.get("tasks"),
                    job.get("started_at") instanceof Long ms
                            ? Instant.ofEpochMilli(ms).truncatedTo(ChronoUnit.SECONDS)
                            : null,
                    duration(job, "elapsed_ms"),
                    duration(job, "left_ms"),
                    job.get("description"),
                    job.get("message"));
        }
        return listing;
    }

    /** A line for each attempt, and for each task that has none. */
    public static Listing attempts(
            List<Map<String, @Nullable Object>> tasks, List<Map<String, @Nullable Object>> attempts) {
        Listing listing =
                new Listing("task", "attempt", "broker", "state", "done", "elapsed", "left", "description", "message");
        for (Map<String, @Nullable Object> task : tasks) {
            var own = attempts.stream()
                    .filter(attempt -> Objects.equals(attempt.get("task"), task.get("task")))
                    .toList();
            for (Map<String, @Nullable Object> row : own.isEmpty() ? List.of(task) : own) {
                listing.row(
                        row.get("task"),
                        row.get("attempt"),
                        row.get("broker"),
                        row.get("state"),
                        percent(row),
                        duration(row, "elapsed_ms"),
                        duration(row, "left_ms"),
                        task.get("description"),
                        row.getOrDefault("message", ""));
            }
        }
        return listing;
    }

    private static String percent(Map<String, @Nullable Object> row) {
        return row.get("percent_done") + "%";
    }

    private static @Nullable String duration(Map<String, @Nullable Object> row, String column) {
        return row.get(column) instanceof Long ms ? Quantity.duration(ms) : null;
    }
}
