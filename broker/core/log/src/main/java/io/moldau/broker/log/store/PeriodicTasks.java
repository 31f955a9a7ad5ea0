package io.moldau.broker.log.store;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.directory.LogDir;
import io.moldau.config.StorageConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.List;

/**
 * The periodic tasks on all logs: retention, flushes, checkpoints, and closing idle files. Owned by the store's loop.
 */
final class PeriodicTasks {

    private static final long IDLE_FILES_MS = 60_000;

    private final LogStore store;
    private final StoreRest rest;
    private final StorageConfig config;
    private final Clock clock;
    private final Loop loop;
    private final Background background;
    private boolean stopped;
    private boolean writingCheckpoints;

    PeriodicTasks(LogStore store, StoreRest rest, StorageConfig config, Clock clock, Loop loop, Background background) {
        this.store = store;
        this.rest = rest;
        this.config = config;
        this.clock = clock;
        this.loop = loop;
        this.background = background;
    }

    void start() {
        every(config.retentionCheckIntervalMs(), () -> {
            long nowMs = clock.wallMs();
            store.forEachLog(log -> log.deleteOldSegments(nowMs));
            rest.wakeDue(nowMs);
        });
        // From then on a log with flush.ms has a timer of its own while it has unflushed records.
        store.forEachLog(Log::flushIfDue);
        if (config.flushCheckIntervalMs() < Long.MAX_VALUE) {
            every(config.flushCheckIntervalMs(), () -> store.forEachLog(Log::flushIfDue));
        }
        every(config.producerIdCheckIntervalMs(), () -> store.forEachLog(Log::expireProducers));
        every(IDLE_FILES_MS, () -> store.forEachLog(Log::closeIdleFiles));
        every(config.highWatermarkIntervalMs(), this::checkpoint);
    }

    void stop() {
        stopped = true;
    }

    /** Kafka has an interval for each checkpoint. The files are small, so the shortest interval serves them all. */
    private void checkpoint() {
        store.forEachLog(Log::checkpointHighWatermark);
        rest.save(store.directories());
        if (writingCheckpoints) {
            return;
        }
        writingCheckpoints = true;
        List<LogDir> directories = store.directories();
        background.run(
                () -> {
                    directories.forEach(LogDir::writeCheckpoints);
                    return directories.size();
                },
                loop,
                (count, error) -> writingCheckpoints = false);
    }

    private void every(long intervalMs, Runnable task) {
        loop.schedule(intervalMs, () -> {
            if (!stopped) {
                task.run();
                every(intervalMs, task);
            }
        });
    }
}
