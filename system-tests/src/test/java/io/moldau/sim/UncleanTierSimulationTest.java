package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Unclean elections in a tiered partition; {@code -Dsim.unclean=1000} runs so many seeds. */
@ExtendWith(QuietLog.class)
@Tag("chaos")
class UncleanTierSimulationTest {
    @Test
    void everySeedEndsWithOneHistory() throws InterruptedException, ExecutionException {
        Seeds.run("UncleanTierSimulationTest", Integer.getInteger("sim.unclean", 100), UncleanTierSimulation::new);
    }
}
