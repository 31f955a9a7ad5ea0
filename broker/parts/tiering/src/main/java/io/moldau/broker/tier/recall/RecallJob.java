package io.moldau.broker.tier.recall;

import io.moldau.broker.jobs.Attempt;
import io.moldau.broker.jobs.Cancellation;
import io.moldau.broker.jobs.Job;
import io.moldau.broker.jobs.JobKind;
import io.moldau.broker.jobs.Task;
import io.moldau.broker.tier.TieredReplica;
import org.jspecify.annotations.Nullable;

/** A job with one task, whose last attempt shows why it waits. Begins on demand, any number of times. On its loop. */
final class RecallJob {

    private final TieredReplica replica;
    private final String description;
    private final String work;
    private final Cancellation cancellation;
    private @Nullable Job job;
    private @Nullable Task task;
    private @Nullable Attempt attempt;
    private long size;
    private String obstacle = "";

    RecallJob(TieredReplica replica, String description, String work, Cancellation cancellation) {
        this.replica = replica;
        this.description = description;
        this.work = work;
        this.cancellation = cancellation;
    }

    /** Lists the job unless it runs. */
    void begin() {
        if (job == null || !job.isRunning()) {
            job = replica.ports().jobs().start(JobKind.RECALL, description, replica.loop(), cancellation);
            task = null;
            attempt = null;
            obstacle = "";
        }
    }

    /** Notes how many bytes are left; the first call gives the job its size. */
    void remaining(long bytes) {
        if (job != null && job.isRunning() && task == null) {
            size = bytes;
            task = job.addTask(work, bytes);
            attempt = task.start(replica.ports().brokerId());
        }
    }

    /** Notes that the work has gone on, and how many bytes are left. */
    void advanced(long remainingBytes) {
        obstacle = "";
        if (resume() && attempt != null) {
            attempt.advanceTo(size - remainingBytes);
        }
    }

    /** Ends the attempt, unless the last one has ended for this very reason. */
    void waits(String reason) {
        if (!reason.equals(obstacle) && resume() && attempt != null) {
            attempt.fail(reason);
            obstacle = reason;
        }
    }

    private boolean resume() {
        if (job == null || !job.isRunning() || task == null) {
            return false;
        } else if (attempt == null || !attempt.isRunning()) {
            attempt = task.start(replica.ports().brokerId());
        }
        return true;
    }

    void succeed(String result) {
        if (resume() && attempt != null) {
            attempt.succeed();
        }
        if (job != null) {
            job.succeed(result);
            job = null;
        }
    }

    void cancel(String reason) {
        if (job != null) {
            job.cancel(reason);
            job = null;
        }
    }
}
