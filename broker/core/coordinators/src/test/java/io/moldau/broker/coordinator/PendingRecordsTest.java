package io.moldau.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PendingRecordsTest {

    private final PendingRecords<String, Integer> pending = new PendingRecords<>();

    @Test
    void aTransactionTakesEffectAsAWhole() {
        pending.put(7, "a", 1);
        pending.put(7, "b", 2);
        pending.put(7, "a", 3);
        pending.put(8, "c", 4);
        assertThat(pending.isPending("a")).isTrue();
        assertThat(pending.commit(7)).isEqualTo(Map.of("a", 3, "b", 2));
        assertThat(pending.isPending("a")).isFalse();
        assertThat(pending.commit(7)).isEmpty();
        pending.abort(8);
        assertThat(pending.isPending("c")).isFalse();
        assertThat(pending.commit(8)).isEmpty();
    }

    @Test
    void recordsTakeEffectInLogOrderAndNotInTheOrderOfMarkers() {
        pending.put(7, "a", 1);
        pending.put(8, "a", 2);
        pending.put(9, "a", 3);
        assertThat(pending.commit(8)).isEqualTo(Map.of("a", 2));
        assertThat(pending.commit(7)).isEmpty();
        assertThat(pending.commit(9)).isEqualTo(Map.of("a", 3));
    }

    @Test
    void aLaterRecordSupersedesPendingOnes() {
        pending.put(7, "a", 1);
        pending.put(7, "b", 1);
        pending.supersede("a");
        assertThat(pending.isPending("a")).isFalse();
        assertThat(pending.commit(7)).isEqualTo(Map.of("b", 1));
    }

    @Test
    void anAbortDropsOnlyItsOwnRecords() {
        pending.put(7, "a", 1);
        pending.put(8, "a", 2);
        pending.abort(8);
        assertThat(pending.commit(7)).isEqualTo(Map.of("a", 1));
    }
}
