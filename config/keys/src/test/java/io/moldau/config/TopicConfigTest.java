package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.config.ConfigEntry.Synonym;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicConfigTest {

    private static final BrokerConfig DEFAULTS = BrokerConfig.of(Map.of());

    @Test
    void aTopicWithoutOverridesHasItsBrokersValues() {
        BrokerConfig broker = BrokerConfig.of(Map.of("log.segment.bytes", "2000", "log.retention.hours", "1"));

        TopicConfig topic = TopicConfig.of(Map.of(), broker);

        assertThat(topic.segments().maxBytes()).isEqualTo(2000);
        assertThat(topic.retention()).isEqualTo(new TopicConfig.Retention(true, 3_600_000, -1));
        assertThat(topic.segments().maxAgeMs()).isEqualTo(604_800_000);
        assertThat(topic.timestamps()).isEqualTo(new TopicConfig.Timestamps(false, Long.MAX_VALUE, Long.MAX_VALUE));
        assertThat(topic.flush()).isEqualTo(new TopicConfig.Flush(Long.MAX_VALUE, Long.MAX_VALUE));
    }

    @Test
    void anOverrideReplacesTheBrokersValue() {
        BrokerConfig broker = BrokerConfig.of(Map.of("log.segment.bytes", "2000"));

        TopicConfig topic = TopicConfig.of(Map.of("segment.bytes", "3000", "cleanup.policy", "compact"), broker);

        assertThat(topic.segments().maxBytes()).isEqualTo(3000);
        assertThat(topic.retention().enabled()).isFalse();
        assertThat(topic.compaction().enabled()).isTrue();
    }

    @Test
    void aValueInMinutesHasNoSourceInMilliseconds() {
        BrokerConfig broker = BrokerConfig.of(Map.of("log.retention.minutes", "5"));
        TopicConfig topic = TopicConfig.of(Map.of("retention.ms", "1"), broker);

        ConfigEntry set = topic.settings().entry(KeyTable.topic().get("retention.ms"));
        ConfigEntry inherited = TopicConfig.of(Map.of(), broker)
                .settings()
                .entry(KeyTable.topic().get("retention.ms"));
        ConfigEntry ownDefault = topic.settings().entry(KeyTable.topic().get("remote.storage.enable"));

        assertThat(set.value()).isEqualTo("1");
        assertThat(set.source()).isEqualTo(ConfigSource.DYNAMIC_TOPIC_CONFIG);
        assertThat(set.synonyms()).containsExactly(new Synonym("retention.ms", "1", ConfigSource.DYNAMIC_TOPIC_CONFIG));
        assertThat(inherited.value()).isEqualTo("300000");
        assertThat(inherited.isDefault()).isTrue();
        assertThat(ownDefault.isDefault()).isTrue();
        assertThat(ownDefault.value()).isEqualTo("false");
    }

    @Test
    void aDefaultHasNoSynonymInHours() {
        Settings topic = TopicConfig.of(Map.of(), DEFAULTS).settings();

        assertThat(topic.entry(KeyTable.topic().get("cleanup.policy")).synonyms())
                .containsExactly(new Synonym("log.cleanup.policy", "delete", ConfigSource.DEFAULT_CONFIG));
        for (String key : List.of("retention.ms", "segment.ms", "flush.ms", "remote.storage.enable")) {
            assertThat(topic.entry(KeyTable.topic().get(key)).synonyms())
                    .as(key)
                    .isEmpty();
        }
    }

    @Test
    void refusesInvalidOverridesWithKeyAndValue() {
        ConfigException refused = catchThrowableOfType(
                ConfigException.class,
                () -> TopicConfig.of(Map.of("retention.mss", "1", "segment.bytes", "13", "colour", "red"), DEFAULTS));

        assertThat(refused.problems())
                .containsExactlyInAnyOrder(
                        "retention.mss=1: topics have no such key; did you mean retention.ms?",
                        "segment.bytes=13: must be at least 14",
                        "colour=red: topics have no such key");
    }

    @Test
    void refusesACompactionLagMinimumAboveItsMaximum() {
        ConfigException refused = catchThrowableOfType(
                ConfigException.class,
                () -> TopicConfig.of(Map.of("min.compaction.lag.ms", "10", "max.compaction.lag.ms", "9"), DEFAULTS));

        assertThat(refused.problems())
                .containsExactly("min.compaction.lag.ms=10: must be at most max.compaction.lag.ms=9");
    }

    @Test
    void anUnknownStoredOverrideHasNoEffect() {
        List<String> ignored = new ArrayList<>();

        TopicConfig topic =
                TopicConfig.ofStored(Map.of("from.the.future", "x", "segment.bytes", "99"), DEFAULTS, ignored::add);

        assertThat(topic.segments().maxBytes()).isEqualTo(99);
        assertThat(topic.settings().entries())
                .filteredOn(entry -> entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .extracting(entry -> entry.key().name(), ConfigEntry::value)
                .containsExactly(tuple("segment.bytes", "99"), tuple("from.the.future", null));
        assertThat(ignored).containsExactly("from.the.future=x: topics have no such key");
    }

    @Test
    void aCompactedTopicIsNotTieredAndGivesNothingUpWhateverIsStored() {
        List<String> ignored = new ArrayList<>();

        TopicConfig topic = TopicConfig.ofStored(
                Map.of(
                        "remote.storage.enable",
                        "true",
                        "cleanup.policy",
                        "compact",
                        TopicTiering.DELETE_ON_DISABLE,
                        "true"),
                DEFAULTS,
                ignored::add);

        assertThat(topic.settings().explicit()).containsEntry("remote.storage.enable", "true");
        assertThat(TopicTiering.of(topic).enabled()).isFalse();
        assertThat(TopicTiering.of(topic).deleteOnDisable()).isFalse();
        assertThat(ignored).singleElement().asString().contains("both tiered and compacted");
    }

    @Test
    void theDeprecatedTimestampLimitAppliesUnlessTheNewOnesAreSet() {
        TopicConfig topic = TopicConfig.of(
                Map.of("message.timestamp.difference.max.ms", "7", "message.timestamp.after.max.ms", "8"), DEFAULTS);

        assertThat(topic.timestamps()).isEqualTo(new TopicConfig.Timestamps(false, 7, 8));
    }

    @Test
    void theDeprecatedTimestampLimitTakesThePlaceOfUnlimitedOnes() {
        BrokerConfig broker = BrokerConfig.of(Map.of("log.message.timestamp.difference.max.ms", "9"));
        TopicConfig topic = TopicConfig.of(
                Map.of(
                        "message.timestamp.difference.max.ms",
                        "7",
                        "message.timestamp.after.max.ms",
                        "" + Long.MAX_VALUE),
                broker);

        assertThat(topic.timestamps()).isEqualTo(new TopicConfig.Timestamps(false, 9, 7));
    }

    @Test
    void throttledReplicasAreListedByPartitionAndBrokerOrAll() {
        TopicConfig.Throttled some = TopicConfig.of(
                        Map.of(
                                "leader.replication.throttled.replicas", "0:1, 2:3,,4:99999999999",
                                "follower.replication.throttled.replicas", "*"),
                        DEFAULTS)
                .throttled();

        assertThat(some.leaders().contains(0, 1)).isTrue();
        assertThat(some.leaders().contains(2, 3)).isTrue();
        assertThat(some.leaders().contains(0, 3)).isFalse();
        assertThat(some.leaders().contains(4, 1)).isFalse();
        assertThat(some.followers().contains(7, 7)).isTrue();
        assertThat(TopicConfig.of(Map.of(), DEFAULTS).throttled().leaders().contains(0, 0))
                .isFalse();
        for (String malformed : List.of("none", "1", "1:", "a:b", "-1:2", "1:2:3")) {
            assertThat(TopicConfig.problemOf("leader.replication.throttled.replicas", malformed))
                    .as(malformed)
                    .isPresent();
        }
    }
}
