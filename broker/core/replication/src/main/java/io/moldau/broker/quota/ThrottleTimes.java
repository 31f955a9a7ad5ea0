package io.moldau.broker.quota;

import java.util.concurrent.atomic.LongAdder;

/** Counts delays, for their average. Safe from any thread. */
public final class ThrottleTimes {

    private final LongAdder count = new LongAdder();
    private final LongAdder sumMs = new LongAdder();

    void record(long delayMs) {
        count.increment();
        sumMs.add(delayMs);
    }

    /** The number of delays so far. */
    public long count() {
        return count.sum();
    }

    /** Their sum. */
    public long sumMs() {
        return sumMs.sum();
    }
}
