package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.config.ConfigEntry.Synonym;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BrokerOverridesTest {

    private static final BrokerConfig PROPERTIES =
            BrokerConfig.of(Map.of("log.retention.hours", "1", "log.segment.bytes", "1000"));

    private static BrokerConfig withOverrides(Map<String, String> own, Map<String, String> defaults) {
        List<String> ignored = new ArrayList<>();
        BrokerConfig config = PROPERTIES.withOverrides(new BrokerOverrides(own, defaults), ignored::add);
        assertThat(ignored).isEmpty();
        return config;
    }

    private static ConfigEntry entry(BrokerConfig config, String name) {
        return config.settings().entry(KeyTable.broker().get(name));
    }

    @Test
    void ownSettingsOverrideClusterDefaultsOverrideProperties() {
        BrokerConfig config = withOverrides(Map.of("log.segment.bytes", "3000"), Map.of("log.segment.bytes", "2000"));

        assertThat(entry(config, "log.segment.bytes").value()).isEqualTo("3000");
        assertThat(entry(config, "log.segment.bytes").source()).isEqualTo(ConfigSource.DYNAMIC_BROKER_CONFIG);
        assertThat(entry(config, "log.segment.bytes").synonyms())
                .containsExactly(
                        new Synonym("log.segment.bytes", "3000", ConfigSource.DYNAMIC_BROKER_CONFIG),
                        new Synonym("log.segment.bytes", "2000", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG),
                        new Synonym("log.segment.bytes", "1000", ConfigSource.STATIC_BROKER_CONFIG),
                        new Synonym("log.segment.bytes", "1073741824", ConfigSource.DEFAULT_CONFIG));
        assertThat(TopicConfig.of(Map.of(), config).segments().maxBytes()).isEqualTo(3000);
        assertThat(TopicConfig.of(Map.of(), withOverrides(Map.of(), Map.of("log.segment.bytes", "2000")))
                        .segments()
                        .maxBytes())
                .isEqualTo(2000);
    }

    @Test
    void aClusterDefaultInMsOverridesAPropertyInHours() {
        BrokerConfig config = withOverrides(Map.of(), Map.of("log.retention.ms", "5"));

        assertThat(TopicConfig.of(Map.of(), config).retention().maxAgeMs()).isEqualTo(5);
        ConfigEntry topic = TopicConfig.of(Map.of(), config)
                .settings()
                .entry(KeyTable.topic().get("retention.ms"));
        assertThat(topic.source()).isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
        assertThat(topic.synonyms().get(1))
                .isEqualTo(new Synonym("log.retention.hours", "1", ConfigSource.STATIC_BROKER_CONFIG));
    }

    @Test
    void newOverridesReplaceAllEarlierOnes() {
        BrokerConfig first = withOverrides(Map.of("message.max.bytes", "7"), Map.of());
        List<String> ignored = new ArrayList<>();
        BrokerConfig second = first.withOverrides(BrokerOverrides.NONE, ignored::add);

        assertThat(entry(first, "message.max.bytes").value()).isEqualTo("7");
        assertThat(entry(second, "message.max.bytes").isDefault()).isTrue();
        assertThat(entry(second, "log.segment.bytes").value()).isEqualTo("1000");
    }

    @Test
    void clusterDefaultsCanBeDescribedAlone() {
        BrokerConfig config = withOverrides(
                Map.of("log.segment.bytes", "3000", "min.insync.replicas", "2"), Map.of("log.segment.bytes", "2000"));

        List<ConfigEntry> defaults = config.settings().entriesOf(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);

        assertThat(defaults).singleElement().satisfies(entry -> {
            assertThat(entry.key().name()).isEqualTo("log.segment.bytes");
            assertThat(entry.value()).isEqualTo("2000");
            assertThat(entry.source()).isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
            assertThat(entry.synonyms())
                    .containsExactly(
                            new Synonym("log.segment.bytes", "2000", ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG));
        });
    }

    @Test
    void replicationRatesAreDynamicOnly() {
        String rate = "leader.replication.throttled.rate";
        BrokerConfig config =
                withOverrides(Map.of(rate, "5"), Map.of(rate, "6", "follower.replication.throttled.rate", "7"));
        BrokerConfig fromFile = BrokerConfig.of(Map.of(rate, "5"));

        assertThat(config.throttle()).isEqualTo(new ThrottleConfig(11, 1_000, 5, 7));
        assertThat(config.settings().entries())
                .anyMatch(entry -> entry.key().name().equals(rate));
        assertThat(fromFile.throttle().leaderBytesPerSecond()).isEqualTo(ThrottleConfig.UNLIMITED);
        assertThat(fromFile.settings().entries())
                .noneMatch(entry -> entry.key().name().equals(rate));
        assertThat(fromFile.warnings())
                .containsExactly(rate + " is set at run time only, and has no effect in the properties file");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            log.retention.ms                  | 5    | true  |
            log.retention.ms                  | 5    | false |
            replica.alter.log.dirs.io.max.bytes.per.second | 5 | false |
            log.retention.ms                  | soon | true  | log.retention.ms=soon: not a number of type long
            min.insync.replicas               | 0    | true  | min.insync.replicas=0: must be at least 1
            broker.id                         | 7    | false | broker.id: a change takes a restart
            max.connections                   | 7    | true  |
            listeners                         | X    | false |
            listeners                         | X    | true  | listeners: applies to a single broker
            num.io.threads                    | 7    | true  |
            num.io.threads                    | 0    | true  | num.io.threads=0: must be at least 1
            my.plugin.colour                  | red  | true  |
            ssl.key.password                  | x    | false | ssl.key.password: changes for one listener at a time
            listener.name.x.ssl.key.password  | x    | true  | listener.name.x.ssl.key.password: applies to a single broker
            listener.name.x.plain.sasl.jaas.config | x | false | listener.name.x.plain.sasl.jaas.config: no client may choose login modules
            listener.name.x.plain.sasl.jaas.config | org.apache.kafka.common.security.plain.PlainLoginModule required user_a="b;\\"c"; | false |
            listener.name.x.plain.sasl.jaas.config | org.apache.kafka.common.security.plain.PlainLoginModule required; a.B required; | false | listener.name.x.plain.sasl.jaas.config: no client
            listener.name.x.gssapi.sasl.jaas.config | com.sun.security.auth.module.Krb5LoginModule required; | false | listener.name.x.gssapi.sasl.jaas.config: no client
            listener.name.x.sasl.jaas.config | org.apache.kafka.common.security.plain.PlainLoginModule required; | false | listener.name.x.sasl.jaas.config would have no effect
            sasl.jaas.config | org.apache.kafka.common.security.plain.PlainLoginModule required; | false | sasl.jaas.config would have no effect
            listener.name.x.PLAIN.sasl.jaas.config | org.apache.kafka.common.security.plain.PlainLoginModule required; | false | listener.name.x.PLAIN.sasl.jaas.config would have no effect
            listener.name.X.ssl.client.auth   | required | false | listener.name.X.ssl.client.auth would have no effect
            listener.name.x.ssl.principal.mapping.rules | DEFAULT | false |
            listener.name.x.ssl.principal.mapping.rules | DEFAULT | true  | listener.name.x.ssl.principal.mapping.rules: applies to a single broker
            ssl.principal.mapping.rules       | DEFAULT | false | ssl.principal.mapping.rules: a change takes a restart
            principal.builder.class           | x    | false |
            listener.name.x.ssl.protocol      | x    | true  | listener.name.x.ssl.protocol: applies to a single broker
            """)
    void refusesSettingsThatAreNotDynamic(String name, String value, boolean forAll, String problem) {
        if (problem == null) {
            assertThat(BrokerOverrides.problemOf(name, value, forAll)).isEmpty();
        } else {
            assertThat(BrokerOverrides.problemOf(name, value, forAll))
                    .get()
                    .asString()
                    .startsWith(problem);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "log.segment.bytes,",
        "max.connections,",
        "num.io.threads, has no effect in Moldau",
        "my.plugin.colour, has no effect in Moldau",
        "num.network.threads, properties file alone",
        "num.recovery.threads.per.data.dir, until the broker restarts",
        "listeners,",
        "transaction.partition.verification.enable,",
        "listener.name.x.ssl.principal.mapping.rules,",
    })
    void reportsStoredSettingsWithoutEffect(String name, String caveat) {
        if (caveat == null) {
            assertThat(BrokerOverrides.caveatOf(name)).isEmpty();
        } else {
            assertThat(BrokerOverrides.caveatOf(name))
                    .get()
                    .asString()
                    .startsWith(name + " is stored, and ")
                    .endsWith(caveat);
        }
    }

    /** A tool that replaces all settings at once writes back the settings that DescribeConfigs returned. */
    @Test
    void allValidStoredSettingsAreDescribed() {
        List<String> ignored = new ArrayList<>();

        BrokerConfig config = PROPERTIES.withOverrides(
                new BrokerOverrides(
                        Map.of(
                                "num.io.threads", "9",
                                "log.segment.bytes", "77",
                                "log.preallocate", "perhaps",
                                "broker.id", "8",
                                "listener.name.x.ssl.keystore.location", "/k",
                                "listener.name.x.ssl.key.password", "hunter2"),
                        Map.of("x.y", "z")),
                ignored::add);

        assertThat(config.settings().entries())
                .filteredOn(entry -> entry.source() == ConfigSource.DYNAMIC_BROKER_CONFIG)
                .extracting(entry -> entry.key().name(), ConfigEntry::value)
                .containsExactlyInAnyOrder(
                        tuple("log.segment.bytes", "77"),
                        tuple("num.io.threads", "9"),
                        tuple("listener.name.x.ssl.keystore.location", "/k"),
                        tuple("listener.name.x.ssl.key.password", null));
        assertThat(config.settings().entriesOf(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG))
                .extracting(entry -> entry.key().name(), ConfigEntry::value)
                .containsExactly(tuple("x.y", null));
        assertThat(ignored)
                .containsExactlyInAnyOrder(
                        "broker.id: a change takes a restart; set it in the broker's properties file",
                        "log.preallocate=perhaps: must be true or false");
    }

    @Test
    void invalidStoredListenersAreNeitherDescribedNorInForce() {
        List<String> ignored = new ArrayList<>();
        Map<String, String> stored = Map.of("listeners", "SSL://:9", "log.segment.bytes", "77");

        BrokerConfig config = PROPERTIES.withOverrides(new BrokerOverrides(stored, Map.of()), ignored::add);

        assertThat(entry(config, "listeners").value()).isEqualTo("PLAINTEXT://:9092");
        assertThat(config.network().listeners()).hasToString("[PLAINTEXT://:9092]");
        assertThat(TopicConfig.of(Map.of(), config).segments().maxBytes()).isEqualTo(77);
        assertThat(ignored).isNotEmpty().first().asString().contains("no advertised listener");
    }

    @Test
    void whatKafkaWouldApplyAndMoldauDoesNotIsNamed() {
        assertThat(BrokerOverrides.unsupportedIn(
                        Map.of("ssl.secure.random.implementation", "x", "num.io.threads", "9")))
                .containsExactly("ssl.secure.random.implementation=x: would have no effect in Moldau");
        assertThat(BrokerOverrides.unsupportedIn(Map.of("metric.reporters", "a.B")))
                .isEmpty();
    }
}
