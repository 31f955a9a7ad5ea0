package io.moldau.sim.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.FailedRunException;
import io.moldau.sim.QuietLog;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Quorums under mixed faults, one for each seed, with one verdict on safety and one on liveness. {@code
 * -Dquorum.seeds=10000} runs this many seeds from {@code -Dsim.from} on; {@code -Dsim.seed=42} runs one again.
 */
@ExtendWith(QuietLog.class)
class QuorumSimulationTest {
    private static final long FROM = Long.getLong("sim.seed", Long.getLong("sim.from", 1));
    private static final int SEEDS = Long.getLong("sim.seed") == null ? Integer.getInteger("quorum.seeds", 30) : 1;

    private static final Queue<FailedRunException> UNSAFE = new ConcurrentLinkedQueue<>();
    private static final Queue<FailedRunException> STUCK = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void runSeeds() {
        var elections = new LongAdder();
        var entries = new LongAdder();
        var answers = new LongAdder();
        LongStream.range(FROM, FROM + SEEDS).parallel().forEach(seed -> {
            var simulation = new QuorumSimulation(seed);
            simulation.run().ifPresent(failure -> {
                (failure.getCause() instanceof NoProgressError ? STUCK : UNSAFE).add(failure);
                System.out.println("QuorumSimulationTest: " + failure.summary());
            });
            elections.add(simulation.world().rules().elections());
            entries.add(simulation.world().rules().committed().index());
            answers.add(simulation.world().history().answered());
        });
        System.out.printf(
                "QuorumSimulationTest: %d seeds from %d on: %d unsafe, %d without progress; %s leaders, %s committed entries, %s answers%n",
                SEEDS, FROM, UNSAFE.size(), STUCK.size(), elections, entries, answers);
    }

    @Test
    void noSeedBreaksSafety() {
        if (!UNSAFE.isEmpty()) {
            throw UNSAFE.element();
        }
    }

    @Test
    void everySeedMakesProgressAfterItsFaults() {
        if (!STUCK.isEmpty()) {
            throw STUCK.element();
        }
    }

    @Test
    void equalSeedsGiveEqualRuns() {
        assertThat(hashOfRun(41)).isEqualTo(hashOfRun(41)).isNotEqualTo(hashOfRun(42));
    }

    private static long hashOfRun(long seed) {
        var simulation = new QuorumSimulation(seed);
        simulation.run();
        return simulation.world().timeline().hash();
    }
}
