package io.moldau.controller.store.raft;

import io.moldau.protocol.runtime.Loop;

/**
 * Notices a leader whose announcements have stopped, sooner than the engine does: no broker that hangs is replaced
 * before the quorum has a leader. On the store's loop.
 */
final class LeaderSilence {
    /** A pause of exactly the tolerated length must not race with the timer. */
    private static final long MARGIN_MS = 50;

    /** The last part of the wait has its own timer: after a pause of this broker, it first reads what has arrived. */
    private static final long LAST_STEP_MS = 250;

    private final Loop loop;
    private final long firstStepMs;
    private Loop.Timer timer = () -> {};

    /** @param hangTimeoutMs above 0; the leader may pause for two thirds of it between two announcements */
    LeaderSilence(QuorumContext context, int hangTimeoutMs) {
        this.loop = context.loop();
        this.firstStepMs = context.tickMs() + MARGIN_MS + Math.max(0, hangTimeoutMs * 2L / 3 - LAST_STEP_MS);
    }

    /** The leader has announced itself; {@code onSilent} runs unless that happens again in time. */
    void restart(Runnable onSilent) {
        timer.cancel();
        timer = loop.schedule(firstStepMs, () -> timer = loop.schedule(LAST_STEP_MS, onSilent));
    }
}
