package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.protocol.runtime.TestSeed;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link ShareModel} on {@code -Dshare.seeds} seeds from {@code -Dseed} on. */
class ShareModelTest {
    @Test
    void everyRecordIsDeliveredToItsEndAndNoFurther() {
        long first = TestSeed.get();
        for (long seed = first; seed < first + Integer.getInteger("share.seeds", 40); seed++) {
            try {
                new ShareModel(seed, ShareModel.Bug.NONE).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dseed=" + seed + ": " + e, e);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CONFIRMS_LOST_WRITES, delivered again",
        "FENCES_NO_LEADER, delivered again",
        "STORES_NO_RANGES, delivered again",
        "STORES_START_TOO_HIGH, not delivered to its end",
        "LOSES_LETTERS, letter",
        "ENDS_LOCKS_EARLY, held twice",
        "IGNORES_LOCK_LIMIT, too many locks"
    })
    void findsAPlantedBug(ShareModel.Bug bug, String rule) {
        assertThatThrownBy(() -> {
                    for (long seed = 0; seed < 100; seed++) {
                        new ShareModel(seed, bug).run();
                    }
                })
                .hasStackTraceContaining(rule);
    }
}
