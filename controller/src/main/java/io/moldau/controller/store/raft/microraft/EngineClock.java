package io.moldau.controller.store.raft.microraft;

import io.moldau.protocol.runtime.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** MicroRaft's time. It is monotonic, and runs fast because MicroRaft takes its heartbeat period in whole seconds. */
final class EngineClock extends java.time.Clock {
    /** MicroRaft's milliseconds in a real one. */
    static final int SPEED = 2;

    /** A task runs at least with each heartbeat. In a longer gap this member was stalled, and could not hear others. */
    private static final long MAX_STEP_MS = 750;

    private final Clock clock;
    private long readMs;
    private long elapsedMs;

    /** Starts at 0. */
    EngineClock(Clock clock) {
        this.clock = clock;
        this.readMs = clock.monotonicMs();
    }

    /** Lets real milliseconds pass at once. */
    void skip(long durationMs) {
        elapsedMs += durationMs;
    }

    /** To be called after each task. */
    void advance() {
        long nowMs = clock.monotonicMs();
        elapsedMs += Math.min(nowMs - readMs, MAX_STEP_MS);
        readMs = nowMs;
    }

    @Override
    public Instant instant() {
        advance();
        return Instant.ofEpochMilli(elapsedMs * SPEED);
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public java.time.Clock withZone(ZoneId zone) {
        throw new UnsupportedOperationException("this clock has no time of day");
    }
}
