package io.moldau.broker.tier.upload;

import io.moldau.config.RemoteConfig;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.function.Supplier;

/** Bounds the uploads and the sweeps of all replicas of a broker. Safe from any thread. */
public final class UploadTurns {
    private static final int DEFAULT_UPLOADS = 4;

    /** A sweep holds the keys of a partition in memory, and each new leader wants one. */
    private static final int SWEEPS = 2;

    final UploadLimiter uploads;
    final UploadLimiter sweeps;

    /** Takes the loop that owns the queues. */
    public UploadTurns(Loop loop, Clock clock, Supplier<RemoteConfig> config) {
        uploads = new UploadLimiter(
                loop,
                clock,
                () -> {
                    int atOnce = config.get().settings().getInt("remote.log.manager.copier.thread.pool.size");
                    return atOnce > 0 ? atOnce : DEFAULT_UPLOADS;
                },
                () -> config.get().settings().getLong("remote.log.manager.copy.max.bytes.per.second"));
        sweeps = new UploadLimiter(loop, clock, () -> SWEEPS, () -> Long.MAX_VALUE);
    }
}
