package io.moldau.broker.jobs;

import java.util.List;

/**
 * An immutable description of a job.
 *
 * @param startMs milliseconds since the Unix epoch
 * @param message the result, or the reason of a failure or cancellation; empty while the job runs
 * @param taskCount all tasks, also those that {@code tasks} omits
 * @param tasks at most {@link #MAX_TASKS}, in their order; running and repeated tasks take precedence
 */
public record JobStatus(
        String id,
        int brokerId,
        JobKind kind,
        String description,
        long startMs,
        Progress progress,
        String message,
        int taskCount,
        int tasksSucceeded,
        List<TaskStatus> tasks) {
    /** Bounds the memory of the history, and the size of responses. */
    public static final int MAX_TASKS = 500;

    /** One task; {@code number} is its place in the job, from 0. */
    public record TaskStatus(int number, String description, Progress progress, List<AttemptStatus> attempts) {}

    /** One attempt; {@code message} is the reason of a failure or cancellation, or empty. */
    public record AttemptStatus(int brokerId, Progress progress, String message) {}
}
