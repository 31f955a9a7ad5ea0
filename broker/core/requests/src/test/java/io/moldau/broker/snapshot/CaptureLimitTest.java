package io.moldau.broker.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class CaptureLimitTest {
    @Test
    void stopsCopyingAndFailsBeyondTheLimit() {
        CaptureLimit limit = new CaptureLimit(2_048);
        assertThat(limit.requireComplete(limit.describe(List.of(1, 2), List::copyOf)))
                .containsExactly(1, 2);
        assertThat(limit.describe(List.of(3), List::copyOf)).containsExactly(3);
        assertThat(limit.describe(List.of(4), List::copyOf)).isEmpty();
        assertThatThrownBy(() -> limit.requireComplete(List.of())).hasMessageContaining("more of the heap");
    }
}
