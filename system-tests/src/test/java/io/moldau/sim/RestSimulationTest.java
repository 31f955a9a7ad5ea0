package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The runs of {@link SimulationTest} and {@link MistakeSimulationTest} in turn, with replicas that rest and a {@link
 * QuietTopic}. {@code -Dsim.rests=1000} runs so many. A failed seed repeats in the test that its message names.
 */
@ExtendWith(QuietLog.class)
class RestSimulationTest {
    @Test
    void noSeedBreaksAnInvariant() throws InterruptedException, ExecutionException {
        Seeds.run("RestSimulationTest", Integer.getInteger("sim.rests", 10), number -> {
            long seed = World.FIRST_RESTING_SEED + number / 2;
            return number % 2 == 0 ? SimulationTest.simulation(seed) : MistakeSimulationTest.simulation(seed);
        });
    }
}
