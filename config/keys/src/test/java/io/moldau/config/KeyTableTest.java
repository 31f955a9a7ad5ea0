package io.moldau.config;

import static java.util.Map.entry;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares the tables with Kafka 3.9.2: same keys, same types, and only intended differences of defaults. */
class KeyTableTest {

    @Test
    void brokerKeysEqualKafkasExceptTheseDefaults() throws IOException {
        assertThat(differences("broker", KeyTable.broker()))
                .isEqualTo(new TreeMap<>(Map.ofEntries(
                        // Kafka's authorizer reads these three, which are not in its broker's table.
                        entry("allow.everyone.if.no.acl.found", "unknown to Kafka"),
                        entry("authorizer.zookeeper.url", "unknown to Kafka"),
                        entry("super.users", "unknown to Kafka"),
                        entry("controlled.shutdown.retry.backoff.ms", "5000 -> 500"),
                        entry("moldau.coordinator.checkpoint.interval.ms", "unknown to Kafka"),
                        entry("moldau.coordinator.checkpoint.records", "unknown to Kafka"),
                        entry("moldau.audit.bytes.per.second", "unknown to Kafka"),
                        entry("moldau.audit.interval.ms", "unknown to Kafka"),
                        entry("moldau.audit.repair.bytes.per.second", "unknown to Kafka"),
                        entry("moldau.audit.verify.reads", "unknown to Kafka"),
                        entry("moldau.log.verify.compressed", "unknown to Kafka"),
                        entry("moldau.authentication.timeout.ms", "unknown to Kafka"),
                        entry("moldau.ssl.engine", "unknown to Kafka"),
                        entry("moldau.broker.hang.timeout.ms", "unknown to Kafka"),
                        entry("moldau.http.client.config", "unknown to Kafka"),
                        entry("moldau.http.actions.enable", "unknown to Kafka"),
                        entry("moldau.rules.interval.ms", "unknown to Kafka"),
                        entry("moldau.rules.max.rows", "unknown to Kafka"),
                        entry("moldau.rules.max.time.ms", "unknown to Kafka"),
                        entry("moldau.telemetry.enable", "unknown to Kafka"),
                        entry("moldau.telemetry.max.clients", "unknown to Kafka"),
                        entry("moldau.telemetry.max.series", "unknown to Kafka"),
                        entry("moldau.telemetry.memory.bytes", "unknown to Kafka"),
                        entry("moldau.transaction.version", "unknown to Kafka"),
                        entry("moldau.group.version", "unknown to Kafka"),
                        entry("moldau.group.consumer.disconnect.timeout.ms", "unknown to Kafka"),
                        // Kafka 3.9 ignores these with ZooKeeper.
                        entry("group.consumer.assignment.interval.ms", "unknown to Kafka"),
                        entry("group.consumer.max.assignment.interval.ms", "unknown to Kafka"),
                        entry("group.consumer.min.assignment.interval.ms", "unknown to Kafka"),
                        entry("group.consumer.migration.policy", "disabled -> bidirectional"),
                        entry("group.share.assignment.interval.ms", "unknown to Kafka"),
                        entry("group.share.assignors", "unknown to Kafka"),
                        entry("group.share.max.assignment.interval.ms", "unknown to Kafka"),
                        entry("group.share.max.delivery.count.limit", "unknown to Kafka"),
                        entry("group.share.max.partition.max.record.locks", "unknown to Kafka"),
                        entry("group.share.max.share.sessions", "unknown to Kafka"),
                        entry("group.share.min.assignment.interval.ms", "unknown to Kafka"),
                        entry("group.share.min.delivery.count.limit", "unknown to Kafka"),
                        entry("group.share.min.partition.max.record.locks", "unknown to Kafka"),
                        entry("group.share.partition.max.record.locks", "200 -> 2000"),
                        entry("errors.deadletterqueue.auto.create.topics.enable", "unknown to Kafka"),
                        entry("errors.deadletterqueue.topic.name.prefix", "unknown to Kafka"),
                        entry("moldau.share.version", "unknown to Kafka"),
                        entry("moldau.partition.version", "unknown to Kafka"),
                        entry("moldau.partition.rest.ms", "unknown to Kafka"),
                        entry("moldau.controller.fact.min.partitions", "unknown to Kafka"),
                        entry("moldau.internal.topics.grow", "unknown to Kafka"),
                        entry("cordoned.log.dirs", "unknown to Kafka"),
                        entry("moldau.http.actions.without.login", "unknown to Kafka"),
                        entry("moldau.http.login.enable", "unknown to Kafka"),
                        entry("moldau.http.login.host.acls.enable", "unknown to Kafka"),
                        entry("moldau.http.proxy.ends.tls", "unknown to Kafka"),
                        entry("moldau.http.session.idle.ms", "unknown to Kafka"),
                        entry("moldau.http.session.max.ms", "unknown to Kafka"),
                        entry("moldau.http.ssl.enable", "unknown to Kafka"),
                        entry("moldau.http.ssl.key.password", "unknown to Kafka"),
                        entry("moldau.http.ssl.keystore.location", "unknown to Kafka"),
                        entry("moldau.http.ssl.keystore.password", "unknown to Kafka"),
                        entry("moldau.http.ssl.keystore.type", "unknown to Kafka"),
                        entry("moldau.http.host", "unknown to Kafka"),
                        entry("moldau.http.messages.enable", "unknown to Kafka"),
                        entry("moldau.http.names", "unknown to Kafka"),
                        entry("moldau.http.port", "unknown to Kafka"),
                        entry("moldau.plugin.decision.ttl.ms", "unknown to Kafka"),
                        entry("moldau.plugin.threads", "unknown to Kafka"),
                        entry("moldau.plugin.timeout.ms", "unknown to Kafka"),
                        entry("moldau.query.enable", "unknown to Kafka"),
                        entry("moldau.query.heap.bytes", "unknown to Kafka"),
                        entry("moldau.query.max.rows", "unknown to Kafka"),
                        entry("moldau.query.timeout.ms", "unknown to Kafka"),
                        entry("moldau.quorum.listener", "unknown to Kafka"),
                        entry("moldau.quorum.advertised.listener", "unknown to Kafka"),
                        entry("moldau.quorum.only", "unknown to Kafka"),
                        entry("moldau.quorum.connection.timeout.ms", "unknown to Kafka"),
                        entry("moldau.quorum.session.timeout.ms", "unknown to Kafka"),
                        entry("moldau.quorum.snapshot.entries", "unknown to Kafka"),
                        entry("quorum.voters", "unknown to Kafka"),
                        entry("num.recovery.threads.per.data.dir", "1 -> 2"),
                        entry("replica.socket.receive.buffer.bytes", "65536 -> -1"),
                        entry("socket.listen.backlog.size", "50 -> 4096"),
                        entry("socket.receive.buffer.bytes", "102400 -> -1"),
                        entry("socket.send.buffer.bytes", "102400 -> -1"),
                        entry("zookeeper.session.timeout.ms", "18000 -> 6000"))));
        assertThat(KeyTable.broker().keys())
                .filteredOn(key -> key.scope() != UpdateScope.RUNTIME_ONLY
                        && !key.name().startsWith("moldau.")
                        && !key.name().equals(QuorumConfig.VOTERS))
                .hasSize(329 + 18);
    }

