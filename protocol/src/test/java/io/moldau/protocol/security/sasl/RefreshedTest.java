package io.moldau.protocol.security.sasl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.moldau.sim.runtime.SimClock;
import io.moldau.sim.runtime.Timeline;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(240)
class RefreshedTest {
    private static final long REFRESH_MS = 60_000;
    private static final long LIFETIME_MS = 100_000;

    private final SimClock clock = new Timeline().clock();
    private final AtomicInteger loads = new AtomicInteger();
    private final Refreshed<Integer> value =
            new Refreshed<>("the number", this::load, new Refreshed.Retries(100, 300), clock);
    private volatile CompletableFuture<Boolean> succeeds = CompletableFuture.completedFuture(true);

    private Refreshed.Expiring<Integer> load() throws IOException {
        int number = loads.incrementAndGet();
        if (!succeeds.join()) {
            throw new IOException("outage " + number);
        }
        return new Refreshed.Expiring<>(number, clock.wallMs() + REFRESH_MS, clock.wallMs() + LIFETIME_MS);
    }

    @Test
    void aProviderThatHangsHoldsUpNoCaller() throws Exception {
        assertThat(value.get()).isEqualTo(1);
        succeeds = new CompletableFuture<>();
        clock.advance(REFRESH_MS);

        for (int i = 0; i < 1_000; i++) {
            assertThat(value.get(i % 2 == 1)).isEqualTo(1);
        }
        clock.advance(LIFETIME_MS - REFRESH_MS);
        assertThatThrownBy(value::get).hasMessage("still waiting for the number");
        clock.jump(-1);
        succeeds.complete(true);
        assertThat(valueAfter(1, false)).isEqualTo(2);
    }

    @Test
    void anOldValueIsRefreshedBeforeItExpires() throws Exception {
        value.get();
        clock.advance(REFRESH_MS - 1);
        assertThat(value.get()).isEqualTo(1);
        clock.advance(1);
        assertThat(valueAfter(1, false)).isEqualTo(2);
    }

    @Test
    void peersCauseLoadsAtALimitedRate() throws Exception {
        value.get();
        assertThat(valueAfter(1, true)).isEqualTo(2);
        clock.advance(Refreshed.MIN_RELOAD_INTERVAL_MS - 1);
        assertThat(value.get(true)).isEqualTo(2);
        clock.advance(1);
        assertThat(valueAfter(2, true)).isEqualTo(3);
    }

    @Test
    void aFailedRefreshKeepsTheValueUntilItExpires() throws Exception {
        value.get();
        succeeds = CompletableFuture.completedFuture(false);
        clock.advance(LIFETIME_MS - 1);
        assertThat(value.get()).isEqualTo(1);
        clock.advance(1);
        assertThatThrownBy(value::get).isInstanceOf(IOException.class);
    }

    @Test
    void failuresAreRetriedAfterAGrowingBackoff() throws Exception {
        succeeds = CompletableFuture.completedFuture(false);
        int attempt = 0;
        for (int backoffMs : List.of(100, 200, 300, 300)) {
            assertThatThrownBy(value::get).hasMessageEndingWith("outage " + ++attempt);
            clock.advance(backoffMs - 1);
            assertThatThrownBy(value::get).hasMessageEndingWith("outage " + attempt);
            clock.advance(1);
        }
        succeeds = CompletableFuture.completedFuture(true);
        assertThat(value.get()).isEqualTo(5);
    }

    /** On a busy machine a load outlasts the call that starts it. */
    private int valueAfter(int old, boolean isSuspect) throws Exception {
        while (value.get(isSuspect) == old && !Thread.interrupted()) {
            Thread.onSpinWait();
        }
        return value.get();
    }
}
