package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Share groups under faults; {@code -Dsim.shares=2000} runs so many seeds. */
@ExtendWith(QuietLog.class)
@Tag("chaos")
class ShareSimulationTest {
    @Test
    void noSeedBreaksARuleOfQueues() throws InterruptedException, ExecutionException {
        Seeds.run("ShareSimulationTest", Integer.getInteger("sim.shares", 200), ShareSimulation::new);
    }
}
