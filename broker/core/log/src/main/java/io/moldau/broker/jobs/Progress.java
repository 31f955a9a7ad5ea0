package io.moldau.broker.jobs;

/**
 * How far a job, a task or an attempt has come.
 *
 * @param done from 0 to {@code total}, in the unit of the job: bytes, where the job knows them
 * @param leftMs the estimated time until the end, or {@link #UNKNOWN}
 */
public record Progress(JobState state, long done, long total, long elapsedMs, long leftMs) {
    /** The time left of work that has made no progress yet, or has ended. */
    public static final long UNKNOWN = -1;

    /** Estimates the time left from the average rate since the work began at {@code doneAtStart}. */
    static Progress estimate(JobState state, long doneAtStart, long done, long total, long elapsedMs) {
        boolean known = state == JobState.RUNNING && done > doneAtStart;
        long leftMs = known ? Math.round((double) elapsedMs * (total - done) / (done - doneAtStart)) : UNKNOWN;
        return new Progress(state, done, total, elapsedMs, leftMs);
    }

    /** From 0 to 100. */
    public int percent() {
        return state == JobState.SUCCEEDED ? 100 : (int) (100.0 * done / Math.max(1, total));
    }
}
