package io.moldau.broker.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.disk.SimDisk;
import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DiskGrowthTest {
    private final SimClock clock = new Timeline().clock();
    private final SimDisk disk = new SimDisk("d");
    private final DiskGrowth growth = new DiskGrowth(List.of(disk), clock);

    private @Nullable Long sample(long afterMs, long freeBytes) {
        clock.advance(afterMs);
        disk.limitSpace(freeBytes);
        growth.sample();
        return growth.bytesPerSecond("d");
    }

    @Test
    void isTheLossOfFreeSpaceWithinTheWindow() {
        assertThat(sample(0, 10_000)).isNull();
        assertThat(sample(5_000, 9_000)).isEqualTo(200);
        assertThat(sample(5_000, 9_000)).isEqualTo(100);
        assertThat(sample(DiskGrowth.WINDOW_MS, 18_000)).isEqualTo(-10);
    }
}
