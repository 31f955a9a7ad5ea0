package io.moldau.broker.tier.read;

/** What the caches of a broker's remote reads count. */
public enum CacheMetric {
    /** Reads that have found their records in a chunk. */
    HITS,
    /** Offsets for which readers had to wait. */
    MISSES,
    /** Chunks that were requested from the store. */
    DOWNLOADS,
    DOWNLOADED_BYTES,
    /** The present size of the chunks, with those on their way. */
    SIZE_BYTES
}
