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
 */
public record LogServices(
        Background background,
        Jobs jobs,
        RandomGenerator random,
        int maxProducers,
        LongSupplier producerExpirationMs,
        LongConsumer flushes,
        long heapBytes) {}
