package io.moldau.controller.store.raft.microraft;

import io.moldau.protocol.runtime.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** MicroRaft's time. It is monotonic, and runs fast because MicroRaft takes its heartbeat period in whole seconds. */
final class EngineClock extends java.time.Clock {
    /** MicroRaft's milliseconds in a real one. */
    static final int SPEED = 2;

    private final Clock clock;
    private long offsetMs;

    /** Starts at 0. */
    EngineClock(Clock clock) {
        this.clock = clock;
        this.offsetMs = -clock.monotonicMs();
    }

    /** Lets real milliseconds pass at once. */
    void skip(long durationMs) {
        offsetMs += durationMs;
    }

    @Override
    public Instant instant() {
        return Instant.ofEpochMilli((clock.monotonicMs() + offsetMs) * SPEED);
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
