package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.ShareSettings.Start;
import io.moldau.config.ShareSettings.Start.Kind;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareSettingsTest {
    private final Settings broker = BrokerConfig.of(Map.of()).settings();

    @Test
    void theDefaultsAreKafkas() {
        assertThat(ShareSettings.of(broker))
                .isEqualTo(new ShareSettings(
                        45_000,
                        5_000,
                        0,
                        200,
                        2_000,
                        30_000,
                        5,
                        2_000,
                        false,
                        true,
                        new Start(Kind.LATEST, 0),
                        0,
                        3_600_000,
                        "",
                        false));
    }

    @Test
    void aStoredValueBeyondABoundCountsAsThatBoundAndAnInvalidOneNotAtAll() {
        ShareSettings group = GroupOverrides.ofShareGroup(
                Map.of(
                        "share.record.lock.duration.ms", "1000",
                        "share.delivery.count.limit", "25",
                        "share.partition.max.record.locks", "many",
                        "share.isolation.level", "read_committed",
                        "share.auto.offset.reset", "by_duration:PT1H"),
                broker);

        assertThat(List.of(group.lockDurationMs(), group.deliveryLimit(), group.maxLocks()))
                .containsExactly(15_000, 10, 2_000);
        assertThat(group.readCommitted()).isTrue();
        assertThat(group.start()).isEqualTo(new Start(Kind.BY_DURATION, 3_600_000));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            share.record.lock.duration.ms     | 14999                 | at least group.share.min.record.lock.duration.ms=15000
            share.delivery.count.limit        | 11                    | at most group.share.max.delivery.count.limit=10
            share.partition.max.record.locks  | 4001                  | at most group.share.max.partition.max.record.locks=4000
            share.session.timeout.ms          | 60001                 | at most group.share.max.session.timeout.ms=60000
            share.auto.offset.reset           | none                  | earliest
            share.auto.offset.reset           | by_duration:1h        | ISO 8601
            share.auto.offset.reset           | by_duration:-PT1H     | not negative
            share.auto.offset.reset           | by_duration:P999999999999D | ISO 8601
            share.isolation.level             | dirty                 | read_committed
            errors.deadletterqueue.topic.name | __consumer_offsets    | does not begin with __
            errors.deadletterqueue.topic.name | dlq/jobs              | a topic's name
            share.auto.ofset.reset            | earliest              | did you mean share.auto.offset.reset
            """)
    void refusesWithTheReason(String key, String value, String reason) {
        assertThat(GroupOverrides.problemOf(key, value, broker).orElseThrow()).contains(reason);
    }

    @Test
    void aBrokersOwnContradictionRefusesOnlyTheKeysThatItConcerns() {
        Settings odd = Settings.of(KeyTable.broker(), Map.of("group.share.heartbeat.interval.ms", "90000"));

        assertThat(GroupOverrides.contradictionsIn(Map.of(ShareSettings.START, "earliest"), odd))
                .isEmpty();
        assertThat(GroupOverrides.contradictionsIn(Map.of("share.session.timeout.ms", "50000"), odd))
                .hasSize(1);
    }

    @Test
    void theBackOffDoublesUpToItsLimit() {
        ShareSettings group = ShareSettings.of(Map.of(ShareSettings.BACKOFF, "100", ShareSettings.MAX_BACKOFF, "500"));

        assertThat(IntStream.of(0, 1, 2, 3, 4, 65, Short.MAX_VALUE).mapToLong(group::backoffMs))
                .containsExactly(0L, 100L, 200L, 400L, 500L, 500L, 500L);
        assertThat(ShareSettings.of(broker).backoffMs(3)).isZero();
        assertThat(GroupOverrides.contradictionsIn(Map.of(ShareSettings.BACKOFF, "100"), broker))
                .isEmpty();
        assertThat(GroupOverrides.contradictionsIn(
                        Map.of(ShareSettings.BACKOFF, "100", ShareSettings.MAX_BACKOFF, "99"), broker))
                .hasSize(1);
    }

    @Test
    void aBrokerWarnsOfItsOwnValueBeyondItsBound() {
        assertThat(BrokerConfig.of(Map.of("group.share.record.lock.duration.ms", "2000"))
                        .warnings())
                .singleElement()
                .asString()
                .contains("at least group.share.min.record.lock.duration.ms");
    }
}
