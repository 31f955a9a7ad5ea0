package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The sequences of up to four basic steps on {@link ClusterShape#TIERED_SINGLE}. */
@Tag("chaos")
@ExtendWith(QuietLog.class)
class TieredSingleEnumerationTest {

    @Test
    void noSequenceLosesOrHidesARecord() {
        assertThat(EnumerationTest.basic().run(ClusterShape.TIERED_SINGLE)).isEmpty();
    }
}
