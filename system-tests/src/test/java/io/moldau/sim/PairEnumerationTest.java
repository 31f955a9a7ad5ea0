package io.moldau.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The sequences of up to four basic steps on {@link ClusterShape#PAIR}. */
@Tag("chaos")
@ExtendWith(QuietLog.class)
class PairEnumerationTest {

    @Test
    void noSequenceLosesOrHidesARecord() {
        assertThat(EnumerationTest.basic().run(ClusterShape.PAIR)).isEmpty();
    }
}
