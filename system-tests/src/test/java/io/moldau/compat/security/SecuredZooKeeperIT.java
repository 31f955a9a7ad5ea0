package io.moldau.compat.security;

import static io.moldau.process.BrokerKind.KAFKA;
import static io.moldau.process.BrokerKind.MOLDAU;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.moldau.controller.store.zookeeper.EmbeddedDirectory;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.JavaProcess;
import io.moldau.process.Kdc;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import io.moldau.process.ZooKeeperProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Brokers and commands with a ZooKeeper that demands TLS or SASL, and the credentials that they share in it. */
@Tag("chaos")
class SecuredZooKeeperIT {
    private static final String SCRAM = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final String USER = "al*ce @work";
    private static final String PASSWORD = "alice-secret";

    private static SecuredZooKeeper zooKeeper;

    @BeforeAll
    static void start() throws Exception {
        zooKeeper = new SecuredZooKeeper();
    }

    @AfterAll
    static void stop() {
        zooKeeper.close();
    }

    @Test
    void bothKindsOfBrokersSetTheSameAclsAndShareUsersAndTokens() throws Exception {
        int theirs = Ports.free();
        int ours = Ports.free();
        try (BrokerProcess kafka =
                withScram(zooKeeper.broker(KAFKA, "/kafka"), theirs).start()) {
            try (BrokerProcess alone =
                    withScram(zooKeeper.broker(MOLDAU, "/moldau"), ours).start()) {
                fill(kafka, theirs);
                fill(alone, ours);
                Map<String, Set<String>> expected = zooKeeper.acls("/kafka");
                expected.remove("/feature"); // only Kafka's controller writes it
                assertThat(expected.get("/delegation_token/tokens/*"))
                        .containsExactly("sasl:kafka:cdrwa", "x509:CN=brokers:cdrwa");
                Map<String, Set<String>> found = zooKeeper.acls("/moldau");
                // Moldau's own nodes are protected like Kafka's.
                found.keySet().stream()
                        .filter(path -> path.startsWith("/moldau"))
                        .forEach(path -> expected.put(path, expected.get("/controller_epoch")));
                assertThat(found).containsExactlyInAnyOrderEntriesOf(expected);
                System.out.println(expected.size() + " nodes have the same ACLs");
            }
            try (BrokerProcess joined = withScram(zooKeeper.broker(MOLDAU, "/kafka"), ours)
                    .with("broker.id", "2")
                    .start()) {
                shareToken(theirs, ours);
                shareToken(ours, theirs);
                createUser("bob", zooKeeper.options("/kafka"));
                eventually(() -> logIn(theirs, "bob", PASSWORD, false));
                eventually(() -> logIn(ours, "bob", PASSWORD, false));
                assertThat(joined.output()).doesNotContain(SecuredZooKeeper.PASSWORD, "stored_key", "token-secret");
            }
        }
    }

    @Test
    void aMigrationFromAQuorumKeepsTheUsersAndProtectsTheirNodes() throws Exception {
        int port = Ports.free();
        try (BrokerProcess broker = withScram(zooKeeper.broker(MOLDAU, ""), port)) {
            broker.with("quorum.voters", "1@" + broker.bootstrap()).with("super.users", "User:ANONYMOUS");
            fill(broker.without("zookeeper.connect").start(), port);
            broker.stop();
            broker.with("zookeeper.connect", zooKeeper.secure("/migrated")).start();
            eventually(() -> MoldauCommand.run(broker.bootstrap(), 0, "migrate", "--to", "zookeeper"));
            broker.stop();
            broker.without("quorum.voters").start();

            logIn(port, USER, PASSWORD, false);
            Map<String, Set<String>> acls = zooKeeper.acls("/migrated");
            assertThat(acls.get("/delegation_token/tokens/*"))
                    .containsExactly("sasl:kafka:cdrwa", "x509:CN=brokers:cdrwa");
            assertThat(acls.get("/kafka-acl-extended/prefixed/Group/g"))
                    .containsExactly("sasl:kafka:cdrwa", "world:anyone:r", "x509:CN=brokers:cdrwa");
        }
    }

