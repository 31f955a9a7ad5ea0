package io.moldau.broker.network;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.system.SystemClock;
import org.jspecify.annotations.Nullable;

/** A clock that stands still until {@link #start}, and then runs a hundred times as fast as real time. Any thread. */
final class FastClock implements Clock {
    private static final int FACTOR = 100;

    private volatile @Nullable Long startNanos;

    void start() {
        startNanos = SystemClock.INSTANCE.nanos();
    }

    @Override
    public long wallMs() {
        return SystemClock.INSTANCE.wallMs();
    }

    @Override
    public long nanos() {
        Long start = startNanos;
        return start == null ? 0 : FACTOR * (SystemClock.INSTANCE.nanos() - start);
    }
}
