package io.moldau.broker.network;

import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.function.BooleanSupplier;

/** Ends a connection on which nothing happens for too long. Lives as long as the connection is open, on its loop. */
final class IdleTimeout {

    private final Loop loop;
    private final Clock clock;
    private final long maxIdleMs;
    private final BooleanSupplier isSuspended;
    private final Runnable onIdle;
    private long lastActiveMs;
    private Loop.Timer timer = () -> {};

    /**
     * @param maxIdleMs less than 1 for no limit
     * @param isSuspended while true, the timeout does not expire
     */
    IdleTimeout(Loop loop, Clock clock, long maxIdleMs, BooleanSupplier isSuspended, Runnable onIdle) {
        this.loop = loop;
        this.clock = clock;
        this.maxIdleMs = maxIdleMs;
        this.isSuspended = isSuspended;
        this.onIdle = onIdle;
    }

    void start() {
        restart();
        if (maxIdleMs > 0) {
            timer = loop.schedule(maxIdleMs, this::check);
        }
    }

    /** Counts the time from now on: something has happened. */
    void restart() {
        lastActiveMs = clock.monotonicMs();
    }

    /** How long nothing has happened; 0 while the timeout is suspended. */
    long idleMs() {
        return isSuspended.getAsBoolean() ? 0 : clock.monotonicMs() - lastActiveMs;
    }

    void cancel() {
        timer.cancel();
    }

    private void check() {
        long leftMs = isSuspended.getAsBoolean() ? maxIdleMs : lastActiveMs + maxIdleMs - clock.monotonicMs();
        if (leftMs > 0) {
            timer = loop.schedule(leftMs, this::check);
        } else {
            onIdle.run();
        }
    }
}
