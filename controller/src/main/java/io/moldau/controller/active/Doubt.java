package io.moldau.controller.active;

import io.moldau.protocol.runtime.Clock;

/**
 * Whether the cluster may have taken this broker for hung, and given its partitions other leaders. Each contact with
 * its watchers or with the store grants a lease, which ends before any of them can decide so. A reader compares the
 * lease with the clock, so a request that has waited in a socket during a pause finds it ended. On the store's loop,
 * except {@link #exists}.
 */
final class Doubt {
    /** The time of the last contact while nobody watches this broker. */
    static final long UNWATCHED = Long.MAX_VALUE;

    /** The doubt outlasts the lapse by so many timeouts, in which the controller can send the new roles. */
    private static final int TIMEOUTS_TO_LEARN = 4;

    private final Clock clock;
    private final int timeoutMs;
    private final int sessionTimeoutMs;
    private long leaseEndMs = Long.MAX_VALUE;

    /** Since the end of the lease, in ticks: after a pause of any length the broker still doubts. */
    private long lapsedMs;

    private long learningMs;
    private volatile long sureUntilMs = Long.MAX_VALUE;

    Doubt(Clock clock, int timeoutMs, int sessionTimeoutMs) {
        this.clock = clock;
        this.timeoutMs = timeoutMs;
        this.sessionTimeoutMs = sessionTimeoutMs;
    }

    /** Any thread may call. */
    boolean exists() {
        return clock.monotonicMs() > sureUntilMs;
    }

    /** Whether only further ticks end the doubt. */
    boolean needsTicks() {
        return learningMs > 0;
    }

    /** @param contactMs the monotonic time at which this broker was last in touch with all its watchers */
    void onContact(long contactMs) {
        boolean hadLapsed = hasLapsed();
        leaseEndMs = contactMs == UNWATCHED ? Long.MAX_VALUE : contactMs + timeoutMs / 2;
        if (hadLapsed) {
            learningMs = (long) TIMEOUTS_TO_LEARN * timeoutMs;
        }
        if (!hasLapsed()) {
            lapsedMs = 0;
        }
        publish();
    }

    void tick(long tickMs) {
        if (hasLapsed()) {
            lapsedMs += tickMs;
        } else {
            learningMs = Math.max(0, learningMs - tickMs);
        }
        publish();
    }

    private boolean hasLapsed() {
        return clock.monotonicMs() > leaseEndMs;
    }

    /** A leader goes on serving without the store and the controller, so the doubt ends with the session timeout. */
    private void publish() {
        if (lapsedMs > sessionTimeoutMs) {
            sureUntilMs = Long.MAX_VALUE;
        } else {
            sureUntilMs = learningMs > 0 ? Long.MIN_VALUE : leaseEndMs;
        }
    }
}
