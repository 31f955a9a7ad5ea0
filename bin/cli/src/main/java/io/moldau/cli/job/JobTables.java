package io.moldau.cli.job;

import io.moldau.broker.jobs.JobState;
import io.moldau.report.Listing;
import io.moldau.report.Quantity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Tables for people, from rows of the relations {@code jobs}, {@code tasks} and {@code attempts}. */
final class JobTables {
    private JobTables() {}

    static boolean isRunning(Map<String, @Nullable Object> row) {
        return JobState.RUNNING.label().equals(row.get("state"));
    }

    static Listing jobs(List<Map<String, @Nullable Object>> jobs) {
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
    static Listing attempts(List<Map<String, @Nullable Object>> tasks, List<Map<String, @Nullable Object>> attempts) {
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