    @Test
    void topicKeysEqualKafkas() throws IOException {
        assertThat(differences("topic", KeyTable.topic()))
                .isEqualTo(Map.of(
                        TopicConfig.UNCONFIRMED,
                        "unknown to Kafka",
                        "errors.deadletterqueue.group.enable",
                        "unknown to Kafka"));
        assertThat(KeyTable.topic().keys()).hasSize(36 + 4);
    }

    @Test
    void clientKeysEqualKafkasExceptTheseDefaults() throws IOException {
        assertThat(differences("producer", KeyTable.producer())).isEqualTo(Map.of("linger.ms", "0 -> 5"));
        assertThat(differences("consumer", KeyTable.consumer()))
                .isEqualTo(Map.of(
                        "moldau.max.decompressed.bytes",
                        "unknown to Kafka",
                        "share.acknowledgement.mode",
                        "unknown to Kafka",
                        "share.acquire.mode",
                        "unknown to Kafka",
                        "partition.assignment.strategy",
                        "org.apache.kafka.clients.consumer.RangeAssignor,"
                                + "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"
                                + " -> range, cooperative-sticky"));
    }

    @Test
    void everyDefaultPassesItsOwnCheck() {
        for (KeyTable table :
                new KeyTable[] {KeyTable.broker(), KeyTable.topic(), KeyTable.producer(), KeyTable.consumer()}) {
            for (ConfigKey key : table.keys()) {
                String value = key.defaultValue();
                assertThat(value == null || key.parse(value) != null)
                        .as(key.name())
                        .isTrue();
            }
        }
    }

