package io.moldau.consumer;

import io.moldau.protocol.runtime.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The latest end of a wait. Accepts every duration, as users express "forever" by the longest one they find. */
record Deadline(Clock clock, long atNanos) {

    /** 73 years: the difference of two times so far apart does not overflow. */
    private static final long LONGEST_NANOS = Long.MAX_VALUE / 4;

    static Deadline after(Duration timeout, Clock clock) {
        return new Deadline(clock, clock.nanos() + Math.min(TimeUnit.NANOSECONDS.convert(timeout), LONGEST_NANOS));
    }

    /** 0 or less once the deadline is past. */
    long leftNanos() {
        return atNanos - clock.nanos();
    }

    /** Never negative. */
    Duration left() {
        return Duration.ofNanos(Math.max(0, leftNanos()));
    }

    boolean isPast() {
        return leftNanos() <= 0;
    }
}
