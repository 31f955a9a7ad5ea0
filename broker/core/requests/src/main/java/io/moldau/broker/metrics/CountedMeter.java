package io.moldau.broker.metrics;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MovingAverages;
import io.moldau.protocol.runtime.Clock;
import java.util.function.LongSupplier;

/**
 * A meter backed by an external counter: the counter only grows, and the rates are computed at each tick. They are
 * moving averages whose weight falls exponentially with age, as in Kafka.
 */
final class CountedMeter extends Meter implements MetricTable.Ticking {

    private static final double NANOS = 1e9;
    private static final double MINUTE = 60;

    /** Replaces the averages of the superclass, which nothing updates. */
    private static final MovingAverages UNUSED = new MovingAverages() {
        @Override
        public void tickIfNecessary() {}

        @Override
        public void update(long n) {}

        @Override
        public double getM1Rate() {
            return 0;
        }

        @Override
        public double getM5Rate() {
            return 0;
        }

        @Override
        public double getM15Rate() {
            return 0;
        }
    };

    private final LongSupplier count;
    private final Clock clock;
    private final long startNs;
    private final double scale;

    /** The count and the time of the last tick; only the metrics thread uses them. */
    private long lastCount;

    private long lastNs;
    private boolean ticked;

    private volatile double oneMinute;
    private volatile double fiveMinutes;
    private volatile double fifteenMinutes;

    /** @param startNs when the count was 0 */
    CountedMeter(LongSupplier count, Clock clock, long startNs) {
        this(count, clock, startNs, 1);
    }

    /** @param scale the factor applied to the rates */
    CountedMeter(LongSupplier count, Clock clock, long startNs, double scale) {
        super(UNUSED);
        this.count = count;
        this.clock = clock;
        this.startNs = startNs;
        this.scale = scale;
        this.lastNs = startNs;
    }

    @Override
    public void tick(long nowNs) {
        double seconds = (nowNs - lastNs) / NANOS;
        if (seconds <= 0) {
            return;
        }
        long now = count.getAsLong();
        double rate = (now - lastCount) * scale / seconds;
        oneMinute = average(oneMinute, rate, seconds, MINUTE);
        fiveMinutes = average(fiveMinutes, rate, seconds, 5 * MINUTE);
        fifteenMinutes = average(fifteenMinutes, rate, seconds, 15 * MINUTE);
        lastCount = now;
        lastNs = nowNs;
        ticked = true;
    }

    private double average(double before, double rate, double seconds, double window) {
        return ticked ? before + (1 - Math.exp(-seconds / window)) * (rate - before) : rate;
    }

    @Override
    public long getCount() {
        return count.getAsLong();
    }

    @Override
    public double getMeanRate() {
        double seconds = (clock.nanos() - startNs) / NANOS;
        return seconds <= 0 ? 0 : getCount() * scale / seconds;
    }

    @Override
    public double getOneMinuteRate() {
        return oneMinute;
    }

    @Override
    public double getFiveMinuteRate() {
        return fiveMinutes;
    }

    @Override
    public double getFifteenMinuteRate() {
        return fifteenMinutes;
    }
}