    @Test
    void aTopicsDefaultIsItsBrokersDefault() {
        Settings broker = BrokerConfig.of(Map.of()).settings();
        Settings topic = Settings.ofTopic(Map.of(), broker);

        for (ConfigKey key : KeyTable.topic().keys()) {
            assertThat(topic.entry(key).value()).as(key.name()).isEqualTo(key.defaultValue());
        }
    }

    @Test
    void everyFallbackIsAKeyOfTheBroker() {
        for (KeyTable table : new KeyTable[] {KeyTable.broker(), KeyTable.topic()}) {
            for (ConfigKey key : table.keys()) {
                for (ConfigKey.Fallback fallback : key.fallbacks()) {
                    assertThat(KeyTable.broker().find(fallback.name()))
                            .as(key.name())
                            .isNotNull();
                }
            }
        }
    }

    @Test
    void keysWithAnEffectAreDocumented() {
        for (KeyTable table :
                new KeyTable[] {KeyTable.broker(), KeyTable.topic(), KeyTable.producer(), KeyTable.consumer()}) {
            assertThat(table.keys())
                    .allMatch(
                            key -> (key.effect() == KeyEffect.NONE) == key.doc().isEmpty());
        }
    }

    @Test
    void suggestsOnlySimilarNames() {
        assertThat(KeyTable.broker().nearest("brokre.id")).contains("broker.id");
        assertThat(KeyTable.broker().nearest("log.segments.bytes")).contains("log.segment.bytes");
        assertThat(KeyTable.broker().nearest("plugin.users")).isEmpty();
        assertThat(KeyTable.broker().nearest("")).isEmpty();
    }

    @Test
    void aChoiceOfWordsIsDescribedInWords() {
        assertThatThrownBy(() -> KeyTable.producer().get("security.protocol").parse("\"SSL\""))
                .hasMessageContaining("must be one of PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL")
                .hasMessageContaining("quotes");
    }

    @Test
    void theKeysOfDeadLettersChangeAtRunTime() {
        Map.of(
                        "errors.deadletterqueue.topic.name.prefix",
                        "dead.",
                        "errors.deadletterqueue.auto.create.topics.enable",
                        "true")
                .forEach((key, value) -> {
                    assertThat(BrokerOverrides.problemOf(key, value, true)).isEmpty();
                    assertThat(BrokerOverrides.caveatOf(key)).isEmpty();
                });
    }

    /** The differences between a table and Kafka: {@code key -> "their default -> ours"}, or another difference. */
    private static Map<String, String> differences(String kind, KeyTable table) throws IOException {
        Map<String, String> differences = new TreeMap<>();
        // Kafka has a table of its own for keys that are dynamic only.
        Map<String, String> ours = table.keys().stream()
                .filter(key -> key.scope() != UpdateScope.RUNTIME_ONLY)
                .filter(key -> !key.name().startsWith("moldau.remote."))
                .collect(toMap(ConfigKey::name, KeyTableTest::describe));
        try (InputStream in = KeyTableTest.class.getResourceAsStream("kafka-3.9.txt")) {
            assertThat(in).isNotNull();
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                String[] words = line.split(" ", 4);
                if (words[0].equals(kind)) {
                    String theirs = words[2] + " " + (words.length < 4 ? "" : words[3]);
                    String our = Optional.ofNullable(ours.remove(words[1])).orElse("unknown to us");
                    if (!theirs.equals(our.replace(", ", ","))) {
                        differences.put(words[1], difference(theirs, our));
                    }
                }
            }
        }
        ours.forEach((name, value) -> differences.put(name, "unknown to Kafka"));
        return differences;
    }

    private static String difference(String theirs, String our) {
        String type = theirs.substring(0, theirs.indexOf(' ') + 1);
        return our.startsWith(type)
                ? theirs.substring(type.length()) + " -> " + our.substring(type.length())
                : theirs + " -> " + our;
    }

    private static String describe(ConfigKey key) {
        return key.type().name().toLowerCase(Locale.ROOT) + " " + key.defaultValue();
    }
}
