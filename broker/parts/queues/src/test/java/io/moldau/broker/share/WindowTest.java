package io.moldau.broker.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.broker.coordinator.sharestate.RecordState;
import io.moldau.broker.coordinator.sharestate.ShareState;
import io.moldau.protocol.runtime.BrokenStateException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The assertions of a window, whose store has given it the highest possible sequence but one. */
class WindowTest {
    private final Window window = new Window(new ShareState(1, 0, List.of()), Long.MAX_VALUE - 1, 5, 0);

    @Test
    void aRecordThatIsDoneCannotComeAgain() {
        window.skip(0, 9, 0);

        assertThatThrownBy(() -> window.change(window.isolate(3, 3), RecordState.AVAILABLE, 0))
                .isInstanceOf(BrokenStateException.class);
    }

    @Test
    void aWriteIsStoredOnlyAfterItHasBegun() {
        assertThatThrownBy(() -> window.onStored(window.demandWrite())).isInstanceOf(BrokenStateException.class);

        window.onStored(window.beginWrite());

        assertThat(window.stored()).isEqualTo(Long.MAX_VALUE);
    }
}
