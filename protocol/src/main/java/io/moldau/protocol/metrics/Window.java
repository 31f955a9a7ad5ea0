package io.moldau.protocol.metrics;

import io.moldau.protocol.runtime.Clock;
import java.util.function.Supplier;

/**
 * The recent growth of counters: the difference from an earlier reading, which is replaced at most every 30 seconds.
 * Costs nothing between readings. Any thread.
 */
@SuppressWarnings("ArrayRecordComponent") // the records are never compared
final class Window {

    private static final long LENGTH_NS = 30_000_000_000L;

    private final Clock clock;
    private final Supplier<long[]> counts;
    private volatile Samples samples;

    private record Sample(long atNs, long[] counts) {}

    /** The baseline sample and its successor. */
    private record Samples(Sample base, Sample next) {}

    /** The increase of each count, and the length of the interval. */
    record Added(double seconds, long[] counts) {}

    /** @param counts only grow, from 0 */
    Window(Clock clock, Supplier<long[]> counts) {
        this.clock = clock;
        this.counts = counts;
        Sample start = new Sample(clock.nanos(), new long[0]);
        this.samples = new Samples(start, start);
    }

    Added added() {
        Sample now = new Sample(clock.nanos(), counts.get());
        Samples known = samples;
        if (now.atNs - known.next.atNs >= LENGTH_NS) {
            samples = new Samples(known.next, now);
        }
        long[] added = now.counts.clone();
        for (int i = 0; i < known.base.counts.length; i++) {
            added[i] -= known.base.counts[i];
        }
        return new Added((now.atNs - known.base.atNs) / 1e9, added);
    }
}
