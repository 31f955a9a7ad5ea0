package io.moldau.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarmUpsTest {

    @Test
    void warmUpsBecomeRarerAndStop() {
        WarmUps warmUps = new WarmUps();
        List<Integer> after = new ArrayList<>();
        for (int checkpoint = 1; checkpoint <= 5_000; checkpoint++) {
            if (warmUps.isDue()) {
                after.add(checkpoint);
            }
        }

        assertThat(after).containsExactly(1, 2, 4, 8, 16, 32, 64, 128, 256, 512);
    }
}
