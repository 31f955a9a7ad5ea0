package io.moldau.broker.replication;

/** The metrics of replica fetchers, per leader. */
public enum FetcherMetric {
    /** Fetch requests that were answered. */
    REQUESTS,
    /** Bytes of the records that followers have fetched. */
    BYTES
}
