package io.moldau.cli.records;

import java.time.Duration;

/** How long a command has waited for a record. */
final class IdleTimer {

    /** Short, so that a broken pipe is noticed soon. */
    private static final Duration POLL = Duration.ofMillis(500);

    private final long patienceNanos;
    private long sinceNanos = System.nanoTime();

    IdleTimer(Duration idleTimeout) {
        this.patienceNanos = idleTimeout.toNanos();
    }

    void advance() {
        sinceNanos = System.nanoTime();
    }

    boolean isOver() {
        return leftNanos() <= 0;
    }

    /** How long to wait for records before the next look. */
    Duration poll() {
        return Duration.ofNanos(Math.max(1, Math.min(POLL.toNanos(), leftNanos())));
    }

    private long leftNanos() {
        return patienceNanos - (System.nanoTime() - sinceNanos);
    }
}
