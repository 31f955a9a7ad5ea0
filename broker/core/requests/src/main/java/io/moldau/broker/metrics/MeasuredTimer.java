package io.moldau.broker.metrics;

import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;

/** A timer that shows events recorded by the loops: their rate and their duration. */
final class MeasuredTimer extends Timer implements MetricTable.Ticking {

    private final CountedMeter rate;
    private final RecentValues durations;

    /** @param durations in nanoseconds */
    MeasuredTimer(CountedMeter rate, RecentValues durations) {
        this.rate = rate;
        this.durations = durations;
    }

    @Override
    public void tick(long nowNs) {
        rate.tick(nowNs);
        durations.tick(nowNs);
    }

    @Override
    public long getCount() {
        return rate.getCount();
    }

    @Override
    public double getMeanRate() {
        return rate.getMeanRate();
    }

    @Override
    public double getOneMinuteRate() {
        return rate.getOneMinuteRate();
    }

    @Override
    public double getFiveMinuteRate() {
        return rate.getFiveMinuteRate();
    }

    @Override
    public double getFifteenMinuteRate() {
        return rate.getFifteenMinuteRate();
    }

    @Override
    public Snapshot getSnapshot() {
        return durations.snapshot();
    }
}
