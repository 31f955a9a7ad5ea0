package io.moldau.sim;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Clusters under mixed faults and the mistakes of people, one for each seed. Two seeds in five make a {@link Mistake}
 * or three, and keep every rule; the others end in a {@link Disaster}. {@code -Dsim.mistakes=2000} runs so many seeds;
 * half of them have a bucket, and all with {@code -Dsim.bucket.every=1}. The other options are those of {@link SimulationTest}.
 */
@ExtendWith(QuietLog.class)
class MistakeSimulationTest {

    private static final int SEEDS = Integer.getInteger("sim.mistakes", 40);
    private static final int BUCKET_EVERY = Integer.getInteger("sim.bucket.every", 2);

    @Test
    void noMistakeLosesARecord() throws InterruptedException, ExecutionException {
        Seeds.run("MistakeSimulationTest", SEEDS, MistakeSimulationTest::simulation);
    }

    static Run simulation(long seed) {
        boolean hasBucket = seed / 5 % BUCKET_EVERY == 0;
        if (seed % 5 >= 2) {
            var disaster = new DisasterSimulation(seed, Seeds.isOnQuorum(seed), Seeds.MAX_FAULTS);
            return hasBucket ? disaster.tiered() : disaster;
        }
        Simulation simulation = Simulation.withMistakes(seed, hasBucket, Seeds.MAX_FAULTS);
        return Seeds.isOnQuorum(seed) ? simulation.onQuorum() : simulation;
    }
}
