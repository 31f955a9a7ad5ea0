package io.moldau.broker.network;

import io.moldau.protocol.runtime.Clock;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Holds the accepted sockets to their share of the process's descriptors, so that the logs can always open their files.
 * Safe from any thread.
 */
final class DescriptorLimit {
    /** How long the share stays lower after the process has run out of descriptors. */
    private static final long SHORTAGE_MS = 60_000;

    /** Enough for the brokers of a small cluster, and for an operator. */
    private static final int MIN_CONNECTIONS = 16;

    private final Clock clock;
    private final IntSupplier connections;

    /** Sockets that are admitted, and that their loop has not taken yet. */
    private final AtomicInteger underWay = new AtomicInteger();

    private volatile int share = Integer.MAX_VALUE;
    private volatile int shareInShortage;
    private volatile long shortageEndMs = Long.MIN_VALUE;

    DescriptorLimit(Clock clock, IntSupplier connections) {
        this.clock = clock;
        this.connections = connections;
    }

    void holdTo(int sockets) {
        share = sockets;
    }

    /** Something else has taken more than its share, or the limit has fallen: halves the connections for a time. */
    void onShortage() {
        long nowMs = clock.monotonicMs();
        if (nowMs >= shortageEndMs) {
            shareInShortage = Math.min(share, Math.max(MIN_CONNECTIONS, connections.getAsInt() / 2));
            shortageEndMs = nowMs + SHORTAGE_MS;
        }
    }

    int share() {
        return clock.monotonicMs() < shortageEndMs ? shareInShortage : share;
    }

    /** Whether no further socket fits. A listener that only brokers use gets an eighth more, so clients cannot lock them out. */
    boolean isReached(boolean forBrokersAlone) {
        long most = share();
        long extra = forBrokersAlone ? Math.max(MIN_CONNECTIONS, most / 8) : 0;
        return (long) connections.getAsInt() + underWay.get() >= most + extra;
    }

    void onAdmitted() {
        underWay.incrementAndGet();
    }

    /** A transport without sockets has admitted none. */
    void onTaken() {
        underWay.updateAndGet(sockets -> Math.max(0, sockets - 1));
    }
}