    private static BrokerProcess withScram(BrokerProcess broker, int port) {
        return broker.with("listeners", "PLAINTEXT://" + broker.bootstrap() + ",SASL_PLAINTEXT://127.0.0.1:" + port)
                .with("sasl.enabled.mechanisms", "SCRAM-SHA-256")
                .with("listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config", SCRAM + ";")
                .with("delegation.token.secret.key", "token-secret")
                .with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .with("allow.everyone.if.no.acl.found", "true");
    }

    /** Makes a broker create a node of each kind. */
    private static void fill(BrokerProcess broker, int scramPort) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.bootstrap()))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1).configs(Map.of("retention.ms", "-1"))))
                    .all()
                    .get();
            admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(
                            USER, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), PASSWORD)))
                    .all()
                    .get();
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(
                                    new ConfigEntry("log.retention.ms", "86400000"), AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            for (PatternType type : List.of(PatternType.LITERAL, PatternType.PREFIXED)) {
                admin.createAcls(List.of(new AclBinding(
                                new ResourcePattern(ResourceType.GROUP, "g", type),
                                new AccessControlEntry("User:bob", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                        .all()
                        .get();
            }
        }
        eventually(() -> tokens(scramPort, "--create", "--max-life-time-period=-1"));
    }

    /** Sends to exactly one broker, which kafka-clients cannot. */
    private static String tokens(int port, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("kafka-delegation-tokens", client(USER, PASSWORD, false)));
        command.addAll(List.of(arguments));
        return MoldauCommand.run("127.0.0.1:" + port, 0, command.toArray(String[]::new));
    }

    private static void shareToken(int issuer, int other) throws Exception {
        String row = tokens(issuer, "--create", "--max-life-time-period=-1", "--renewer-principal=User:b+b")
                .lines()
                .reduce("", (first, last) -> last);
        String id = row.split(" ", -1)[0];
        String hmac = row.split(" ", -1)[1];
        eventually(() -> logIn(other, id, hmac, true));
        assertThat(tokens(other, "--describe")).contains(row);
        tokens(other, "--renew", "--hmac=" + hmac, "--renew-time-period=-1");
        logIn(issuer, id, hmac, true);
        tokens(other, "--expire", "--hmac=" + hmac, "--expiry-time-period=-1");
        eventually(
                () -> assertThat(MoldauCommand.run("127.0.0.1:" + issuer, 1, "topic", "list", client(id, hmac, true)))
                        .containsIgnoringCase("authentication"));
    }

    private static void logIn(int port, String name, String password, boolean isToken) throws IOException {
        MoldauCommand.run("127.0.0.1:" + port, 0, "topic", "list", client(name, password, isToken));
    }

    private static String client(String name, String password, boolean isToken) throws IOException {
        return "--command-config="
                + Files.writeString(zooKeeper.directory.resolve("client.properties"), """
    security.protocol=SASL_PLAINTEXT
    sasl.mechanism=SCRAM-SHA-256
    sasl.jaas.config=%s username="%s" password="%s" tokenauth=%s;
    """.formatted(
                                SCRAM, name, password, isToken));
    }

    private static void createUser(String name, List<String> options) throws IOException {
        Path password = Files.writeString(zooKeeper.directory.resolve("password"), PASSWORD);
        assertThat(command(options, "user", "create", name, "--password-file=" + password))
                .contains("Created user");
    }

    /** In a process of its own, because a login changes the JAAS configuration of the process. */
    private static String command(List<String> options, String... words) throws IOException {
        List<String> line = Stream.of(List.of("io.moldau.cli.Moldau"), List.of(words), options)
                .flatMap(List::stream)
                .toList();
        try (JavaProcess process = JavaProcess.start(
                "moldau",
                Files.createTempFile(zooKeeper.directory, "command", ".out"),
                List.of(),
                ClassPaths.moldau(),
                line)) {
            process.awaitExit(Limits.HANG);
            return process.output();
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await().atMost(Limits.HANG).untilAsserted(assertion);
    }

    private static String refusal(BrokerProcess broker) {
        try (broker) {
            assertThat(broker.launch().awaitExit(Limits.HANG)).isOne();
            return broker.output();
        }
    }

    @Test
    void clientsWithoutTheIdentityOfTheBrokersLearnWhyTheyFail() throws Exception {
        createUser("first", zooKeeper.options("/closed"));
        String plain = zooKeeper.plain("/closed");
        assertThat(command(List.of("--zookeeper=" + plain), "user", "list"))
                .contains("do not admit this client", "--zk-jaas-file");
        assertThat(refusal(new BrokerProcess(MOLDAU, BrokerFixture.freshDirectory("Anonymous"))
                        .with("zookeeper.connect", plain)))
                .contains("moldau: ZooKeeper denies");
        assertThat(refusal(zooKeeper
                        .broker(MOLDAU, "/closed")
                        .withJvmOptions(SecuredZooKeeper.JAAS_OPTION + zooKeeper.clientJaas("wrong"))))
                .contains("moldau: authentication with ZooKeeper failed");
    }

    /** A reverse lookup of the address would find the name in the certificate (CVE-2026-24281). */
    @Test
    void theCertificateMustHaveTheConfiguredName() throws Exception {
        String byAddress = "127.0.0.1:" + zooKeeper.tlsPort + "/names";
        try (BrokerProcess broker = zooKeeper.broker(MOLDAU, "").with("zookeeper.connect", byAddress)) {
            JavaProcess refused = broker.launch();
            eventually(() ->
                    assertThat(refused.output()).containsAnyOf("SSLHandshakeException", "with ZooKeeper established"));
            broker.kill9();
            assertThat(refused.output()).doesNotContain("with ZooKeeper established");
            broker.with("zookeeper.ssl.endpoint.identification.algorithm", "").start();
        }
    }

    @Test
    void aRunningBrokerAuthenticatesAgainAfterAFailure() throws Exception {
        try (BrokerProcess broker = zooKeeper.broker(MOLDAU, "/again").start()) {
            try {
                zooKeeper.restartExpecting("another");
                eventually(() -> assertThat(broker.output()).contains("authentication with ZooKeeper failed"));
            } finally {
                zooKeeper.restartExpecting(SecuredZooKeeper.PASSWORD);
            }
            eventually(() -> MoldauCommand.run(broker.bootstrap(), 0, "topic", "create", "later", "--if-not-exists"));
            assertThat(command(zooKeeper.options("/again"), "doctor", "--bootstrap=" + broker.bootstrap()))
                    .contains("Nothing is wrong");
        }
    }

    @Test
    void aBrokerAuthenticatesWithKerberos() throws Exception {
        assumeTrue(Kdc.isInstalled(), "needs Debian's krb5-kdc, krb5-admin-server and krb5-user");
        Path directory = BrokerFixture.freshDirectory("KerberosZooKeeper");
        try (Kdc kdc = new Kdc(directory, "kafka", "zookeeper/localhost")) {
            String jaas = SecuredZooKeeper.JAAS_OPTION
                    + Files.writeString(
                            directory.resolve("jaas"),
                            "Server { %s }; Client { %s };"
                                    .formatted(kdc.jaas("zookeeper/localhost"), kdc.jaas("kafka")));
            String settings = """
    authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
    sessionRequireClientSASLAuth=true
    """;
            try (ZooKeeperProcess server = ZooKeeperProcess.start(directory, settings, jaas, kdc.jvmOption());
                    BrokerProcess broker = new BrokerProcess(MOLDAU, directory)
                            .with("zookeeper.connect", "localhost:" + server.port())) {
                assertThat(refusal(broker)).contains("admits only clients that authenticate");
                broker.with("zookeeper.set.acl", "true")
                        .withJvmOptions(jaas, kdc.jvmOption(), "-Dzookeeper.sasl.client.canonicalize.hostname=false")
                        .start();
            }
        }
    }

    @Test
    void theOwnerOfAnEmbeddedZooKeeperCreatesTheFirstUser() throws Exception {
        int port = Ports.free();
        try (BrokerProcess broker = withScram(
                        new BrokerProcess(MOLDAU, BrokerFixture.freshDirectory("PrivateZooKeeper")), port)
                .start()) {
            Path directory = Path.of(broker.data().toString());
            String address = Files.readAllLines(
                            EmbeddedDirectory.inside(directory).resolve("access"))
                    .get(0);
            assertThat(command(List.of("--zookeeper=" + address), "user", "list"))
                    .contains("by its directory");
            createUser("first", List.of("--zookeeper=" + directory));
            eventually(() -> logIn(port, "first", PASSWORD, false));
        }
    }
}
