package io.moldau.broker.log.segment;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentAppendsTest {
    private static final int MIB = 1 << 20;

    private final RecentAppends recent = new RecentAppends();

    @Test
    void coversTheLastEightToSixteenMebibytes() {
        for (int offset = 100; offset < 200; offset++) {
            recent.add(offset, MIB, 0);

            assertThat(recent.cover(Math.max(100, offset - 7), 0)).isTrue();
            assertThat(recent.cover(Math.max(99, offset - 16), 0)).isFalse();
        }
    }

    @Test
    void coversTheLastThirtyToSixtySeconds() {
        for (int second = 0; second < 200; second++) {
            recent.add(second, 1, second * 1_000L);

            assertThat(recent.cover(Math.max(0, second - 29), second * 1_000L)).isTrue();
            assertThat(recent.cover(second - 60, second * 1_000L)).isFalse();
        }
        assertThat(recent.cover(199, 260_000)).isFalse();
    }

    @Test
    void coversOnlyTheNewRecordsAfterAPauseOrATruncation() {
        recent.add(10, 1, 0);
        recent.add(11, 1, 3_600_000);
        assertThat(recent.cover(10, 3_600_000)).isFalse();
        assertThat(recent.cover(11, 3_600_000)).isTrue();

        recent.add(5, 1, 3_600_000);
        assertThat(recent.cover(4, 3_600_000)).isFalse();
        assertThat(recent.cover(5, 3_600_000)).isTrue();
    }
}
