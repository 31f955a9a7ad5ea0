package io.moldau.controller.active;

import io.moldau.protocol.runtime.Clock;

/**
 * Whether the cluster may have taken this broker for hung, and given its partitions other leaders. Each contact with
 * its watchers or with the store grants a lease, which ends before any of them can decide so. A reader compares the
 * lease with the clock, so a request that has waited in a socket during a pause finds it ended. After a lapse the
 * doubt lasts until the store confirms the broker's roles. On the store's loop, except {@link #exists}.
 */
final class LeaderLease {
    /** The time of the last contact while nobody watches this broker. */
    static final long UNWATCHED = Long.MAX_VALUE;

    /** So many timeouts pass between a lapse and the check, in which the controller can store what it has decided. */
    private static final int TIMEOUTS_TO_LEARN = 4;

    /** A leader goes on serving without the store, so it waits for an answer only for so many session timeouts. */
    private static final int SESSIONS_TO_CONFIRM = 10;

    private final HangWatch.Roles roles;
    private final Clock clock;
    private final int timeoutMs;
    private final int sessionTimeoutMs;
    private long leaseEndMs = Long.MAX_VALUE;

    /** Since the end of the lease, in ticks: after a pause of any length the broker still doubts. */
    private long lapsedMs;

    /** Until the next check of the roles. */
    private long learningMs;

    /** How long the store still has to confirm the roles; 0 if they need no confirmation. */
    private long confirmingMs;

    /** Whether the store's last answer named another leader: no time ends that doubt. */
    private boolean replaced;

    private boolean checking;
    private long lapses;
    private volatile long sureUntilMs = Long.MAX_VALUE;

    LeaderLease(Clock clock, int timeoutMs, int sessionTimeoutMs, HangWatch.Roles roles) {
        this.roles = roles;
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
        return confirmingMs > 0 || replaced;
    }

    /** @param contactMs the monotonic time at which this broker was last in touch with all its watchers */
    void onContact(long contactMs) {
        boolean hadLapsed = hasLapsed();
        leaseEndMs = contactMs == UNWATCHED ? Long.MAX_VALUE : contactMs + timeoutMs / 2;
        if (hadLapsed) {
            learningMs = (long) TIMEOUTS_TO_LEARN * timeoutMs;
            confirmingMs = learningMs + (long) SESSIONS_TO_CONFIRM * sessionTimeoutMs;
            lapses++;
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
            confirmingMs = Math.max(0, confirmingMs - tickMs);
            if (needsTicks() && learningMs == 0 && !checking) {
                check();
            }
        }
        publish();
    }

    private void check() {
        long lapsesBefore = lapses;
        checking = true;
        roles.check(current -> {
            checking = false;
            if (lapses == lapsesBefore) {
                learningMs = timeoutMs;
                if (current.isDone() && needsTicks()) {
                    replaced = !current.value();
                    confirmingMs = 0;
                }
                publish();
            }
        });
    }

    /** The broker has left the cluster, and leads nothing. */
    void close() {
        confirmingMs = 0;
        replaced = false;
    }

    private boolean hasLapsed() {
        return clock.monotonicMs() > leaseEndMs;
    }

    /** A leader goes on serving without the store and the controller, so the doubt ends with the session timeout. */
    private void publish() {
        if (lapsedMs > sessionTimeoutMs && !replaced) {
            sureUntilMs = Long.MAX_VALUE;
        } else {
            sureUntilMs = needsTicks() ? Long.MIN_VALUE : leaseEndMs;
        }
    }
}
