package io.moldau.producer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SequenceNumbersTest {
    private static final Cluster.Assigned ID = new Cluster.Assigned(7, (short) 0);

    private final SequenceNumbers numbers = new SequenceNumbers();

    /** Until the leader has the first batch of the epoch, a second one could overtake it. */
    @Test
    void anEpochAfterAGapBeginsUnconfirmedAtZero() {
        numbers.startOver(ID);
        numbers.take(3);
        numbers.confirm();
        numbers.markGap();
        assertThat(numbers.isUsable(ID)).isFalse();

        assertThat(numbers.startOver(ID)).isTrue();

        assertThat(numbers.isUsable(ID)).isTrue();
        assertThat(numbers.isConfirmed()).isFalse();
        assertThat(numbers.epoch()).isOne();
        assertThat(numbers.take(1)).isZero();
    }

    @Test
    void theLastEpochIsFollowedByANewId() {
        numbers.startOver(new Cluster.Assigned(ID.producerId(), Short.MAX_VALUE));
        assertThat(numbers.startOver(ID)).isFalse();

        assertThat(numbers.startOver(new Cluster.Assigned(8, (short) 0))).isTrue();
        assertThat(numbers.epoch()).isZero();
    }
}
