package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Clients and segments of record formats 0 and 1 under faults; {@code -Dsim.formats=1000} runs more seeds. */
@ExtendWith(QuietLog.class)
class OldFormatSimulationTest {
    @Test
    void noSeedBreaksARule() throws InterruptedException, ExecutionException {
        Seeds.run("OldFormatSimulationTest", Integer.getInteger("sim.formats", 9), OldFormatSimulation::new);
    }
}
