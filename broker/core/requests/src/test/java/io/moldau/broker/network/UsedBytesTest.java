package io.moldau.broker.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UsedBytesTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 100, 100_000, 256 << 20})
    void comparesExactlyWhateverThreadsHoldTheBytes(long limitBytes) {
        UsedBytes used = new UsedBytes(limitBytes);
        SplittableRandom random = new SplittableRandom(1);
        long held = 0;
        for (int thread = 0; thread < 150; thread++) {
            long added = 1 + random.nextLong(1 + limitBytes / 20);
            long released = random.nextLong(added);
            CompletableFuture.runAsync(
                            () -> {
                                used.add(added);
                                used.add(-released);
                            },
                            task -> new Thread(task).start())
                    .join();
            held += added - released;

            assertThat(used.sum()).isEqualTo(held);
            assertThat(used.isBelow(held)).isFalse();
            assertThat(used.isBelow(held + 1)).isTrue();
        }
    }

    @Test
    void releasingMoreThanWasReservedIsADefect() {
        UsedBytes used = new UsedBytes(1_000);
        used.add(10);

        assertThatThrownBy(() -> used.add(-11)).hasMessage("more request memory released than reserved");
    }
}
