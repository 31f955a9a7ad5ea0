package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.config.ProducerConfig;
import io.moldau.controller.store.zookeeper.EmbeddedZooKeeper;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.KraftBroker;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import io.moldau.process.SecuredListeners;
import io.moldau.producer.ProducerRecord;
import io.moldau.producer.Producers;
import io.moldau.producer.Serializers;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Moldau founds a cluster on a quorum, and uses and gives up each of its features. Kafka 2.8.2 and 3.9.2 take over
 * whenever preflight says go, and Kafka 4.3.1 loads the groups.
 */
@Tag("chaos")
class WayBackIT {
    private static final String OLDEST = "2.8.2";
    private static final String LATEST = "3.9.2";
    private static final String SEGMENT = "00000000000000000000.log";
    private static final String OFFSETS = "__consumer_offsets-";
    private static final String TIERING = "remote.log.storage.system.enable";
    private static final List<String> FEATURES =
            List.of("group.version", "partition.version", "share.version", "transaction.version");
    private static final Map<String, String> ALICE = SecuredListeners.login("SCRAM-SHA-256", "alice");

    private final Path directory = BrokerFixture.freshDirectory("WayBack").toAbsolutePath();
    private final EmbeddedZooKeeper zooKeeper = EmbeddedZooKeeper.start(directory.resolve("zookeeper"), 0, false);
    private final String sasl = "127.0.0.1:" + Ports.free();
    private final BrokerProcess moldau = describe(BrokerKind.MOLDAU, 1, sasl);
    private final BrokerProcess kafka = describe(BrokerKind.KAFKA, 1, sasl);
    private final BrokerProcess second = describe(BrokerKind.MOLDAU, 2, "127.0.0.1:" + Ports.free());
    private final List<Map<String, String>> logins = new ArrayList<>(List.of(ALICE));
    private final List<String> invoices = new ArrayList<>();

    WayBackIT() throws IOException {}

    @AfterEach
    void stop() {
        moldau.close();
        kafka.close();
        second.close();
        zooKeeper.close();
    }

    @Test
    void eachGoIsTrue() throws Exception {
        foundOnAQuorum();
        // No producer has needed an id so far.
        replaceBy(OLDEST);
        run("produce orders --value tea -X enable.idempotence=true");
        kafka.stop();

        moldau.with(TIERING, "true").start();
        useTiering();
        useGroupsAndTransactions();
        DelegationToken ordered = useTokens();
        giveUpTheFeatures();
        byte[] groups = Files.readAllBytes(moldau.data().resolve(OFFSETS + 0).resolve(SEGMENT));
        assertThat(preflight(1, OLDEST))
                .contains("of the consumer protocol", "of share groups", "of transaction version 2")
                .contains("remote-log-index-cache", ordered.tokenInfo().tokenId());
        replaceBy(LATEST);
        assertNothingIsLost(LATEST);
        try (Admin admin = admin(ALICE)) {
            admin.expireDelegationToken(ordered.hmac()).expiryTimestamp().get();
        }
        kafka.stop();

        downgradeTwoReplicas();
        assertGoAndStop(OLDEST);
        // Kafka finds the transactions on its disk, and has to copy the groups.
        Files.move(moldau.data().resolve(OFFSETS + 0), directory.resolve("removed"));
        startKafka(OLDEST);
        second.stop();
        awaitSoleLeader();
        assertNothingIsLost(OLDEST);
        kafka.kill9();
        moldau.assertNoDefect();

        kafka4Loads(groups);
    }

    private BrokerProcess describe(BrokerKind kind, int id, String saslAddress) {
        var broker = new BrokerProcess(kind, directory.resolve("broker-" + id)).with("broker.id", Integer.toString(id));
        return broker.with("listeners", "PLAINTEXT://" + broker.bootstrap() + ",SASL_PLAINTEXT://" + saslAddress)
                .with("zookeeper.connect", zooKeeper.address().toString())
                .with("sasl.enabled.mechanisms", "SCRAM-SHA-256,SCRAM-SHA-512")
                .with("listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config", scram())
                .with("listener.name.sasl_plaintext.scram-sha-512.sasl.jaas.config", scram())
                .with("delegation.token.secret.key", "secret-of-the-tokens")
                .with("moldau.authentication.timeout.ms", Integer.toString(Limits.HANG_MS))
                .with("moldau.remote.url", "file://" + directory.resolve("bucket"))
                .with("remote.log.manager.task.interval.ms", "200")
                .with("log.retention.check.interval.ms", "200")
                .with("group.initial.rebalance.delay.ms", "0")
                .with("offsets.topic.num.partitions", "1")
                .with("transaction.state.log.num.partitions", "1");
    }

    private static String scram() {
        return "org.apache.kafka.common.security.scram.ScramLoginModule required;";
    }

