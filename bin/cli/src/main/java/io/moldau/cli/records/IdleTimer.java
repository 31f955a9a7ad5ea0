package io.moldau.cli.records;

import java.time.Duration;

/** How long a command has waited for a record. */
final class IdleTimer {

    /** Short, so that a broken pipe is noticed soon. */
    private static final Duration POLL = Duration.ofMillis(500);

    private final long timeoutNanos;
    private long sinceNanos = System.nanoTime();

    IdleTimer(Duration idleTimeout) {
        this.timeoutNanos = idleTimeout.toNanos();
    }

    void reset() {
        sinceNanos = System.nanoTime();
    }

    boolean isOver() {
        return leftNanos() <= 0;
    }

    /** The timeout for the next poll. */
    Duration pollTimeout() {
        return Duration.ofNanos(Math.max(1, Math.min(POLL.toNanos(), leftNanos())));
    }

    private long leftNanos() {
        return timeoutNanos - (System.nanoTime() - sinceNanos);
    }
}
