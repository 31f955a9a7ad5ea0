package io.moldau.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.log.SegmentRetention.Reason;
import io.moldau.config.TopicConfig;
import io.moldau.sim.disk.SimDisk;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetentionTest {
    private static final long NOW = 1_000_000;

    private static Retention round(boolean enabled, long maxAgeMs, long maxBytes, long start, long hw, long total) {
        return new Retention(new TopicConfig.Retention(enabled, maxAgeMs, maxBytes), start, hw, NOW, total);
    }

    @Test
    void deletesByTheYoungestRecord() {
        Retention round = round(true, 1000, -1, 0, 100, 300);
        assertThat(round.decide(10, 100, NOW - 1001, NOW - 1001).isDeletable()).isTrue();
        assertThat(round.decide(20, 100, NOW - 1000, NOW - 1000).isDeletable()).isFalse();
    }

    @Test
    void timestampsInTheFutureKeepASegmentAsInKafka() {
        Retention round = round(true, 1000, -1, 0, 100, 300);
        assertThat(round.decide(10, 100, NOW + 86_400_000, NOW - 2000).isDeletable())
                .isFalse();
        assertThat(round.decide(20, 100, -1, NOW - 2000).isDeletable()).isTrue();
        assertThat(round.decide(30, 100, -1, NOW).isDeletable()).isFalse();
    }

    @Test
    void deletesBySizeWholeSegmentsOnly() {
        Retention round = round(true, -1, 150, 0, 100, 300);
        assertThat(round.decide(10, 100, 0, 0).isDeletable()).isTrue();
        assertThat(round.decide(20, 100, 0, 0).isDeletable()).isFalse();
    }

    @Test
    void deletesDownToExactlyTheLimit() {
        assertThat(round(true, -1, 200, 0, 100, 300).decide(10, 100, 0, 0)).isEqualTo(Reason.TOO_LARGE);
        assertThat(round(true, -1, 0, 0, 100, 100).decide(10, 100, 0, 0)).isEqualTo(Reason.TOO_LARGE);
    }

    @Test
    void keepsSegmentsThatReachBeyondTheHighWatermark() {
        Retention round = round(true, 0, 0, 0, 19, 300);
        assertThat(round.decide(19, 100, 0, 0).isDeletable()).isTrue();
        assertThat(round.decide(20, 100, 0, 0).isDeletable()).isFalse();
    }

    @Test
    void alwaysDeletesSegmentsBelowTheStartOffset() {
        Retention round = round(false, 0, 0, 20, 20, 300);
        assertThat(round.decide(20, 100, NOW, NOW).isDeletable()).isTrue();
        assertThat(round.decide(21, 100, 0, 0).isDeletable()).isFalse();
    }

    @Test
    void keepsEverythingWithoutLimits() {
        assertThat(round(true, -1, -1, 0, 100, 300).decide(10, 100, 0, 0).isDeletable())
                .isFalse();
    }

    @Test
    void explainsWhenEachSegmentIsOldEnough() {
        LogFixture fixture = logWithThreeSegments("retention.ms", 10_000);
        Log log = fixture.log();
        long startMs = fixture.nowMs();
        fixture.run(() -> log.setHighWatermark(3));

        List<SegmentRetention> now = fixture.onLoop(() -> log.segmentRetention(startMs));
        List<SegmentRetention> later = fixture.onLoop(() -> log.segmentRetention(startMs + 6_000));

        assertThat(now).extracting(SegmentRetention::reason).containsOnly(Reason.WITHIN_LIMITS);
        assertThat(now).extracting(SegmentRetention::baseOffset).containsExactly(0L, 1L, 2L);
        assertThat(now)
                .extracting(SegmentRetention::dueMs)
                .containsExactly(startMs + 5_000, startMs + 3_610_000, startMs + 3_610_000);
        assertThat(later)
                .extracting(SegmentRetention::reason)
                .containsExactly(Reason.TOO_OLD, Reason.WITHIN_LIMITS, Reason.BEHIND_OLDER);
        assertThat(fixture.onLoop(() -> log.deleteOldSegments(startMs + 6_000))).isEqualTo(1);
    }

    @Test
    void explainsHowMuchTheLogMayGrow() {
        LogFixture fixture = logWithThreeSegments("retention.bytes", 300);
        Log log = fixture.log();
        long size = log.sizeInBytes() / 3;

        List<SegmentRetention> segments = fixture.onLoop(() -> log.segmentRetention(fixture.nowMs()));
        fixture.run(() -> log.setHighWatermark(3));
        List<SegmentRetention> replicated = fixture.onLoop(() -> log.segmentRetention(fixture.nowMs()));

        assertThat(segments)
                .extracting(SegmentRetention::reason)
                .containsExactly(Reason.NOT_REPLICATED, Reason.WITHIN_LIMITS, Reason.WITHIN_LIMITS);
        assertThat(replicated.get(0).reason()).isEqualTo(Reason.TOO_LARGE);
        assertThat(segments).extracting(SegmentRetention::bytesUntilDue).containsExactly(0L, 300 - size, 300L);
    }

    /** Their timestamps lie 5 s in the past, an hour in the future, and 8 s in the past. */
    private static LogFixture logWithThreeSegments(String key, long value) {
        LogFixture fixture = new LogFixture(new SimDisk("memory"))
                .with("segment.bytes", 300)
                .with("retention.ms", -1)
                .with(key, value);
        fixture.open();
        Log log = fixture.log();
        for (long shiftMs : new long[] {-5_000, 3_600_000, -8_000}) {
            fixture.append(log, Batches.ofSize(200, fixture.nowMs() + shiftMs));
        }
        return fixture;
    }
}
