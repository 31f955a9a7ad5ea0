package io.moldau.broker.tier.read;

import io.moldau.broker.log.clean.CleanerThrottle;
import io.moldau.config.RemoteConfig;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the remote reads of all loops share. Any thread.
 *
 * @param threads verify and search chunks, and create and delete their files
 * @param loops the number of partition loops, each of which has an equal share of the caches
 * @param throttle of all downloads
 * @param files counts the files of chunks, for their names
 */
record ReadPorts(
        Supplier<RemoteConfig> config,
        Background threads,
        Clock clock,
        RandomGenerator random,
        ReadMeter meter,
        int loops,
        Counters<CacheMetric> counters,
        CleanerThrottle throttle,
        AtomicLong files) {

    long setting(String key) {
        return config.get().settings().getLong(key);
    }

    /** Runs work that blocks; the future completes on the loop. */
    <T> CompletableFuture<T> inBackground(Loop loop, Callable<T> work) {
        CompletableFuture<T> done = new CompletableFuture<>();
        threads.run(work, loop, (result, failure) -> {
            if (failure == null) {
                done.complete(result);
            } else {
                done.completeExceptionally(failure);
            }
        });
        return done;
    }
}
