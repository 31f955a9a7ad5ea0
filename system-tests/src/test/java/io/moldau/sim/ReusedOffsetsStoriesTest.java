package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThatCode;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader on an old disk writes at offsets that a user has deleted, in the same epoch, while the bucket is down. */
@ExtendWith(QuietLog.class)
class ReusedOffsetsStoriesTest {

    /** Each of the last two steps restarts the broker, and adds records until the log has passed the bucket. */
    private static final String STEPS = "tiered-single:delete-records,delete-records,bucket-down,old-leader-disk,"
            + "remove-high-watermarks,remove-high-watermarks";

    @ParameterizedTest
    @ValueSource(strings = {STEPS, STEPS + ",old-store"})
    void theManifestsStartDoesNotDeleteTheNewRecords(String steps) {
        assertThatCode(SequenceRun.of(StepSequence.parse(steps), 1)::run).doesNotThrowAnyException();
    }
}
