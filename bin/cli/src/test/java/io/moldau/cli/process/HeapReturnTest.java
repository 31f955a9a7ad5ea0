package io.moldau.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapReturnTest {
    private static final long MIB = 1 << 20;

    private final HeapReturn heap = new HeapReturn(100 * MIB);

    @Test
    void theHeapShrinksOnceAfterEachBurst() {
        assertThat(heap.isDue(700 * MIB, 300 * MIB, 20)).as("during the burst").isFalse();
        assertThat(heap.isDue(700 * MIB, 300 * MIB, 21)).isTrue();
        assertThat(heap.isDue(400 * MIB, 20 * MIB, 22)).isFalse();
        assertThat(heap.isDue(464 * MIB, 300 * MIB, 23)).as("under steady load").isFalse();
        assertThat(heap.isDue(600 * MIB, 300 * MIB, 23))
                .as("after the next burst")
                .isTrue();
    }

    @Test
    void aHeapThatCannotShrinkIsNotMarked() {
        assertThat(heap.isDue(700 * MIB, HeapReturn.MIN_GAIN_BYTES - 1, 0)).isFalse();
    }
}
