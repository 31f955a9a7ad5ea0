package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The seeds of {@link SimulationTest}, each with tiered topics; {@code -Dsim.tiers=1000} runs so many. */
@ExtendWith(QuietLog.class)
@Tag("chaos")
class TierSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() throws InterruptedException, ExecutionException {
        Seeds.run("TierSimulationTest", Integer.getInteger("sim.tiers", 200), seed -> {
            Simulation simulation = Simulation.tiered(seed, Seeds.MAX_FAULTS);
            return Seeds.isOnQuorum(seed) ? simulation.onQuorum() : simulation;
        });
    }
}
