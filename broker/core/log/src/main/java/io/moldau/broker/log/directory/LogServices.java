package io.moldau.broker.log.directory;

import io.moldau.broker.jobs.Jobs;
import io.moldau.protocol.runtime.Background;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The services that all logs of a broker share.
 * @param jobs lists recovery and compaction
 *
 * @param random for the jitter of segment ages; several loops use it, one after another, so it must be safe for that
 * @param maxProducers how many idempotent producers a partition remembers
 * @param producerExpirationMs the idle time after which a producer expires; may change, and is read on any loop
 * @param flushes receives the time of each flush in microseconds; any thread may pass one
 * @param heapBytes the memory that the broker may use
 * @param loops how many loops own logs; at least 1
 * @param hasBucket whether the broker has tiered storage
 */
public record LogServices(
        Background background,
        Jobs jobs,
        RandomGenerator random,
        int maxProducers,
        LongSupplier producerExpirationMs,
        LongConsumer flushes,
        long heapBytes,
        int loops,
        boolean hasBucket) {
    private static final int MIN_CONVERTED_BYTES = 8 << 20;
    private static final int MAX_CONVERTED_BYTES = 64 << 20;

    /** A conversion holds up to three times its limit, and those of all loops may take half of the heap. */
    private static final int HEAP_PARTS = 6;

    /** The limit on the decompressed records that a leader converts from or to format 0 or 1 at a time. */
    public int maxConvertedBytes() {
        return (int) Math.max(MIN_CONVERTED_BYTES, Math.min(MAX_CONVERTED_BYTES, heapBytes / HEAP_PARTS / loops));
    }
}
