package io.moldau.protocol.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.protocol.runtime.Alarm.Level;
import org.junit.jupiter.api.Test;

class AlarmsTest {

    private final Alarms alarms = new Alarms();

    @Test
    void theLastAlarmOfANameHoldsUntilItIsCleared() {
        alarms.raise("b", Level.WARNING, "one log", "Look.");
        alarms.raise("a", Level.WARNING, "other", "Look.");
        alarms.raise("b", Level.UNREADY, "two logs", "Act.");

        assertThat(alarms.raised())
                .containsExactly(
                        new Alarm("a", Level.WARNING, "other", "Look."),
                        new Alarm("b", Level.UNREADY, "two logs", "Act."));

        alarms.clear("b");
        alarms.clear("never raised");

        assertThat(alarms.isRaised("b")).isFalse();
        assertThat(alarms.raised()).extracting(Alarm::name).containsExactly("a");
    }
}
