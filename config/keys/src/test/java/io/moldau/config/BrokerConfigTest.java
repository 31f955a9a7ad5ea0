package io.moldau.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.moldau.config.ConfigEntry.Synonym;
import java.io.StringReader;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class BrokerConfigTest {

    @Test
    void everyKeyHasADefault() {
        BrokerConfig config = BrokerConfig.of(Map.of());

        assertThat(config.zooKeeper().embedded()).isTrue();
        assertThat(config.zooKeeper().connectionTimeoutMs()).isEqualTo(120_000);
        assertThat(config.storage().directories()).containsExactly("/tmp/kafka-logs");
        assertThat(config.network().listeners()).hasToString("[PLAINTEXT://:9092]");
        assertThat(config.network().advertised()).isEqualTo(config.network().listeners());
        assertThat(config.network().interBrokerListener()).isEqualTo("PLAINTEXT");
        assertThat(config.topicCreation())
                .isEqualTo(new TopicCreationConfig(
                        1,
                        (short) 1,
                        true,
                        true,
                        new TopicCreationConfig.Internal(50, 3, 1, 104857600),
                        new TopicCreationConfig.Internal(50, 3, 2, 104857600)));
        assertThat(config.groups())
                .isEqualTo(new GroupConfig(3_000, 6_000, 1_800_000, Integer.MAX_VALUE, 4_096, 604_800_000L, 600_000L));
        assertThat(config.transactions())
                .isEqualTo(new TransactionConfig(config.coordinator(), 900_000, 10_000, 604_800_000, 3_600_000));
        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void keepsBothKeysIfOneIsAPrefixOfTheOther() throws Exception {
        Properties file = new Properties();
        file.load(new StringReader("""
                broker.id=7
                broker.id.generation.enable=true
                log.dir=/a
                log.dir.failure.timeout.ms=5
                """));

        BrokerConfig config = BrokerConfig.of(file, List.of());

        assertThat(config.brokerId()).isEqualTo(7);
        assertThat(config.storage().directories()).containsExactly("/a");
    }

    @Test
    void laterOverridesWin() {
        Properties file = new Properties();
        file.setProperty("broker.id", "1");

        assertThat(BrokerConfig.of(file, List.of("broker.id=2", "broker.id=3")).brokerId())
                .isEqualTo(3);
        assertThat(problems(() -> BrokerConfig.of(file, List.of("broker.id"))))
                .containsExactly("--override broker.id: must be key=value");
    }

    @Test
    void reportsEveryProblemAtOnce() {
        List<String> problems = problems(() ->
                BrokerConfig.of(Map.of("num.partitions", "0", "log.cleaner.enable", "maybe", "broker.id", "one")));

        assertThat(problems)
                .containsExactly(
                        "broker.id=one: not a number of type int",
                        "log.cleaner.enable=maybe: must be true or false",
                        "num.partitions=0: must be at least 1");
    }

    @Test
    void anUnknownKeyIsOnlyAWarning() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "my.plugin.colour", "red",
                "num.partitions", "2",
                "ssl.secure.random.implementation", "DRBG",
                "super.users", "User:admin",
                "retention.ms", "1",
                "sasl.jaas.config", "hunter2 ${vault:a:b}"));

        assertThat(config.warnings())
                .containsExactly(
                        "my.plugin.colour is not a known key",
                        "retention.ms is a key of topics and has no effect on a broker: log.retention.ms is the default"
                                + " of all topics",
                        "sasl.jaas.config: no config provider has a value for ${vault:a:b}",
                        "ssl.secure.random.implementation is accepted, but has no effect in Moldau yet",
                        "super.users has no effect without authorizer.class.name");
        assertThat(config.settings().entries())
                .as("all settings are described, without values that may be secret")
                .filteredOn(entry -> entry.key().name().equals("my.plugin.colour"))
                .extracting(ConfigEntry::value, ConfigEntry::source)
                .containsExactly(tuple(null, ConfigSource.STATIC_BROKER_CONFIG));
    }

    @Test
    void aMisspeltKeyIsAnError() {
        assertThat(problems("log.retention.hour", "1"))
                .containsExactly("log.retention.hour is not a known key; did you mean log.retention.hours?");
        assertThat(problems("ssl.key.pasword", "hunter2"))
                .containsExactly("ssl.key.pasword is not a known key; did you mean ssl.key.password?");
    }

    @Test
    void refusesTheTieredStorageOfKafka() {
        assertThat(problems(() ->
                        BrokerConfig.of(Map.of(RemoteConfig.ENABLE, "true", RemoteConfig.KAFKA_PLUGIN, "a.Plugin"))))
                .singleElement()
                .asString()
                .startsWith(RemoteConfig.KAFKA_PLUGIN + "=a.Plugin: Moldau cannot read what Kafka has tiered");
        assertThat(BrokerConfig.of(Map.of(RemoteConfig.KAFKA_PLUGIN, "a.Plugin"))
                        .warnings())
                .containsExactly(RemoteConfig.KAFKA_PLUGIN + " is accepted, but has no effect in Moldau yet");
    }

    @Test
    void tieredStorageBringsItsLevelUnlessOneIsSet() {
        Map<String, String> on = Map.of(RemoteConfig.ENABLE, "true", RemoteConfig.URL, "file:///bucket");
        var lowered = new BrokerOverrides(Map.of(), Map.of(Feature.REMOTE.key(), "0"));

        assertThat(Feature.REMOTE.allowedBy(BrokerConfig.of(Map.of()).settings()))
                .isZero();
        assertThat(Feature.REMOTE.allowedBy(BrokerConfig.of(on).settings())).isOne();
        assertThat(Feature.REMOTE.allowedBy(BrokerConfig.of(on)
                        .withOverrides(lowered, ignored -> {})
                        .settings()))
                .isZero();
    }

    @Test
    void reportsContradictingTopicDefaults() {
        assertThat(problems(() -> BrokerConfig.of(
                        Map.of("log.cleaner.min.compaction.lag.ms", "2", "log.cleaner.max.compaction.lag.ms", "1"))))
                .containsExactly("log.cleaner.min.compaction.lag.ms=2: must be at most"
                        + " log.cleaner.max.compaction.lag.ms=1");
    }

    @Test
    void aKeyOfOneListenerIsRecognised() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "listener.name.internal.ssl.keystore.location", "/k",
                "listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config", "secret"));

        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void millisecondsOverrideMinutesOverrideHours() {
        Settings hours = BrokerConfig.of(Map.of("log.retention.hours", "2")).settings();
        Settings minutes = BrokerConfig.of(Map.of("log.retention.hours", "2", "log.retention.minutes", "3"))
                .settings();
        Settings ms = BrokerConfig.of(
                        Map.of("log.retention.hours", "2", "log.retention.minutes", "3", "log.retention.ms", "4"))
                .settings();

        assertThat(hours.getLong("log.retention.ms")).isEqualTo(7_200_000);
        assertThat(minutes.getLong("log.retention.ms")).isEqualTo(180_000);
        assertThat(ms.getLong("log.retention.ms")).isEqualTo(4);
        assertThat(BrokerConfig.of(Map.of("log.retention.hours", "-1"))
                        .settings()
                        .getLong("log.retention.ms"))
                .isEqualTo(-1);
        assertThat(BrokerConfig.of(Map.of("log.dir", "/a", "log.dirs", "/b, /c"))
                        .storage()
                        .directories())
                .containsExactly("/b", "/c");
    }

    @Test
    void ignoresExtraCommas() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "listeners", "PLAINTEXT://:9092, ",
                "listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,,",
                "max.connections.per.ip.overrides", "10.0.0.1:5,",
                "log.dirs", "/a,,/b,"));

        assertThat(config.network().listeners()).hasToString("[PLAINTEXT://:9092]");
        assertThat(config.network().maxConnectionsPerIpOverrides()).containsExactly(Map.entry("10.0.0.1", 5));
        assertThat(config.storage().directories()).containsExactly("/a", "/b");
    }

    @Test
    void readsListeners() {
        NetworkConfig network = BrokerConfig.of(Map.of(
                        "listeners", "inside://[::1]:9093, OUTSIDE://0.0.0.0:9092",
                        "advertised.listeners", "INSIDE://[::1]:9093,OUTSIDE://kafka.example.com:19092",
                        "listener.security.protocol.map", "INSIDE:PLAINTEXT,OUTSIDE:plaintext",
                        "inter.broker.listener.name", "inside"))
                .network();

        assertThat(network.listeners())
                .containsExactly(
                        new Endpoint("INSIDE", SecurityProtocol.PLAINTEXT, "::1", 9093),
                        new Endpoint("OUTSIDE", SecurityProtocol.PLAINTEXT, "0.0.0.0", 9092));
        assertThat(network.advertised()).hasToString("[INSIDE://[::1]:9093, OUTSIDE://kafka.example.com:19092]");
        assertThat(network.interBrokerListener()).isEqualTo("INSIDE");
    }

    @Test
    void refusesListenersThatCannotWork() {
        assertThat(problems("listeners", "PLAINTEXT://0.0.0.0:9092"))
                .singleElement()
                .asString()
                .startsWith("advertised.listeners=PLAINTEXT://0.0.0.0:9092: clients cannot connect to 0.0.0.0")
                .contains("PLAINTEXT://localhost:9092");
        assertThat(problems("listeners", "SSL://:9092")).first().asString().contains("no advertised listener");
        assertThat(problems("listeners", "PLAINTEXT:9092")).first().asString().contains("must be NAME://host:port");
        assertThat(problems("listeners", "PLAINTEXT://h:70000"))
                .first()
                .asString()
                .contains("must be NAME://host:port");
        assertThat(problems("listeners", "X://h:1")).first().asString().contains("has no protocol for X");
        assertThat(problems("listeners", "PLAINTEXT://h:1,PLAINTEXT://h:2"))
                .first()
                .asString()
                .contains("appears twice");
        assertThat(problems("advertised.listeners", "SSL://h:1"))
                .first()
                .asString()
                .contains("no such listener");
        assertThat(problems("inter.broker.listener.name", "Y"))
                .first()
                .asString()
                .contains("no advertised listener");
        assertThat(problems("listeners", "")).first().asString().contains("needs at least one");
    }

    @Test
    void waitsLongerForAnEmbeddedZooKeeper() {
        assertThat(BrokerConfig.of(Map.of("zookeeper.connection.timeout.ms", "5000"))
                        .zooKeeper()
                        .connectionTimeoutMs())
                .isEqualTo(5_000);
        assertThat(BrokerConfig.of(Map.of("zookeeper.connect", "a:1"))
                        .zooKeeper()
                        .connectionTimeoutMs())
                .isEqualTo(18_000);
    }

    @Test
    void waitsForZooKeeperAsLongAsALongSessionLasts() {
        assertThat(BrokerConfig.of(Map.of("zookeeper.connect", "a:1", "zookeeper.session.timeout.ms", "40000"))
                        .zooKeeper()
                        .connectionTimeoutMs())
                .isEqualTo(40_000);
    }

    @Test
    void readsTheZooKeeperChroot() {
        ZooKeeperConfig plain =
                BrokerConfig.of(Map.of("zookeeper.connect", "a:1,b:2")).zooKeeper();
        ZooKeeperConfig rooted = BrokerConfig.of(Map.of("zookeeper.connect", "a:1,b:2/prod/blue"))
                .zooKeeper();

        assertThat(plain.servers()).isEqualTo("a:1,b:2");
        assertThat(plain.chroot()).isEmpty();
        assertThat(rooted.servers()).isEqualTo("a:1,b:2");
        assertThat(rooted.chroot()).isEqualTo("/prod/blue");
        assertThat(problems("zookeeper.connect", "a:1//x")).hasSize(1);
        assertThat(problems("zookeeper.connect", "/x")).hasSize(1);
    }

    @Test
    void refusesContradictions() {
        assertThat(problems("process.roles", "broker")).first().asString().contains("ZooKeeper");
        assertThat(problems("broker.id", "1001")).first().asString().contains("reserved.broker.max.id=1000");
        assertThat(problems("broker.id.generation.enable", "false"))
                .first()
                .asString()
                .contains("must be set");
        assertThat(problems("log.dirs", "/a,/a")).first().asString().contains("twice");
        assertThat(problems("queued.max.request.bytes", "10"))
                .first()
                .asString()
                .contains("must hold one request");
        assertThat(problems("max.connections.per.ip.overrides", "h"))
                .first()
                .asString()
                .contains("host:limit");
    }

    @Test
    void neverReturnsAPassword() {
        Settings settings =
                BrokerConfig.of(Map.of("ssl.key.password", "hunter2")).settings();

        ConfigEntry entry = settings.entry(KeyTable.broker().get("ssl.key.password"));

        assertThat(entry.value()).isNull();
        assertThat(entry.toString()).doesNotContain("hunter2");
    }

    private static List<String> problems(String key, String value) {
        return problems(() -> BrokerConfig.of(Map.of(key, value)));
    }

    private static List<String> problems(Runnable parse) {
        return catchThrowableOfType(ConfigException.class, parse::run).problems();
    }

    /** What DescribeConfigs returns, and kafka-configs prints: see KafkaConfig in Apache Kafka. */
    @Test
    void clientsSeeTheValueUnderTheNameThatWasSet() {
        Settings settings = BrokerConfig.of(Map.of("log.retention.minutes", "5", "node.id", "7", "log.roll.ms", "6"))
                .settings();

        assertThat(settings.entry(KeyTable.broker().get("log.retention.ms")).value())
                .isNull();
        assertThat(settings.entry(KeyTable.broker().get("log.retention.minutes"))
                        .synonyms())
                .containsExactly(
                        new Synonym("log.retention.minutes", "5", ConfigSource.STATIC_BROKER_CONFIG),
                        new Synonym("log.retention.hours", "168", ConfigSource.DEFAULT_CONFIG));
        assertThat(settings.entry(KeyTable.broker().get("log.roll.ms")).synonyms())
                .extracting(Synonym::name)
                .containsExactly("log.roll.ms", "log.roll.hours");
        assertThat(settings.entry(KeyTable.broker().get("broker.id")).value()).isEqualTo("7");
        assertThat(settings.entry(KeyTable.broker().get("advertised.listeners")).value())
                .isNull();
        assertThat(settings.entries()).noneMatch(entry -> entry.key().name().equals("group.share.enable"));
    }

    @Test
    void valuesThatKafkaRunsWithAreAccepted() {
        BrokerConfig config = BrokerConfig.of(Map.of(
                "log.retention.hours", "0",
                "log.retention.ms", "-2",
                "metrics.recording.level", "info",
                "listener.security.protocol.map", "PLAINTEXT:SSL,PLAINTEXT:PLAINTEXT"));

        assertThat(TopicConfig.of(Map.of(), config).retention().maxAgeMs()).isEqualTo(-1);
        assertThat(config.network().listeners().get(0).security()).isEqualTo(SecurityProtocol.PLAINTEXT);
        assertThat(problems("log.retention.hours", "0"))
                .singleElement()
                .asString()
                .contains("hours is 0");
        assertThat(problems("log.retention.ms", "0"))
                .containsExactly("log.retention.ms=0: must be at most -1 or at least 1");
    }
}
