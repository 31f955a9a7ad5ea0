package io.moldau.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.Timeline;
import org.junit.jupiter.api.Test;

class CountedMeterTest {

    private final SimClock clock = new Timeline().clock();
    private long count;
    private final CountedMeter meter = new CountedMeter(() -> count, clock, clock.nanos());

    private void run(int seconds, int eventsPerSecond) {
        for (int i = 0; i < seconds; i += 5) {
            count += 5L * eventsPerSecond;
            clock.advance(5_000);
            meter.tick(clock.nanos());
        }
    }

    @Test
    void showsASteadyRateFromTheFirstTickOn() {
        run(5, 100);
        assertThat(meter.getCount()).isEqualTo(500);
        assertThat(meter.getOneMinuteRate()).isEqualTo(100);
        assertThat(meter.getFiveMinuteRate()).isEqualTo(100);
        assertThat(meter.getFifteenMinuteRate()).isEqualTo(100);
        assertThat(meter.getMeanRate()).isEqualTo(100);
    }

    @Test
    void oldCountsDecayExponentially() {
        run(60, 100);
        run(60, 0);
        assertThat(meter.getOneMinuteRate()).isCloseTo(100 / Math.E, within(0.01));
        assertThat(meter.getFiveMinuteRate()).isCloseTo(100 * Math.exp(-0.2), within(0.01));
        assertThat(meter.getMeanRate()).isEqualTo(50);
    }

    @Test
    void showsTheSameAfterALateTick() {
        run(60, 100);
        clock.advance(60_000);
        meter.tick(clock.nanos());
        assertThat(meter.getOneMinuteRate()).isCloseTo(100 / Math.E, within(0.01));
    }
}
