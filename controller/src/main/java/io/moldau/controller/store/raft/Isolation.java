package io.moldau.controller.store.raft;

/**
 * Decides when a broker that no leader answers sends its clients away. Its partitions may have other leaders by then,
 * and a client that it keeps serving never asks another broker. On the store's loop.
 */
final class Isolation {
    /** The brokers do not notice the loss or the return of a leader in the same moment. */
    private static final long SETTLE_MS = 2_000;
    /** Lasts until the other side, if there is one, has elected a leader and a controller. */
    private static final long FIRST_ABSENCE_MS = 10_000;

    private static final long ABSENCE_MS = 3_000;
    private static final long PERIOD_MS = 30_000;

    /** What this broker knows of the rest of the cluster. */
    enum Evidence {
        /** It has its session, or no majority can be anywhere else: it serves. */
        NONE,
        /** A silent majority may be down, or may go on: only the clients can find out, so it sends them away at times. */
        DOUBT,
        /** Others hear a leader. */
        PROOF
    }

    private final QuorumContext context;
    private long suspectedMs;
    private long provenMs;

    Isolation(QuorumContext context) {
        this.context = context;
    }

    /** @param unansweredMs since a leader has last confirmed this broker's session */
    void tick(Evidence evidence, long unansweredMs) {
        boolean expired = unansweredMs > context.sessionTimeoutMs();
        suspectedMs = expired && evidence != Evidence.NONE ? suspectedMs + context.tickMs() : 0;
        provenMs = expired && evidence == Evidence.PROOF ? provenMs + context.tickMs() : 0;
    }

    boolean isSuspected() {
        return suspectedMs > SETTLE_MS;
    }

    boolean sendsClientsAway() {
        long sinceMs = suspectedMs - SETTLE_MS;
        return provenMs > SETTLE_MS
                || (isSuspected() && (sinceMs <= FIRST_ABSENCE_MS || sinceMs % PERIOD_MS < ABSENCE_MS));
    }
}
