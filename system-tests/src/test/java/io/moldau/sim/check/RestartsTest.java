package io.moldau.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.api.TopicPartition;
import org.junit.jupiter.api.Test;

class RestartsTest {

    private static final TopicPartition EVENTS = new TopicPartition("events", 0);
    private static final long NOW_MS = 100;

    private int creations = 1;
    private final Restarts restarts = new Restarts(() -> creations, () -> NOW_MS);

    @Test
    void eachNewTopicAllowsOneRestart() {
        restarts.onRead(EVENTS, 0);
        assertThat(restarts.tryRestart(EVENTS)).isFalse();

        creations = 3;
        assertThat(restarts.tryRestart(EVENTS)).isTrue();
        restarts.onRead(EVENTS, NOW_MS - 1);
        assertThat(restarts.tryRestart(EVENTS)).isTrue();
        assertThat(restarts.tryRestart(EVENTS)).isFalse();
    }

    @Test
    void noRestartRemainsAfterARecordOfTheLatestTopic() {
        restarts.onRead(EVENTS, 0);
        creations = 3;
        assertThat(restarts.tryRestart(EVENTS)).isTrue();

        restarts.onRead(EVENTS, NOW_MS + 1);
        assertThat(restarts.tryRestart(EVENTS)).isFalse();
    }
}
