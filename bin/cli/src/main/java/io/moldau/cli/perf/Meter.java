package io.moldau.cli.perf;

import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/** Counts records and their latencies. Safe from any thread. */
final class Meter {

    private static final int DIGITS = 3;

    private final Recorder recorder = new Recorder(DIGITS);
    private final LongAdder bytes = new LongAdder();
    private final Histogram all = new Histogram(DIGITS);
    private final long startNanos;
    private long lastNanos;
    private long lastBytes;

    Meter(long startNanos) {
        this.startNanos = startNanos;
        this.lastNanos = startNanos;
    }

    /** Adds a record. */
    void add(long latencyNanos, long size) {
        recorder.recordValue(Math.max(0, latencyNanos));
        bytes.add(size);
    }

    /** The records since the last call. */
    synchronized Measurement next(long nowNanos) {
        Histogram interval = recorder.getIntervalHistogram();
        all.add(interval);
        long total = bytes.sum();
        Measurement measured = new Measurement(interval, total - lastBytes, nowNanos - lastNanos);
        lastNanos = nowNanos;
        lastBytes = total;
        return measured;
    }

    /** All records. */
    synchronized Measurement total(long nowNanos) {
        next(nowNanos);
        return new Measurement(all.copy(), bytes.sum(), nowNanos - startNanos);
    }
}
