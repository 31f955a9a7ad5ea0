package io.moldau.broker.api.fetch;

/** The metrics of fetches and of their sessions (KIP-227). */
public enum FetchMetric {
    /** Sessions that are open. */
    SESSIONS,
    /** Partitions of all open sessions. */
    PARTITIONS,
    /** Sessions that ended because another one needed the slot. */
    EVICTIONS,
    /** Consumer fetches that reached their maximum wait. */
    EXPIRED_CONSUMERS,
    /** Follower fetches that reached their maximum wait. */
    EXPIRED_FOLLOWERS
}
