package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Clusters under mixed faults, one for each seed.
 *
 * <ul>
 * <li>{@code -Dsim.seeds=1000} runs this many seeds, one per processor at a time
 * <li>{@code -Dsim.minutes=60} runs seeds for an hour, from {@code -Dsim.from} on
 * <li>{@code -Dsim.seed=42} runs one seed again; {@code -Dsim.faults=3} with the first three faults of its schedule
 * only, {@code -Dsim.log=INFO} with the logs of the brokers
 *   <li>every eleventh seed runs on a quorum, without ZooKeeper; with {@code -Dsim.quorum.every=1} all do
 *   <li>every seventeenth seed has tiered topics
 *   <li>every nineteenth seed is a {@link ShareSimulation}
 * </ul>
 */
@ExtendWith(QuietLog.class)
class SimulationTest {

    private static final int TIERED_EVERY = 17;
    private static final int SHARED_EVERY = 19;

    @Test
    void noSeedBreaksAnInvariant() throws InterruptedException, ExecutionException {
        Seeds.run(
                "SimulationTest",
                Integer.getInteger("sim.seeds", 1_000),
                seed -> seed % SHARED_EVERY == 0 ? new ShareSimulation(seed) : simulation(seed));
    }

    static Simulation simulation(long seed) {
        Simulation simulation = seed % TIERED_EVERY == 0
                ? Simulation.tiered(seed, Seeds.MAX_FAULTS)
                : new Simulation(seed, Seeds.MAX_FAULTS);
        return Seeds.isOnQuorum(seed) ? simulation.onQuorum() : simulation;
    }

    @Test
    void equalSeedsGiveEqualRuns() {
        Simulation once = new Simulation(42);
        Simulation again = new Simulation(42);
        Simulation other = new Simulation(43);
        once.run();
        again.run();
        other.run();
        assertThat(again.world().timeline().steps())
                .isEqualTo(once.world().timeline().steps());
        assertThat(again.world().timeline().hash())
                .isEqualTo(once.world().timeline().hash());
        assertThat(other.world().timeline().hash())
                .isNotEqualTo(once.world().timeline().hash());
    }
}
