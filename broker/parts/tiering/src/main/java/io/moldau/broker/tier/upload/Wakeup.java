package io.moldau.broker.tier.upload;

import io.moldau.broker.tier.TieredReplica;
import io.moldau.protocol.runtime.Loop;
import org.jspecify.annotations.Nullable;

/** Makes a replica look for work before its next pass. On the partition's loop. */
final class Wakeup {
    private final TieredReplica replica;
    private Loop.@Nullable Timer timer;

    Wakeup(TieredReplica replica) {
        this.replica = replica;
    }

    /** Replaces the last call. Leaves a delay beyond the next pass to the passes. */
    void after(long delayMs) {
        if (timer != null) {
            timer.cancel();
        }
        timer = delayMs < replica.ports().config().get().intervalMs()
                ? replica.loop().schedule(delayMs, replica::work)
                : null;
    }
}
