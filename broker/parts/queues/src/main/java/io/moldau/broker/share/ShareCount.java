package io.moldau.broker.share;

/** What a {@link ShareShard} counts: records, unless it says otherwise. */
public enum ShareCount {
    ACQUIRED,
    ACCEPTED,
    RELEASED,
    REJECTED,
    RENEWED,
    /** Their locks have expired. */
    EXPIRED,
    /** Their last delivery has failed. */
    OVER_LIMIT,
    DEAD_LETTERS,
    /** Share partitions whose state was read. */
    LOADS,
    /** The milliseconds that those loads took. */
    LOAD_MS,
    /** Writes of a state. */
    WRITES,
    /** Those of the writes that failed. */
    FAILED_WRITES
}
