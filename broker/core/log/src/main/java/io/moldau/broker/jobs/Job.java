package io.moldau.broker.jobs;

import io.moldau.protocol.runtime.Loop;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The record of one piece of background work: its tasks, its progress and its outcome. Owned by the loop that does the
 * work, which must end the job. A job ends once; later outcomes are ignored.
 */
public final class Job {
    private final Jobs jobs;
    private final String id;
    private final JobKind kind;
    private final String description;
    private final Loop loop;
    private final Cancellation cancellation;
    private final long startWallMs;
    private final long startMs;
    private final List<Task> tasks = new ArrayList<>();
    private @Nullable JobStatus finalStatus;

    Job(Jobs jobs, String id, JobKind kind, String description, Loop loop, Cancellation cancellation) {
        this.jobs = jobs;
        this.id = id;
        this.kind = kind;
        this.description = description;
        this.loop = loop;
        this.cancellation = cancellation;
        this.startWallMs = jobs.clock().wallMs();
        this.startMs = jobs.clock().monotonicMs();
    }

    /** The kind, the broker id and a number, such as {@code scan-1-7}. Any thread may call. */
    public String id() {
        return id;
    }

    /** False once the job has succeeded, failed or was cancelled. */
    public boolean isRunning() {
        return finalStatus == null;
    }

    /** Adds a waiting task. {@code size} is its share of the job's progress: bytes, where the job knows them. */
    public Task addTask(String description, long size) {
        Task task = new Task(jobs.clock(), tasks.size(), description, size);
        tasks.add(task);
        return task;
    }

    /** Adds a task and starts its attempt on this broker. */
    public Attempt startTask(String description, long size) {
        return addTask(description, size).start(jobs.brokerId());
    }

    /** Ends the job with its result in a few words. */
    public void succeed(String result) {
        end(JobState.SUCCEEDED, result);
    }

    /** Ends the job because it cannot continue. */
    public void fail(String reason) {
        end(JobState.FAILED, reason);
    }

    /** Ends the job because its result is no longer wanted. Does not run the {@link Cancellation}. */
    public void cancel(String reason) {
        end(JobState.CANCELLED, reason);
    }

    private void end(JobState outcome, String message) {
        if (isRunning()) {
            tasks.forEach(task -> task.end(JobState.CANCELLED, ""));
            finalStatus = describe(outcome, message);
            jobs.onEnded(finalStatus);
        }
    }

    Loop loop() {
        return loop;
    }

    /** Returns why the job was not cancelled, or nothing if it was. */
    Optional<String> requestCancellation(String reason) {
        if (!isRunning()) {
            return Optional.of(Jobs.ALREADY_ENDED);
        }
        if (cancellation.refusal().isEmpty()) {
            cancel(reason);
            cancellation.stop().run();
        }
        return cancellation.refusal();
    }

    /** Describes the job; costs time in proportion to its tasks. */
    public JobStatus status() {
        return finalStatus != null ? finalStatus : describe(JobState.RUNNING, "");
    }

    private JobStatus describe(JobState state, String message) {
        long done = tasks.stream().mapToLong(Task::done).sum();
        long total = tasks.stream().mapToLong(Task::size).sum();
        int succeeded = (int) tasks.stream()
                .filter(task -> task.state() == JobState.SUCCEEDED)
                .count();
        List<JobStatus.TaskStatus> shown = tasks.stream()
                .sorted(Comparator.comparing(Task::isUneventful))
                .limit(JobStatus.MAX_TASKS)
                .map(Task::status)
                .sorted(Comparator.comparingInt(JobStatus.TaskStatus::number))
                .toList();
        Progress progress =
                Progress.estimate(state, 0, done, total, jobs.clock().monotonicMs() - startMs);
        return new JobStatus(
                id, jobs.brokerId(), kind, description, startWallMs, progress, message, tasks.size(), succeeded, shown);
    }
}
