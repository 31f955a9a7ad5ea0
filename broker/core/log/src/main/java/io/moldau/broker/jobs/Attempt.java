package io.moldau.broker.jobs;

import io.moldau.protocol.runtime.Clock;

/** One run of a task on one broker. Owned by the job's loop. It ends once, and ignores all calls after that. */
public final class Attempt {
    private final Task task;
    private final Clock clock;
    private final int brokerId;
    private final long doneAtStart;
    private final long startMs;
    private JobState state = JobState.RUNNING;
    private String message = "";
    private long done;
    private long endMs;

    Attempt(Task task, Clock clock, int brokerId, long doneAtStart) {
        this.task = task;
        this.clock = clock;
        this.brokerId = brokerId;
        this.doneAtStart = doneAtStart;
        this.done = doneAtStart;
        this.startMs = clock.monotonicMs();
    }

    /** The broker that does the work. */
    public int brokerId() {
        return brokerId;
    }

    /** False after the end of the attempt, of its task or of its job. */
    public boolean isRunning() {
        return state == JobState.RUNNING;
    }

    /** Reports how much of the task is done. Progress never goes back, and never exceeds the size of the task. */
    public void advanceTo(long amount) {
        if (isRunning()) {
            done = Math.max(done, Math.min(amount, task.size()));
        }
    }

    /** Reports further progress. */
    public void advanceBy(long amount) {
        advanceTo(done + amount);
    }

    /** Completes the task, and cancels its other attempts. */
    public void succeed() {
        if (isRunning()) {
            done = task.size();
            end(JobState.SUCCEEDED, "");
            task.end(JobState.SUCCEEDED, "another attempt finished first");
        }
    }

    /** Ends this attempt only: the task waits for another one. */
    public void fail(String reason) {
        end(JobState.FAILED, reason);
    }

    void end(JobState outcome, String reason) {
        if (isRunning()) {
            state = outcome;
            message = reason;
            endMs = clock.monotonicMs();
        }
    }

    long done() {
        return done;
    }

    long startMs() {
        return startMs;
    }

    /** When the attempt ended, or now. */
    long lastMs() {
        return isRunning() ? clock.monotonicMs() : endMs;
    }

    JobStatus.AttemptStatus status() {
        return new JobStatus.AttemptStatus(
                brokerId, Progress.estimate(state, doneAtStart, done, task.size(), lastMs() - startMs), message);
    }
}
