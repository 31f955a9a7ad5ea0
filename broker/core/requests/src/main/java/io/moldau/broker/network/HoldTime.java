package io.moldau.broker.network;

import io.moldau.protocol.runtime.Clock;

/** How long a connection holds memory that others need without a request being handled. On the connection's loop. */
final class HoldTime {

    /** The longest time allowed. Clients time out later. */
    static final long MAX_MS = 10_000;

    private static final long NONE = -1;

    private final Clock clock;
    private long sinceMs = NONE;

    HoldTime(Clock clock) {
        this.clock = clock;
    }

    /** A request is handled: the time counts from the next {@link #isTooLong} on. */
    void restart() {
        sinceMs = NONE;
    }

    /** Whether the connection has held memory at every call of this method for too long. */
    boolean isTooLong(boolean holdsMemory) {
        if (!holdsMemory) {
            sinceMs = NONE;
        } else if (sinceMs == NONE) {
            sinceMs = clock.monotonicMs();
        }
        return holdsMemory && clock.monotonicMs() - sinceMs >= MAX_MS;
    }
}