    private void foundOnAQuorum() throws IOException {
        Files.createDirectory(directory.resolve("bucket"));
        moldau.without("zookeeper.connect")
                .with("quorum.voters", "1@" + moldau.bootstrap())
                .start();
        run("topic create orders --partitions 1");
        assertThat(preflight(1, LATEST)).contains("the metadata is in a quorum");
        moldau.stop();
        moldau.with("zookeeper.connect", zooKeeper.address().toString()).start();
        eventually(() -> run("migrate --to zookeeper"));
        moldau.without("quorum.voters");
    }

    private void useTiering() {
        eventually(
                () -> run(
                        "topic create archive --partitions 1 -c remote.storage.enable=true -c local.retention.ms=1 -c segment.bytes=100"));
        run("produce archive --value old");
        run("produce archive --value new");
        eventually(() ->
                assertThat(moldau.data().resolve("archive-0").resolve(SEGMENT)).doesNotExist());
        assertThat(read("archive")).containsExactly("old", "new");
    }

    private void useGroupsAndTransactions() throws Exception {
        FEATURES.forEach(feature -> run("feature raise " + feature));
        run("consume orders --group billing --from beginning --max 1");
        run("consume orders --group trial --from beginning --max 1 -X group.protocol=consumer");
        run("config set share.auto.offset.reset=earliest --group queue");
        run("consume orders --group queue --share --max 1");
        run("topic create invoices --partitions 1");
        for (String release : List.of(OLDEST, LATEST)) {
            transact(release);
        }
    }

