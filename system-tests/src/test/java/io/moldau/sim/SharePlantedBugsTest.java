package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.sim.check.BrokenRuleError;
import io.moldau.sim.check.Rule;
import io.moldau.sim.plant.Plant;
import io.moldau.sim.plant.SpoilsQueues;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each rule of share groups finds a bug that is planted for it. */
@ExtendWith(QuietLog.class)
class SharePlantedBugsTest {
    @Test
    void finishingReleasedRecords() {
        // In a group with dead letters, the missing letter shows it first.
        LongFunction<Run> withoutLetters = number -> new ShareSimulation(number * ShareSimulation.NO_LETTERS_EVERY);
        assertThat(PlantedBugsTest.assertFound(100, SpoilsQueues::finishingReleasedRecords, withoutLetters))
                .extracting(BrokenRuleError::rule)
                .isEqualTo(Rule.EACH_IS_DELIVERED);
    }

    @Test
    @Tag("chaos") // like the one before
    void skippingDeadLetters() {
        assertBreaks(SpoilsQueues::skippingDeadLetters, Rule.DEAD_LETTER_ARRIVES);
    }

    @Test
    @Tag("chaos") // like the one before
    void deliveringAbortedRecords() {
        assertBreaks(SpoilsQueues::deliveringAbortedRecords, Rule.NO_ABORTED_DELIVERY);
    }

    @Test
    @Tag("chaos") // like the one before
    void overrunningTheDeliveryLimit() {
        assertBreaks(SpoilsQueues::overrunningTheLimit, Rule.DELIVERY_LIMIT);
    }

    @Test
    @Tag("chaos") // needs a member that stalls
    void endingLocksEarly() {
        assertBreaks(SpoilsQueues::endingLocksEarly, Rule.ONE_HOLDER);
    }

    @Test
    @Tag("chaos") // needs a change of leader
    void readingAnOldDeliveryState() {
        assertBreaks(SpoilsQueues::readingAnOldState, Rule.FINISHED_STAYS);
    }

    private static void assertBreaks(Supplier<Plant> plants, Rule rule) {
        assertThat(PlantedBugsTest.assertFound(100, plants, ShareSimulation::new))
                .extracting(BrokenRuleError::rule)
                .isEqualTo(rule);
    }
}
