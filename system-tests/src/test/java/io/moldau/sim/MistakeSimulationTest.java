package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Clusters under mixed faults and the mistakes of people, one for each seed. Two seeds in five make a {@link Mistake}
 * or three, and keep every rule; the others end in a {@link Disaster}. {@code -Dsim.mistakes=2000} runs so many seeds;
 * the other options are those of {@link SimulationTest}.
 */
@ExtendWith(QuietLog.class)
class MistakeSimulationTest {

    private static final int SEEDS = Integer.getInteger("sim.mistakes", 40);

    @Test
    void noMistakeLosesARecord() throws InterruptedException, ExecutionException {
        Seeds.run("MistakeSimulationTest", SEEDS, MistakeSimulationTest::simulation);
    }

    static Run simulation(long seed) {
        if (seed % 5 >= 2) {
            return new DisasterSimulation(seed, Seeds.isOnQuorum(seed), Seeds.MAX_FAULTS);
        }
        Simulation simulation = Simulation.withMistakes(seed, Seeds.MAX_FAULTS);
        return Seeds.isOnQuorum(seed) ? simulation.onQuorum() : simulation;
    }
}
