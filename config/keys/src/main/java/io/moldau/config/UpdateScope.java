package io.moldau.config;

/** Whether a broker key is dynamic in Kafka, for one broker or for all. */
public enum UpdateScope {
    /** Needs a restart. */
    READ_ONLY,
    /** Dynamic, for one broker. */
    PER_BROKER,
    /** Dynamic, for one broker or for all. */
    CLUSTER_WIDE,
    /** Dynamic, for one broker or for all, and not allowed in a properties file. */
    RUNTIME_ONLY
}
