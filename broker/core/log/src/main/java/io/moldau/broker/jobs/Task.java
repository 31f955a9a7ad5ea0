package io.moldau.broker.jobs;

import io.moldau.protocol.runtime.Clock;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A part of a job that is done when one of its attempts succeeds. Owned by the job's loop. */
public final class Task {
    private final Clock clock;
    private final int number;
    private final String description;
    private final long size;
    private final List<Attempt> attempts = new ArrayList<>();
    private @Nullable JobState outcome;

    Task(Clock clock, int number, String description, long size) {
        this.clock = clock;
        this.number = number;
        this.description = description;
        this.size = size;
    }

    /** Starts an attempt at the beginning of the task. The caller bounds the number of attempts. */
    public Attempt start(int brokerId) {
        return start(brokerId, 0);
    }

    /** Starts an attempt that continues from an amount that is done already. */
    public Attempt start(int brokerId, long done) {
        Attempt attempt = new Attempt(this, clock, brokerId, Math.min(done, size));
        if (outcome == null) {
            attempts.add(attempt);
        } else {
            attempt.end(JobState.CANCELLED, "");
        }
        return attempt;
    }

    /** Gives the task up. The job continues. */
    public void fail(String reason) {
        attempts.forEach(attempt -> attempt.fail(reason));
        end(JobState.FAILED, reason);
    }

    /** Ends the task once, and cancels the attempts that still run. */
    void end(JobState state, String reason) {
        if (outcome == null) {
            outcome = state;
            attempts.forEach(attempt -> attempt.end(JobState.CANCELLED, reason));
        }
    }

    long size() {
        return size;
    }

    long done() {
        return attempts.stream().mapToLong(Attempt::done).max().orElse(0);
    }

    JobState state() {
        if (outcome != null) {
            return outcome;
        }
        return attempts.stream().anyMatch(Attempt::isRunning) ? JobState.RUNNING : JobState.WAITING;
    }

    /** Whether a description of the job may omit this task before others. */
    boolean isUneventful() {
        return attempts.isEmpty() || (attempts.size() == 1 && outcome == JobState.SUCCEEDED);
    }

    JobStatus.TaskStatus status() {
        List<JobStatus.AttemptStatus> described =
                attempts.stream().map(Attempt::status).toList();
        long elapsedMs = attempts.stream()
                .mapToLong(attempt -> attempt.lastMs() - attempts.get(0).startMs())
                .max()
                .orElse(0);
        long leftMs = described.stream()
                .mapToLong(attempt -> attempt.progress().leftMs())
                .filter(ms -> ms != Progress.UNKNOWN)
                .min()
                .orElse(Progress.UNKNOWN);
        return new JobStatus.TaskStatus(
                number, description, new Progress(state(), done(), size, elapsedMs, leftMs), described);
    }
}
