package io.moldau.broker.tier.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.tier.TieredReplica.Failure;
import io.moldau.broker.tier.upload.UploadLag;
import io.moldau.broker.tier.watch.TierStatus.State;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.sim.runtime.Timeline;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class TierAlarmsTest {
    private static final long DELAY_MS = 60_000;

    private final Timeline timeline = new Timeline();
    private final Alarms alarms = new Alarms();
    private long msUntilFull = Long.MAX_VALUE;
    private Optional<String> obstacle = Optional.empty();
    private final TierAlarms judge =
            new TierAlarms(alarms, timeline.clock(), () -> obstacle, logDir -> msUntilFull, Optional::empty);

    private static TierStatus leader(State state, long uploadedEnd, long sealedEnd, @Nullable Failure failure) {
        var lag = new UploadLag((int) (sealedEnd - uploadedEnd), (sealedEnd - uploadedEnd) * 1_000_000);
        return new TierStatus(
                new TopicPartition("t", 0), true, state, "/data", 0, 0, uploadedEnd, sealedEnd, 0, null, lag, failure);
    }

    /** Looks once a minute. */
    private void watch(int minutes, IntFunction<TierStatus> atMinute) {
        for (int minute = 0; minute <= minutes; minute++) {
            judge.update(List.of(atMinute.apply(minute)), DELAY_MS);
            timeline.advance(DELAY_MS);
        }
    }

    @Test
    void aLastingFailureSaysHowLongTheDiskLasts() {
        TierStatus failing = leader(State.TIERED, 0, 1, new Failure("uploading", "refused", 1, 0, 0, false));
        msUntilFull = 5 * 3_600_000;
        watch(0, minute -> failing);
        assertThat(alarms.raised()).isEmpty();

        watch(20, minute -> failing);
        assertThat(alarms.raised())
                .extracting(Alarm::problem)
                .containsExactly("for t-0 uploading fails: refused; at the present growth /data is full in 5 hours");
        watch(0, minute -> leader(State.TIERED, 1, 1, null));
        assertThat(alarms.raised()).isEmpty();
    }

    @Test
    void uploadsThatAreSlowerThanTheProducersLag() {
        obstacle = Optional.of("the level is 0");
        watch(30, minute -> leader(State.TIERED, minute, 20 + 2L * minute, null));
        watch(10, minute -> leader(State.TIERED, 30, 80, null));

        assertThat(alarms.raised()).singleElement().satisfies(alarm -> {
            assertThat(alarm.problem()).startsWith("the uploads of t-0 are 50 MB behind");
            assertThat(alarm.remedy()).isEqualTo("No broker uploads: the level is 0.");
        });
    }

    @Test
    void keepingUpWorkingOffAndPausingRaiseNothing() {
        watch(30, minute -> leader(State.TIERED, minute, minute + 1L, null));
        assertThat(alarms.raised()).isEmpty();
        watch(30, minute -> leader(State.TIERED, 100 + minute, 1_000, null));
        assertThat(alarms.raised()).isEmpty();
        watch(30, minute -> leader(State.PAUSED, 200, 1_000, null));
        assertThat(alarms.raised()).isEmpty();
    }

    @Test
    void beforeTheDiskIsFullALagCountsSooner() {
        watch(1, minute -> leader(State.TIERED, 0, 5, null));
        assertThat(alarms.raised()).isEmpty();

        msUntilFull = 600_000;
        watch(0, minute -> leader(State.TIERED, 0, 5, null));
        assertThat(alarms.raised())
                .singleElement()
                .extracting(Alarm::problem)
                .asString()
                .endsWith("is full in 10 min");
    }
}
