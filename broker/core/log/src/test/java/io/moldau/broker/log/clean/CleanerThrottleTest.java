package io.moldau.broker.log.clean;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CleanerThrottleTest {
    private static final long SECOND = 1_000_000_000L;

    /** Shortly before the nanosecond clock overflows. */
    private final long start = Long.MAX_VALUE - SECOND / 2;

    @Test
    void limitsTheBytesOfAllCleanersTogether() {
        var throttle = new CleanerThrottle(1_000, start);
        assertThat(throttle.pauseMs(500, start)).isEqualTo(500);
        assertThat(throttle.pauseMs(500, start)).isEqualTo(1_000);
        assertThat(throttle.pauseMs(100, Long.sum(start, SECOND))).isEqualTo(100);
        assertThat(throttle.pauseMs(100, Long.sum(start, 100 * SECOND))).isEqualTo(100);
    }

    @Test
    void aChangedLimitAppliesAtOnceAndWithoutLimitThereIsNoPause() {
        var throttle = new CleanerThrottle(1, 0);
        throttle.limitTo(1_000_000);
        assertThat(throttle.pauseMs(1_000_000, 0)).isEqualTo(1_000);
        throttle.limitTo(Double.MAX_VALUE);
        assertThat(throttle.pauseMs(Integer.MAX_VALUE, 0)).isZero();
    }
}