    /** Aborts one invoice and commits one. */
    private void transact(String id) throws Exception {
        var config = ProducerConfig.of(Map.of("bootstrap.servers", bootstrap(), "transactional.id", id));
        try (var producer = Producers.open(config, Serializers.string(), Serializers.string())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(ProducerRecord.of("invoices", id, "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(ProducerRecord.of("invoices", id, id)).get();
            producer.commitTransaction();
            invoices.add(id);
        }
    }

    /** Returns a token for another owner, which needs Kafka 3.3. */
    private DelegationToken useTokens() throws Exception {
        try (Admin admin = admin(bootstrap())) {
            var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            admin.alterUserScramCredentials(List.of(
                            new UserScramCredentialUpsertion("alice", credential, SecuredListeners.password("alice"))))
                    .all()
                    .get();
        }
        eventually(this::assertLogins);
        try (Admin admin = admin(ALICE)) {
            DelegationToken own =
                    admin.createDelegationToken().delegationToken().get();
            logins.add(SecuredListeners.tokenLogin(own.tokenInfo().tokenId(), own.hmac()));
            return admin.createDelegationToken(new CreateDelegationTokenOptions()
                            .owner(new KafkaPrincipal("User", "bob"))
                            .renewers(List.of(new KafkaPrincipal("User", "alice"))))
                    .delegationToken()
                    .get();
        }
    }

    private void giveUpTheFeatures() {
        assertThat(downgrade(moldau, 1, OLDEST)).contains("group queue loses", "group trial loses");
        assertThat(downgrade(moldau, 1, OLDEST, "--execute", "--discard-groups"))
                .contains("Stop the broker");
        run("config set remote.storage.enable=false --topic archive");
        eventually(
                () -> assertThat(moldau.data().resolve("archive-0/moldau-tier")).doesNotExist());
        eventually(() -> run("group delete queue"));
        FEATURES.forEach(feature -> run("feature lower " + feature));
        eventually(() -> run("feature lower remote.version"));
        eventually(() -> assertThat(downgrade(moldau, 0, OLDEST)).contains("dry run"));
    }

    private void downgradeTwoReplicas() throws Exception {
        second.launch();
        moldau.without(TIERING).start();
        second.awaitReady();
        try (Admin admin = admin(bootstrap())) {
            var both = Optional.of(new NewPartitionReassignment(List.of(1, 2)));
            admin.alterPartitionReassignments(Map.of(
                            new TopicPartition("__consumer_offsets", 0),
                            both,
                            new TopicPartition("__transaction_state", 0),
                            both))
                    .all()
                    .get();
            eventually(() -> assertThat(
                            admin.listPartitionReassignments().reassignments().get())
                    .isEmpty());
        }
        for (BrokerProcess broker : List.of(moldau, second)) {
            broker.stop();
            assertThat(downgrade(broker, 0, OLDEST, "--execute")).contains("share groups", "Done");
            broker.start();
            eventually(() -> run("cluster health"));
            run("log audit");
            assertCommitted(bootstrap(), "trial", 1);
        }
    }

    private void replaceBy(String release) {
        assertGoAndStop(release);
        startKafka(release);
    }

    private void assertGoAndStop(String release) {
        eventually(() -> assertThat(preflight(0, release)).contains("Go: Kafka " + release));
        moldau.stop();
    }

    private void startKafka(String release) {
        kafka.withKafka(release).start();
        eventually(() -> {
            run("topic describe orders");
            run("cluster health");
        });
    }

    /**
     * A controller that stops may not have named its successors yet. Kafka's admin client never asks again for a
     * coordinator that has left the cluster.
     */
    private void awaitSoleLeader() {
        eventually(() -> {
            try (Admin admin = admin(bootstrap())) {
                var topics = admin.describeTopics(List.of("__consumer_offsets", "__transaction_state"));
                assertThat(topics.allTopicNames().get().values())
                        .flatExtracting(TopicDescription::partitions)
                        .allMatch(each -> each.leader() != null && each.leader().id() == 1);
            }
        });
    }

    private void assertNothingIsLost(String release) throws Exception {
        assertCommitted(bootstrap(), "billing", 1);
        assertCommitted(bootstrap(), "trial", 1);
        assertThat(read("archive")).containsExactly("old", "new");
        assertLogins();
        transact(release);
        eventually(() -> assertThat(read("invoices")).isEqualTo(invoices));
        try (Admin admin = admin(bootstrap())) {
            var partition = new TopicPartition("invoices", 0);
            assertThat(admin.describeProducers(List.of(partition))
                            .partitionResult(partition)
                            .get()
                            .activeProducers())
                    .as("a coordinator that has forgotten an id gives it a third producer")
                    .hasSize(2);
        }
        assertThat(kafka.output()).doesNotContain("Error loading");
    }

    /**
     * A migration to KRaft leaves logs as they are, so copies stand for it. The sample is a segment of release 0.7.0 with
     * a dissolved group of the consumer protocol, and offset 1 of the groups "a", "b" and "c".
     */
    private void kafka4Loads(byte[] ofThisRelease) throws Exception {
        byte[] sample;
        try (InputStream in = WayBackIT.class.getResourceAsStream("groups-0.7.0.segment")) {
            sample = Objects.requireNonNull(in).readAllBytes();
        }
        Path segment = replaceLog(moldau.data().resolve(OFFSETS + 0), sample);
        downgrade(moldau, 0, "4", "--execute");

        // Of three partitions these groups have one each.
        Map<String, byte[]> logs = Map.of("trial", ofThisRelease, "a", Files.readAllBytes(segment), "b", sample);
        Path home = directory.resolve("kraft");
        try (var kraft = KraftBroker.start(home, Map.of("offsets.topic.num.partitions", "3"))) {
            assertCommitted(kraft.bootstrap(), "trial");
            kraft.stop();
            for (var log : logs.entrySet()) {
                replaceLog(home.resolve("data").resolve(OFFSETS + log.getKey().hashCode() % 3), log.getValue());
            }
            Files.delete(home.resolve("data/.kafka_cleanshutdown"));
            kraft.startAgain();

            assertCommitted(kraft.bootstrap(), "trial", 1);
            assertCommitted(kraft.bootstrap(), "a", 1);
            eventually(() -> assertThat(kraft.output()).contains("is not a consumer group"));
        }
    }

    private static Path replaceLog(Path log, byte[] segment) throws IOException {
        try (Stream<Path> files = Files.list(log)) {
            for (Path file :
                    files.filter(path -> !path.endsWith("partition.metadata")).toList()) {
                Files.delete(file);
            }
        }
        return Files.write(log.resolve(SEGMENT), segment);
    }

    private static void assertCommitted(String address, String group, long... offsets) throws Exception {
        try (Admin admin = admin(address)) {
            var committed = admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            assertThat(committed.values().stream()
                            .mapToLong(OffsetAndMetadata::offset)
                            .toArray())
                    .as(group)
                    .isEqualTo(offsets);
        }
    }

    private void assertLogins() throws Exception {
        for (Map<String, String> login : logins) {
            try (Admin admin = admin(login)) {
                assertThat(admin.listTopics().names().get()).contains("orders");
            }
        }
    }

    private static Admin admin(String address) {
        return Admin.create(Map.of("bootstrap.servers", address, "default.api.timeout.ms", Limits.HANG_MS));
    }

    private Admin admin(Map<String, String> login) {
        Map<String, Object> settings = new HashMap<>(login);
        settings.put("bootstrap.servers", sasl);
        settings.put("security.protocol", "SASL_PLAINTEXT");
        return Admin.create(settings);
    }

    private String bootstrap() {
        return (kafka.isAlive() ? kafka : moldau).bootstrap();
    }

    private String run(String command) {
        return MoldauCommand.run(bootstrap(), 0, command.split(" ", -1));
    }

    private List<String> read(String topic) {
        return run("consume " + topic + " --from beginning --exit -X isolation.level=read_committed")
                .lines()
                .toList();
    }

    private String preflight(int status, String release) {
        return MoldauCommand.run(
                bootstrap(),
                status,
                "preflight",
                file(moldau),
                "--accept-downtime",
                "--kafka-version",
                release,
                "--override",
                TIERING + "=false");
    }

    private static String downgrade(BrokerProcess broker, int status, String release, String... options) {
        List<String> command = new ArrayList<>(List.of("log", "downgrade", file(broker), "--kafka-version", release));
        command.addAll(List.of(options));
        return MoldauCommand.run(status, command);
    }

    private static String file(BrokerProcess broker) {
        return broker.directory().resolve("server.properties").toString();
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Limits.HANG)
                .pollInterval(Duration.ofSeconds(1))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptions()
                .untilAsserted(assertion);
    }
}
