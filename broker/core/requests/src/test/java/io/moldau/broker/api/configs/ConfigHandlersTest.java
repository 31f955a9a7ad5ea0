package io.moldau.broker.api.configs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.broker.api.OneBroker;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.security.acl.Access;
import io.moldau.config.ConfigSource;
import io.moldau.config.TopicConfig;
import io.moldau.controller.cluster.ConfigEntity;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.store.ConfigWriter;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterConfigsRequest;
import io.moldau.protocol.message.AlterConfigsResponse;
import io.moldau.protocol.message.DescribeConfigsRequest;
import io.moldau.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.moldau.protocol.message.DescribeConfigsResponse;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResourceResult;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsSynonym;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import io.moldau.protocol.message.IncrementalAlterConfigsRequest.AlterableConfig;
import io.moldau.protocol.message.IncrementalAlterConfigsResponse;
import io.moldau.protocol.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigHandlersTest {

    private static final byte TOPIC = 2;
    private static final byte BROKER = 4;
    private static final byte LOGGERS = 8;
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;
    private static final String MIN_LAG = "log.cleaner.min.compaction.lag.ms";
    private static final String MAX_LAG = "log.cleaner.max.compaction.lag.ms";

    private final OneBroker broker = new OneBroker(Map.of("log.retention.ms", "7200000"));
    private final Map<String, String> levels = new TreeMap<>(Map.of("root", "INFO", "a.b", "INFO", "z", "INFO"));
    private final Loggers loggers = new Loggers(1, new FakeLogLevels(levels));

    @BeforeEach
    void createTopic() {
        broker.controller.createTopics(
                List.of(new NewTopic("t", 1, 1, Map.of(), Map.of())),
                false,
                answer -> assertThat(answer).isPresent());
        broker.scheduler.runReady();
    }

    private DescribeConfigsResult describe(byte type, String name) {
        for (int version = 0; version < 4; version++) {
            assertThat(describe(type, name, version).size(version)).isPositive();
        }
        return describe(type, name, 4).results().get(0);
    }

    private DescribeConfigsResponse describe(byte type, String name, int version) {
        DescribeConfigsHandler handler =
                new DescribeConfigsHandler(broker.currentConfig, 1, broker.topicConfigs, broker.metadata, loggers);
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(List.of(DescribeConfigsResource.builder()
                        .resourceType(type)
                        .resourceName(name)
                        .configurationKeys(null)
                        .build()))
                .includeSynonyms(true)
                .includeDocumentation(true)
                .build();
        return handler.answer(Access.UNRESTRICTED, request, version);
    }

    private DescribeConfigsResourceResult setting(String name) {
        return describe(TOPIC, "t").configs().stream()
                .filter(config -> config.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private ErrorCode alter(byte type, String resource, boolean validateOnly, AlterableConfig... edits) {
        IncrementalAlterConfigsHandler handler = new IncrementalAlterConfigsHandler(broker.changes, loggers);
        IncrementalAlterConfigsResponse response = broker.answer(respond -> handler.answer(
                Principal.ANONYMOUS,
                Map.of(),
                () -> {},
                IncrementalAlterConfigsRequest.builder()
                        .resources(List.of(AlterConfigsResource.builder()
                                .resourceType(type)
                                .resourceName(resource)
                                .configs(List.of(edits))
                                .build()))
                        .validateOnly(validateOnly)
                        .build(),
                respond));
        return ErrorCode.of(response.responses().get(0).errorCode());
    }

    private static AlterableConfig edit(String name, byte operation, @Nullable String value) {
        return AlterableConfig.builder()
                .name(name)
                .configOperation(operation)
                .value(value)
                .build();
    }

    @Test
    void topicSettingsHaveTheirSources() {
        assertThat(setting("retention.ms").value()).isEqualTo("7200000");
        assertThat(setting("retention.ms").configSource()).isEqualTo(ConfigSource.STATIC_BROKER_CONFIG.code());
        assertThat(setting("cleanup.policy").value()).isEqualTo("delete");
        assertThat(setting("cleanup.policy").configSource()).isEqualTo(ConfigSource.DEFAULT_CONFIG.code());

        assertThat(alter(TOPIC, "t", false, edit("retention.ms", SET, "5"))).isEqualTo(ErrorCode.NONE);
        DescribeConfigsResourceResult changed = setting("retention.ms");
        assertThat(changed.value()).isEqualTo("5");
        assertThat(changed.configSource()).isEqualTo(ConfigSource.DYNAMIC_TOPIC_CONFIG.code());
        assertThat(changed.synonyms().get(0).name()).isEqualTo("retention.ms");
        assertThat(changed.synonyms()).hasSizeGreaterThan(1);
        assertThat(broker.topicConfigs.of("t").retention().maxAgeMs()).isEqualTo(5);
    }

    @Test
    void aBrokerDescribesOnlyItsOwnSettings() {
        DescribeConfigsResult own = describe(BROKER, "1");
        assertThat(own.configs()).hasSizeGreaterThan(300);
        assertThat(ErrorCode.of(describe(BROKER, "2").errorCode())).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(ErrorCode.of(describe(TOPIC, "none").errorCode())).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(ErrorCode.of(describe(TOPIC, "a/b").errorCode())).isEqualTo(ErrorCode.INVALID_TOPIC_EXCEPTION);
        assertThat(ErrorCode.of(describe((byte) 77, "x").errorCode())).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void settingsCanBeSetDeletedAppendedToAndSubtractedFrom() {
        alter(TOPIC, "t", false, edit("cleanup.policy", APPEND, "compact"), edit("flush.ms", SET, "9"));
        assertThat(broker.tree.text("/config/topics/t"))
                .isEqualTo("{\"version\":1,\"config\":{\"cleanup.policy\":\"delete,compact\",\"flush.ms\":\"9\"}}");
        alter(TOPIC, "t", false, edit("cleanup.policy", SUBTRACT, "delete"), edit("flush.ms", DELETE, null));
        assertThat(broker.tree.text("/config/topics/t"))
                .isEqualTo("{\"version\":1,\"config\":{\"cleanup.policy\":\"compact\"}}");
    }

    @Test
    void validationStoresNothing() {
        assertThat(alter(TOPIC, "t", true, edit("retention.ms", SET, "5"))).isEqualTo(ErrorCode.NONE);
        assertThat(broker.tree.paths()).doesNotContain("/config/topics/t");
    }

    @ParameterizedTest
    @CsvSource({
        "retention.msec,0,5,INVALID_CONFIG",
        "retention.ms,0,soon,INVALID_CONFIG",
        "retention.ms,0,,INVALID_REQUEST",
        "retention.ms,2,5,INVALID_CONFIG",
        "retention.ms,9,5,INVALID_REQUEST",
        "cleanup.policy,2,shred,INVALID_CONFIG",
        "remote.storage.enable,0,true,INVALID_CONFIG",
        "remote.log.copy.disable,0,true,INVALID_CONFIG",
        "min.insync.replicas,0,\u30001,INVALID_CONFIG",
        "cleanup.policy,2,\u3000compact,INVALID_CONFIG",
    })
    void invalidEditsAreRefused(String name, byte operation, @Nullable String value, ErrorCode error) {
        assertThat(alter(TOPIC, "t", false, edit(name, operation, value))).isEqualTo(error);
        assertThat(broker.tree.paths()).doesNotContain("/config/topics/t");
    }

    @Test
    void contradictorySettingsAreRefused() {
        assertThat(alter(TOPIC, "t", false, edit("min.compaction.lag.ms", SET, "200")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(alter(TOPIC, "t", false, edit("max.compaction.lag.ms", SET, "100")))
                .isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(alter(TOPIC, "t", true, edit("max.compaction.lag.ms", SET, "100")))
                .isEqualTo(ErrorCode.INVALID_CONFIG);
    }

    @Test
    void aStoredContradictionDoesNotBlockOtherChanges() {
        store(ConfigEntity.topic("t"), Map.of("remote.storage.enable", "true", "segment.bytes", "1"));

        assertThat(alter(TOPIC, "t", false, edit("leader.replication.throttled.replicas", SET, "0:1")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(alter(TOPIC, "t", false, edit("cleanup.policy", SET, "compact")))
                .isEqualTo(ErrorCode.INVALID_CONFIG);
        assertThat(alter(TOPIC, "t", false, edit("remote.storage.enable", SET, "false")))
                .isEqualTo(ErrorCode.NONE);
    }

    @Test
    void theDescribedSettingsOfATopicCanBeWrittenBack() {
        alter(BROKER, "", false, edit("min.insync.replicas", SET, "2"));
        AlterableConfig[] described = broker.topicConfigs.of("t").settings().entries().stream()
                .map(entry -> edit(entry.key().name(), SET, entry.value()))
                .toArray(AlterableConfig[]::new);

        assertThat(alter(TOPIC, "t", false, described)).isEqualTo(ErrorCode.NONE);
        assertThat(broker.stored.of(ConfigEntity.topic("t"))).hasSize(36).containsEntry("min.insync.replicas", "2");
    }

    @Test
    void readOnlySettingsAreRefused() {
        AlterableConfig edit = edit("retention.ms", SET, "5");
        assertThat(alter(TOPIC, "none", false, edit)).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(alter(TOPIC, "t", false, edit, edit)).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    @Test
    void resultsAreInTheOrderOfTheRequest() {
        List<AlterConfigsResource> resources = new ArrayList<>();
        for (int i = 0; i < 20_000; i++) {
            resources.add(AlterConfigsResource.builder()
                    .resourceType(TOPIC)
                    .resourceName("none" + i)
                    .build());
        }
        IncrementalAlterConfigsHandler handler = new IncrementalAlterConfigsHandler(broker.changes, loggers);
        IncrementalAlterConfigsResponse response = broker.answer(respond -> handler.answer(
                Principal.ANONYMOUS,
                Map.of(),
                () -> {},
                IncrementalAlterConfigsRequest.builder().resources(resources).build(),
                respond));
        assertThat(response.responses()).hasSize(20_000);
        assertThat(response.responses().get(19_999).resourceName()).isEqualTo("none19999");
    }

    @Test
    void alterConfigsReplacesAllSettings() {
        alter(TOPIC, "t", false, edit("retention.ms", SET, "5"));
        AlterConfigsHandler handler = new AlterConfigsHandler(broker.changes);
        AlterConfigsResponse response = broker.answer(respond -> handler.answer(
                Principal.ANONYMOUS,
                Map.of(),
                () -> {},
                AlterConfigsRequest.builder()
                        .resources(List.of(AlterConfigsRequest.AlterConfigsResource.builder()
                                .resourceType(TOPIC)
                                .resourceName("t")
                                .configs(List.of(AlterConfigsRequest.AlterableConfig.builder()
                                        .name("flush.ms")
                                        .value("9")
                                        .build()))
                                .build()))
                        .build(),
                respond));
        assertThat(response.responses().get(0).errorCode()).isZero();
        assertThat(broker.tree.text("/config/topics/t")).isEqualTo("{\"version\":1,\"config\":{\"flush.ms\":\"9\"}}");
    }

    private DescribeConfigsResourceResult setting(String broker, String name) {
        return describe(BROKER, broker).configs().stream()
                .filter(config -> config.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void brokerSettingsChangeForOneOrAllBrokersAndHaveTheirSources() {
        assertThat(alter(BROKER, "", false, edit("log.retention.ms", SET, "70000")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(broker.tree.text("/config/brokers/<default>"))
                .isEqualTo("{\"version\":1,\"config\":{\"log.retention.ms\":\"70000\"}}");
        assertThat(broker.tree.text("/config/changes/config_change_0000000000"))
                .isEqualTo("{\"version\":2,\"entity_path\":\"brokers/<default>\"}");
        assertThat(broker.topicConfigs.of("t").retention().maxAgeMs()).isEqualTo(70_000);
        assertThat(describe(BROKER, "").configs())
                .extracting(DescribeConfigsResourceResult::name, DescribeConfigsResourceResult::value)
                .containsExactly(tuple("log.retention.ms", "70000"));
        assertThat(setting("1", "log.retention.ms").configSource())
                .isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG.code());

        assertThat(alter(BROKER, "1", false, edit("log.retention.ms", SET, "80000")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(broker.topicConfigs.of("never seen").retention().maxAgeMs()).isEqualTo(80_000);
        assertThat(setting("1", "log.retention.ms").synonyms())
                .extracting(DescribeConfigsSynonym::name, DescribeConfigsSynonym::value)
                .containsExactly(
                        tuple("log.retention.ms", "80000"),
                        tuple("log.retention.ms", "70000"),
                        tuple("log.retention.ms", "7200000"),
                        tuple("log.retention.hours", "168"));
        assertThat(setting("1", "log.retention.ms").readOnly()).isFalse();
        assertThat(setting("1", "broker.id").readOnly()).isTrue();

        alter(BROKER, "1", false, edit("log.retention.ms", DELETE, null));
        alter(BROKER, "", false, edit("log.retention.ms", DELETE, null));
        assertThat(broker.topicConfigs.of("t").retention().maxAgeMs()).isEqualTo(7_200_000);
        assertThat(broker.tree.text("/config/brokers/1")).isEqualTo("{\"version\":1,\"config\":{}}");
    }

    @Test
    void topicListenersAreNotifiedOfBrokerSettings() {
        List<String> notified = new ArrayList<>();
        broker.topicConfigs.listen(new TopicConfigs.Listener() {
            @Override
            public void onTopic(String topic, TopicConfig config) {
                notified.add(topic);
            }

            @Override
            public void onAllTopics() {
                notified.add("all");
            }
        });
        alter(BROKER, "", false, edit("min.insync.replicas", SET, "2"));
        alter(TOPIC, "t", false, edit("flush.ms", SET, "9"));
        assertThat(notified).containsExactly("all", "t");
        assertThat(broker.topicConfigs.of("t").minInSyncReplicas()).isEqualTo(2);
        assertThat(broker.topicConfigs.of("t").flush().maxAgeMs()).isEqualTo(9);
    }

    @ParameterizedTest
    @CsvSource({
        "1,log.retention.ms,0,soon,INVALID_REQUEST",
        "1,broker.id,0,7,INVALID_REQUEST",
        "1,ssl.key.password,0,7,INVALID_REQUEST",
        "1,num.io.threads,0,none,INVALID_REQUEST",
        "1,listeners,0,SSL://:1,INVALID_REQUEST",
        "1,ssl.secure.random.implementation,0,x,INVALID_REQUEST",
        "1,max.connections.per.ip.overrides,0,1.2.3.4,INVALID_REQUEST",
        "'',broker.id,0,7,INVALID_REQUEST",
        "'',listeners,0,PLAINTEXT://:1,INVALID_REQUEST",
        "'',log.retention.ms,0,,INVALID_REQUEST",
        "'',log.retention.ms,2,5,INVALID_CONFIG",
        "2,log.retention.ms,0,5,INVALID_REQUEST",
        "x,log.retention.ms,0,5,INVALID_REQUEST",
    })
    void settingsThatABrokerCannotApplyAreRefused(
            String resource, String name, byte operation, @Nullable String value, ErrorCode error) {
        assertThat(alter(BROKER, resource, false, edit(name, operation, value))).isEqualTo(error);
        assertThat(broker.tree.paths()).doesNotContain("/config/brokers/1", "/config/brokers/<default>");
    }

    @Test
    void logLevelsCanBeDescribedAndChanged() {
        assertThat(describe(LOGGERS, "1").configs())
                .extracting(DescribeConfigsResourceResult::name, DescribeConfigsResourceResult::value)
                .containsExactly(tuple("a.b", "INFO"), tuple("root", "INFO"), tuple("z", "INFO"));
        assertThat(describe(LOGGERS, "1").configs().get(0).configSource()).isEqualTo((byte) 6);

        assertThat(alter(LOGGERS, "1", true, edit("a.b", SET, "DEBUG"))).isEqualTo(ErrorCode.NONE);
        assertThat(levels).containsEntry("a.b", "INFO");
        assertThat(alter(LOGGERS, "1", false, edit("a.b", SET, "DEBUG"), edit("root", SET, "WARN")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(levels).containsEntry("a.b", "DEBUG").containsEntry("root", "WARN");
        assertThat(alter(LOGGERS, "1", false, edit("a.b", DELETE, null))).isEqualTo(ErrorCode.NONE);
        assertThat(levels).containsEntry("a.b", "inherited");
        assertThat(broker.tree.paths()).noneMatch(path -> path.startsWith("/config/brokers/"));
    }

    @ParameterizedTest
    @CsvSource({
        "1,a.b,0,LOUD,INVALID_CONFIG",
        "1,a.b,0,,INVALID_CONFIG",
        "1,no.such,0,INFO,INVALID_CONFIG",
        "1,root,1,,INVALID_REQUEST",
        "1,a.b,2,INFO,INVALID_REQUEST",
        "1,a.b,9,INFO,INVALID_REQUEST",
        "2,a.b,0,INFO,INVALID_REQUEST",
        "'',a.b,0,INFO,INVALID_REQUEST",
    })
    void levelsThatCannotBeAreRefused(
            String resource, String logger, byte operation, @Nullable String level, ErrorCode error) {
        AlterableConfig good = edit("z", SET, "DEBUG");
        AlterableConfig bad = edit(logger, operation, level);
        assertThat(alter(LOGGERS, resource, false, good, bad)).isEqualTo(error);
        assertThat(alter(LOGGERS, "1", false, good, good)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(levels)
                .containsEntry("a.b", "INFO")
                .containsEntry("root", "INFO")
                .containsEntry("z", "INFO");
        assertThat(ErrorCode.of(describe(LOGGERS, "2").errorCode())).isEqualTo(ErrorCode.INVALID_REQUEST);
    }

    /** Stores settings without any check, as other brokers and tools may do. */
    private void store(ConfigEntity entity, Map<String, String> settings) {
        broker.loop.call(() -> new ConfigWriter(broker.store).change(entity, before -> settings, done -> {}));
        broker.scheduler.runReady();
    }

    @Test
    void contradictoryBrokerDefaultsAreRefused() {
        assertThat(alter(BROKER, "", false, edit(MIN_LAG, SET, "200"), edit(MAX_LAG, SET, "100")))
                .isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(broker.tree.paths()).doesNotContain("/config/brokers/<default>");

        assertThat(alter(BROKER, "", false, edit(MIN_LAG, SET, "200"))).isEqualTo(ErrorCode.NONE);
        assertThat(alter(BROKER, "1", false, edit(MAX_LAG, SET, "100"))).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(alter(BROKER, "1", false, edit(MAX_LAG, SET, "200"))).isEqualTo(ErrorCode.NONE);
    }

    @Test
    void contradictoryStoredDefaultsDoNotStopABroker() {
        ConfigEntity all = ConfigEntity.defaultBroker();
        alter(TOPIC, "t", false, edit("flush.ms", SET, "9"));

        store(all, Map.of(MIN_LAG, "200", MAX_LAG, "100", "log.retention.ms", "70000"));

        assertThat(broker.topicConfigs.of("t").retention().maxAgeMs()).isEqualTo(70_000);
        assertThat(broker.topicConfigs.of("never seen").retention().maxAgeMs()).isEqualTo(70_000);
        CurrentBrokerConfig restarted = new CurrentBrokerConfig(1, broker.config, broker.stored);
        assertThat(new TopicConfigs(restarted, broker.stored)
                        .of("t")
                        .retention()
                        .maxAgeMs())
                .isEqualTo(70_000);
        assertThat(alter(BROKER, "", false, edit("log.segment.bytes", SET, "77")))
                .as("unrelated settings")
                .isEqualTo(ErrorCode.NONE);
    }

    private ErrorCode replace(byte type, String resource, Map<String, String> settings) {
        AlterConfigsHandler handler = new AlterConfigsHandler(broker.changes);
        AlterConfigsResponse response = broker.answer(respond -> handler.answer(
                Principal.ANONYMOUS,
                Map.of(),
                () -> {},
                AlterConfigsRequest.builder()
                        .resources(List.of(AlterConfigsRequest.AlterConfigsResource.builder()
                                .resourceType(type)
                                .resourceName(resource)
                                .configs(settings.entrySet().stream()
                                        .map(setting -> AlterConfigsRequest.AlterableConfig.builder()
                                                .name(setting.getKey())
                                                .value(setting.getValue())
                                                .build())
                                        .toList())
                                .build()))
                        .build(),
                respond));
        return ErrorCode.of(response.responses().get(0).errorCode());
    }

    /** kafka-configs does this: it reads the settings of a broker, and replaces them by these with its change. */
    @Test
    void aToolThatWritesBackDescribedSettingsLosesNone() {
        Map<String, String> stored =
                Map.of("num.io.threads", "9", "num.replica.fetchers", "2", "leader.replication.throttled.rate", "5");
        store(ConfigEntity.broker(1), stored);

        Map<String, String> next = new TreeMap<>();
        describe(BROKER, "1").configs().stream()
                .filter(config -> config.configSource() == ConfigSource.DYNAMIC_BROKER_CONFIG.code())
                .forEach(config -> next.put(config.name(), config.value()));
        next.put("log.cleaner.threads", "2");

        assertThat(replace(BROKER, "1", next)).isEqualTo(ErrorCode.NONE);
        assertThat(broker.stored.of(ConfigEntity.broker(1)))
                .containsAllEntriesOf(stored)
                .containsEntry("log.cleaner.threads", "2")
                .hasSize(4);
    }

    @Test
    void settingsThatOnlyKafkaAppliesAtRunTimeAreStored() {
        assertThat(alter(
                        BROKER,
                        "",
                        false,
                        edit("my.plugin.key", SET, "red"),
                        edit("num.io.threads", SET, "9"),
                        edit("num.network.threads", SET, "4"),
                        edit("compression.type", SET, "gzip"),
                        edit("max.connections.per.ip", SET, "7")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(broker.stored.of(ConfigEntity.defaultBroker())).hasSize(5);
        assertThat(broker.currentConfig.get().network().maxConnectionsPerIp()).isEqualTo(7);
        assertThat(describe(BROKER, "1").configs())
                .filteredOn(config -> config.name().equals("my.plugin.key"))
                .extracting(DescribeConfigsResourceResult::value, DescribeConfigsResourceResult::isSensitive)
                .containsExactly(tuple(null, true));
    }

    @Test
    void unknownStoredSettingsAreKeptAndCanBeDeleted() {
        ConfigEntity all = ConfigEntity.defaultBroker();
        store(all, Map.of("num.io.threads", "9", "plugin", "x"));
        assertThat(describe(BROKER, "").configs())
                .extracting(DescribeConfigsResourceResult::name, DescribeConfigsResourceResult::value)
                .containsExactly(tuple("num.io.threads", "9"), tuple("plugin", null));

        assertThat(alter(BROKER, "", false, edit("leader.replication.throttled.rate", SET, "5")))
                .isEqualTo(ErrorCode.NONE);
        assertThat(broker.stored.of(all))
                .containsOnlyKeys("num.io.threads", "plugin", "leader.replication.throttled.rate");
        assertThat(broker.currentConfig.get().throttle().leaderBytesPerSecond()).isEqualTo(5);
        assertThat(alter(BROKER, "", false, edit("plugin", DELETE, null), edit("num.io.threads", DELETE, null)))
                .isEqualTo(ErrorCode.NONE);
        assertThat(broker.stored.of(all)).containsOnlyKeys("leader.replication.throttled.rate");
    }
}
