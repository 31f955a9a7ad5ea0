package io.moldau.broker.jobs;

import java.util.Locale;

/** What a job does. */
public enum JobKind {
    REASSIGNMENT,
    RECOVERY,
    COMPACTION,
    AUDIT,
    SCAN,
    MOVE,
    RECALL;

    /** The word that operators see. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
