package io.moldau.sim.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.FailedRunException;
import io.moldau.sim.QuietLog;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The simulation of the quorum finds each planted bug, by the rule that the bug breaks; the test prints after how many
 * seeds.
 */
@Tag("chaos")
@ExtendWith(QuietLog.class)
class QuorumPlantedBugsTest {
    private static final int MAX_SEEDS = 300;

    @ParameterizedTest
    @EnumSource
    void finds(PlantedBug bug) {
        OptionalInt seed = IntStream.rangeClosed(1, MAX_SEEDS)
                .filter(each -> isFound(bug, each))
                .findFirst();
        assertThat(seed).as("the first seed that breaks %s", bug.rule()).isPresent();
        System.out.printf("QuorumPlantedBugsTest: %s: breaks %s after %d seeds%n", bug, bug.rule(), seed.getAsInt());
    }

    private static boolean isFound(PlantedBug bug, long seed) {
        var simulation = new QuorumSimulation(seed);
        simulation.world().interfere(bug);
        return simulation
                .run()
                .flatMap(FailedRunException::brokenRule)
                .filter(broken -> broken.rule() == bug.rule())
                .isPresent();
    }
}
