package io.moldau.broker.maintenance.scan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LateRuleTest {
    private static final List<Double> BROKERS = List.of(30.0, 100.0, 100.0);

    private static LateRule.Candidate<String> task(String name, long bytesLeft, double rate) {
        return new LateRule.Candidate<>(name, bytesLeft, rate, LateRule.MIN_RUNTIME_MS);
    }

    @Test
    void repeatsTheStragglerThatEndsLastRatherThanTheSlowest() {
        var tasks = List.of(task("slowest", 10, 1), task("last", 1_000, 10), task("large but fast", 1_000_000, 60));
        assertThat(LateRule.choose(100, BROKERS, 2, 0, tasks)).contains("last");
    }

    @Test
    void repeatsNothingOnASlowBrokerAboveTheCapOrTooEarly() {
        var stalled = List.of(task("stalled", 0, 0));
        assertThat(LateRule.choose(100, BROKERS, 2, 1, stalled)).contains("stalled");
        assertThat(LateRule.choose(30, BROKERS, 2, 0, stalled)).isEmpty();
        assertThat(LateRule.choose(100, BROKERS, 2, 2, stalled)).isEmpty();
        assertThat(LateRule.choose(100, BROKERS, 2, 0, List.of(new LateRule.Candidate<>("young", 1, 0, 1))))
                .isEmpty();
    }
}
