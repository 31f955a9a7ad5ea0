package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Only those seeds of {@link SimulationTest} whose group has members of both protocols; {@code -Dsim.groups=1000} runs
 * so many.
 */
@ExtendWith(QuietLog.class)
@Tag("chaos")
class GroupSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() throws InterruptedException, ExecutionException {
        Seeds.run(
                "GroupSimulationTest",
                Integer.getInteger("sim.groups", 200),
                number -> SimulationTest.simulation(Variant.seedWithMixedGroup(number)));
    }
}
