package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final int LARGE = RequestMemory.SMALL_FRAME_BYTES + 1;

    @Test
    void aBegunFrameMayUseTwiceTheLimitAndNoMore() {
        RequestMemory memory = new RequestMemory(1_000_000, loop -> {});

        assertThat(memory.reserve(LARGE, 2_000_000)).isTrue();
        assertThat(memory.reserve(LARGE, 1)).isFalse();
        assertThat(memory.usedBytes()).isEqualTo(2_000_000);
    }

    @Test
    void theLargestLimitAdmitsFrames() {
        RequestMemory memory = new RequestMemory(Long.MAX_VALUE, loop -> {});

        assertThat(memory.admits(100)).isTrue();
        assertThat(memory.reserve(LARGE, LARGE)).isTrue();
    }
}
