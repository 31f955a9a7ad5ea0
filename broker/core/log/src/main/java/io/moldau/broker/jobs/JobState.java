package io.moldau.broker.jobs;

import java.util.Locale;

/** The state of a job, a task or an attempt. */
public enum JobState {
    /** A task without a running attempt, in a running job. */
    WAITING,
    RUNNING,
    SUCCEEDED,
    FAILED,
    CANCELLED;

    /** The word that operators see. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
