package io.moldau.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.consumer.group.GroupEvent;
import io.moldau.protocol.runtime.system.SystemClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(300)
class BackgroundEventsTest {

    private static final int COUNT = 20_000;

    private final BackgroundEvents events = new BackgroundEvents(SystemClock.INSTANCE);

    @Test
    void aFailedAuthenticationEndsOneWait() {
        events.onAuthenticationFailure("wrong password");

        assertThatThrownBy(() -> events.await(Long.MAX_VALUE)).hasMessageContaining("wrong password");
        assertThat(events.await(0)).isNull();
    }

    /** A wake-up may come between the arrival of an event and the return of the thread that waits for it. */
    @Test
    void aWakeupLosesNoEvent() throws InterruptedException {
        Thread loop = new Thread(() -> {
            for (int i = 0; i < COUNT; i++) {
                events.add(new GroupEvent.CommitEnded(() -> {}));
                events.wakeup();
            }
        });
        loop.start();
        int received = 0;
        int wakeups = 0;
        // The other thread may end before the first wait.
        do {
            try {
                received += events.await(1_000_000) == null ? 0 : 1;
            } catch (WakeupException e) {
                wakeups++;
            }
        } while (loop.isAlive());
        while (events.poll() != null) {
            received++;
        }
        assertThat(received).isEqualTo(COUNT);
        assertThat(wakeups).isPositive();
    }
}
