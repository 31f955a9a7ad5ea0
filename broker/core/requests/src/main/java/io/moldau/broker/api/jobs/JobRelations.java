package io.moldau.broker.api.jobs;

import io.moldau.broker.jobs.JobStatus;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.jobs.Progress;
import io.moldau.broker.snapshot.Source;
import io.moldau.protocol.message.DescribeJobsResponse.JobRelation;
import io.moldau.protocol.relations.RowCodec;
import io.moldau.protocol.relations.View;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The relations {@code jobs}, {@code tasks} and {@code attempts}. Queries and {@code moldau job} read the same views.
 */
public final class JobRelations {
    private record TaskRow(JobStatus job, JobStatus.TaskStatus task) {}

    private record AttemptRow(TaskRow parent, int number, JobStatus.AttemptStatus attempt) {}

    private static final String JOB_ID = "the kind, the broker and a number that starts again with the broker";
    private static final String TASK = "the number of the task in its job";

    private static final View<JobStatus> JOBS = withProgress(
                    View.<JobStatus>named("jobs", "background work that runs, or has ended recently")
                            .text("job_id", JOB_ID, JobStatus::id)
                            .integer("broker", "the broker that runs the job", JobStatus::brokerId)
                            .text(
                                    "kind",
                                    "reassignment, recovery, compaction, audit, scan, move or recall",
                                    job -> job.kind().label())
                            .text("description", "what the job works on", JobStatus::description)
                            .timestamp("started_at", "when it began", JobStatus::startMs)
                            .integer("tasks", "how many tasks it has", JobStatus::taskCount)
                            .integer("tasks_succeeded", "how many of them are complete", JobStatus::tasksSucceeded),
                    JobStatus::progress)
            .text("message", "its result, or why it has failed or was cancelled", JobStatus::message);

    private static final View<TaskRow> TASKS = withProgress(
            View.<TaskRow>named("tasks", "a part of a job; at most " + JobStatus.MAX_TASKS + " of each job")
                    .text("job_id", JOB_ID, row -> row.job().id())
                    .integer("task", TASK, row -> row.task().number())
                    .text(
                            "description",
                            "what the task works on",
                            row -> row.task().description())
                    .integer(
                            "attempts",
                            "how often it was started",
                            row -> row.task().attempts().size()),
            row -> row.task().progress());

    private static final View<AttemptRow> ATTEMPTS = withProgress(
                    View.<AttemptRow>named("attempts", "one run of a task on one broker")
                            .text("job_id", JOB_ID, row -> row.parent().job().id())
                            .integer("task", TASK, row -> row.parent().task().number())
                            .integer("attempt", "the number of the attempt in its task", AttemptRow::number)
                            .integer(
                                    "broker",
                                    "the broker that does the work",
                                    row -> row.attempt().brokerId()),
                    row -> row.attempt().progress())
            .text(
                    "message",
                    "why it has failed or was cancelled",
                    row -> row.attempt().message());

    private JobRelations() {}

    private static <T> View<T> withProgress(View<T> view, Function<T, Progress> of) {
        return view.text(
                        "state",
                        "waiting, running, succeeded, failed or cancelled",
                        row -> of.apply(row).state().label())
                .integer("percent_done", "from 0 to 100", row -> of.apply(row).percent())
                .integer(
                        "done",
                        "the work so far: bytes, or the logs of a recovery",
                        row -> of.apply(row).done())
                .integer(
                        "total",
                        "all work, in the same unit",
                        row -> of.apply(row).total())
                .integer(
                        "elapsed_ms",
                        "the time from its start until its end, or until now",
                        row -> of.apply(row).elapsedMs())
                .integer(
                        "left_ms",
                        "the time left at the average rate so far",
                        row -> of.apply(row).leftMs() == Progress.UNKNOWN
                                ? null
                                : of.apply(row).leftMs());
    }

    /** This broker's part of the three relations. */
    public static List<Source<?>> sources(Jobs jobs) {
        return List.of(
                source(jobs, JOBS, Stream::of),
                source(jobs, TASKS, JobRelations::tasks),
                source(jobs, ATTEMPTS, JobRelations::attempts));
    }

    private static <T> Source<T> source(Jobs jobs, View<T> view, Function<JobStatus, Stream<T>> rows) {
        return new Source<>(view, Source.Scope.EACH_BROKER, () -> {
            CompletableFuture<List<T>> captured = new CompletableFuture<>();
            jobs.describe(all -> captured.complete(all.stream().flatMap(rows).toList()));
            return captured;
        });
    }

    /** The relation {@code jobs} if {@code jobId} is null; otherwise that job's rows of all three relations. */
    static List<JobRelation> encode(List<JobStatus> all, @Nullable String jobId) {
        if (jobId == null) {
            return List.of(encodeRows(JOBS, all.stream()));
        }
        return all.stream()
                .filter(job -> job.id().equals(jobId))
                .flatMap(job -> Stream.of(
                        encodeRows(JOBS, Stream.of(job)),
                        encodeRows(TASKS, tasks(job)),
                        encodeRows(ATTEMPTS, attempts(job))))
                .toList();
    }

    private static <T> JobRelation encodeRows(View<T> view, Stream<T> rows) {
        List<String> columns = view.relation().columnNames();
        return new JobRelation(
                view.relation().name(),
                columns,
                RowCodec.encode(rows.map(view.projection(columns)).toList()));
    }

    private static Stream<TaskRow> tasks(JobStatus job) {
        return job.tasks().stream().map(task -> new TaskRow(job, task));
    }

    private static Stream<AttemptRow> attempts(JobStatus job) {
        return tasks(job)
                .flatMap(row -> IntStream.range(0, row.task().attempts().size())
                        .mapToObj(number -> new AttemptRow(
                                row, number, row.task().attempts().get(number))));
    }
}
