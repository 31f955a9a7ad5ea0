package io.moldau.chaos.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.Cluster;
import io.moldau.process.Limits;
import io.moldau.process.MoldauCommand;
import io.moldau.process.SecuredListeners;
import io.moldau.process.SecuredListeners.Listener;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * {@code moldau preflight} on a cluster of Apache Kafka 3.9.2 with TLS, SASL, ACLs and a chroot, and on the way back.
 * Each go is followed by the replacement that it allows.
 */
@Tag("chaos")
class PreflightIT {

    private static final String CHROOT = "/kafka";
    private static final String BACK = "--back-to-kafka";

    private final SecuredListeners listeners = new SecuredListeners();
    private final Cluster cluster = Cluster.start("PreflightIT", broker -> {});
    private final ZooKeeper zooKeeper = new ZooKeeper(cluster.zooKeeper().connect(), Limits.HANG_MS, event -> {});

    PreflightIT() throws IOException {}

    @AfterEach
    void stop() throws InterruptedException {
        zooKeeper.close();
        cluster.close();
    }

    @Test
    void namesSeededObstaclesAndNoneOfACleanClusterInBothDirections() throws Exception {
        BrokerProcess kafka = start(BrokerKind.KAFKA, 1, Map.of());
        try (Admin admin = listeners.admin(kafka)) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            set(
                    admin,
                    ConfigResource.Type.BROKER,
                    "1",
                    Listener.PLAINTEXT.key("ssl.keystore.password"),
                    "stored-encrypted");
        }
        assertGoWithoutAChange();
        obstaclesBeforeTheReplacement(kafka);

        assertGoWithoutAChange();
        kafka.stop();
        BrokerProcess moldau = start(BrokerKind.MOLDAU, 1, Map.of());
        assertGoWithoutAChange(BACK);
        obstaclesInTheWayBack(moldau);

        assertGoWithoutAChange(BACK);
        moldau.stop();
        start(BrokerKind.KAFKA, 1, Map.of());
    }

    private void obstaclesBeforeTheReplacement(BrokerProcess kafka) throws Exception {
        BrokerProcess old = start(BrokerKind.KAFKA, 2, Map.of("inter.broker.protocol.version", "0.11.0"));
        Path foreign = Files.createDirectories(kafka.directory().resolve("foreign"));
        Files.writeString(foreign.resolve("meta.properties"), "version=0\nbroker.id=7\n");
        Path seeded = fileWith(
                "authorizer.class.name=com.example.Ranger",
                "principal.builder.class=com.example.Principals",
                "create.topic.policy.class.name=com.example.Naming",
                "client.quota.callback.class=com.example.Quotas",
                "replica.selector.class=com.example.Nearest",
                "listener.name.sasl_plaintext.plain.sasl.server.callback.handler.class=com.example.Ldap",
                "listener.name.mtls.ssl.truststore.location=/no/such.pem",
                "remote.log.storage.system.enable=true",
                "remote.log.storage.manager.class.name=com.example.S3",
                "password.encoder.secret=another",
                "metric.reporters=com.example.CruiseControl",
                "log.dirs=" + kafka.data() + "," + foreign);
        create("/migration", "{\"version\":0}", Ids.OPEN_ACL_UNSAFE);
        create("/kafka-acl/Topic/broken", "{", Ids.OPEN_ACL_UNSAFE);
        create("/config/users/hidden", "", Arrays.asList(new ACL(Perms.ALL, new Id("digest", "other:x"))));

        eventually(() -> {
            JsonNode report = report(1, seeded);
            assertThat(checks(report))
                    .containsOnly(
                            "protocol_version",
                            "kraft_migration",
                            "plug_in",
                            "tiered_storage",
                            "encoded_password",
                            "listener",
                            "zookeeper_acl",
                            "zookeeper_node",
                            "meta_properties",
                            "only_replica");
            assertThat(report.path("obstacles").toString())
                    .contains("Ranger", "Principals", "Naming", "Quotas", "Nearest", "Ldap", "/no/such.pem")
                    .contains("0.11.0", "/config/users/hidden", "/kafka-acl/Topic/broken", "belongs to broker 7");
            assertThat(report.path("warnings").toString()).contains("CruiseControl", "runs with settings");
        });
        System.out.println(run(1, seeded));

        old.stop();
        for (String path : List.of("/migration", "/kafka-acl/Topic/broken", "/config/users/hidden")) {
            zooKeeper.delete(CHROOT + path, -1);
        }
    }

    private void obstaclesInTheWayBack(BrokerProcess moldau) throws Exception {
        List<Path> planted = List.of(
                Files.createDirectory(moldau.data().resolve("lost+found")),
                Files.createDirectory(moldau.data().resolve("orders-9.0123-stray")),
                Files.writeString(moldau.data().resolve("orders-0/moldau-quarantine"), "0\n1\ndamaged 0 1\n"));
        Path seeded = fileWith(
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "controller.listener.names=CONTROLLER",
                "inter.broker.protocol.version=4.0",
                "log.cleaner.dedupe.buffer.size=1048576",
                "listener.name.sasl_plaintext.sasl.enabled.mechanisms=OAUTHBEARER");
        try (Admin admin = listeners.admin(moldau)) {
            set(admin, ConfigResource.Type.BROKER, "", "moldau.transaction.version", "2");
            set(admin, ConfigResource.Type.TOPIC, "orders", "moldau.settings.unconfirmed", "true");

            eventually(() -> {
                JsonNode report = report(1, seeded, BACK);
                assertThat(checks(report))
                        .contains(
                                "setting",
                                "oauth",
                                "feature_level",
                                "foreign_directory",
                                "quarantine",
                                "unconfirmed_topic");
                assertThat(report.path("obstacles").toString())
                        .contains("StandardAuthorizer", "controller.listener.names", "4.0", "dedupe", "stray");
            });
            System.out.println(run(1, seeded, BACK));

            set(admin, ConfigResource.Type.BROKER, "", "moldau.transaction.version", "0");
            set(admin, ConfigResource.Type.TOPIC, "orders", "moldau.settings.unconfirmed", "false");
        }
        for (Path path : planted) {
            Files.delete(path);
        }
    }

    private void assertGoWithoutAChange(String... options) throws Exception {
        Path file = fileWith();
        Path astray = fileWith(
                "zookeeper.connect=" + cluster.zooKeeper().connect() + "/wrong",
                "log.dirs=" + cluster.broker(1).data().resolve("new"));
        eventually(() -> assertThat(checks(report(0, file, options))).isEmpty());

        // A broker may still be writing what the last step has caused; a change by the command would show each time.
        eventually(() -> {
            Map<String, String> before = state();
            System.out.println(run(0, file, options));
            assertThat(checks(report(1, astray, options))).contains("zookeeper_cluster", "missing_logs");
            assertThat(state()).isEqualTo(before);
        });
        assertThat(zooKeeper.getChildren("/", false)).containsOnly("zookeeper", CHROOT.substring(1));
        assertThat(zooKeeper.getChildren(CHROOT + "/brokers/topics", false)).containsOnly("orders");
        assertThat(cluster.broker(1).data().resolve("new")).doesNotExist();
    }

    /** The versions of all nodes, and the times of all files but the checkpoints, which a broker keeps writing. */
    private Map<String, String> state() throws Exception {
        Map<String, String> state = new TreeMap<>();
        for (String path : ZKUtil.listSubTreeBFS(zooKeeper, "/")) {
            state.put(path, String.valueOf(zooKeeper.exists(path, false)));
        }
        // A walk of the whole directory fails if Kafka renames a checkpoint meanwhile.
        try (var entries = Files.newDirectoryStream(
                cluster.broker(1).data(), path -> !path.toString().contains("-offset-checkpoint"))) {
            for (Path entry : entries) {
                try (Stream<Path> files = Files.walk(entry)) {
                    for (Path file : files.toList()) {
                        state.put(file.toString(), Files.size(file) + " " + Files.getLastModifiedTime(file));
                    }
                }
            }
        }
        return state;
    }

    private BrokerProcess start(BrokerKind kind, int id, Map<String, String> settings) {
        return cluster.add(kind, id, broker -> {
            listeners
                    .configure(broker)
                    .with("zookeeper.connect", cluster.zooKeeper().connect() + CHROOT)
                    .with("auto.create.topics.enable", "true")
                    .with("password.encoder.secret", "secret-of-the-passwords");
            settings.forEach(broker::with);
        });
    }

    /** A copy of the file of broker 1, with more lines. */
    private Path fileWith(String... lines) throws IOException {
        Path directory = cluster.broker(1).directory();
        Path copy = Files.createTempFile(directory, "server", ".properties");
        Files.write(copy, Files.readAllBytes(directory.resolve("server.properties")));
        Properties more = new Properties();
        Stream.of(lines).map(line -> line.split("=", 2)).forEach(pair -> more.put(pair[0], pair[1]));
        try (OutputStream out = Files.newOutputStream(copy, StandardOpenOption.APPEND)) {
            more.store(out, null);
        }
        return copy;
    }

    private String run(int status, Path file, String... options) throws IOException {
        BrokerProcess broker = cluster.broker(1);
        Properties client = new Properties();
        client.putAll(
                listeners.client(broker, Listener.SASL_SSL, SecuredListeners.login("PLAIN", SecuredListeners.ADMIN)));
        Path settings = broker.directory().resolve("client.properties");
        try (OutputStream out = Files.newOutputStream(settings)) {
            client.store(out, null);
        }
        List<String> command = new ArrayList<>(List.of("preflight", file.toString(), "--config", settings.toString()));
        command.addAll(List.of(options));
        return MoldauCommand.run(status, command);
    }

    private JsonNode report(int status, Path file, String... options) throws IOException {
        String[] json =
                Stream.concat(Stream.of(options), Stream.of("--format", "json")).toArray(String[]::new);
        // The lines of fileWith set keys a second time, which the command warns of.
        return new JsonMapper().readTree(run(status, file, json).replaceAll("(?m)^moldau: .* is also set in .*", ""));
    }

    private static List<String> checks(JsonNode report) {
        return report.path("obstacles").findValuesAsText("check");
    }

    private void create(String path, String content, List<ACL> acls) throws Exception {
        zooKeeper.create(CHROOT + path, content.getBytes(UTF_8), acls, CreateMode.PERSISTENT);
    }

    private static void set(Admin admin, ConfigResource.Type type, String name, String key, String value)
            throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(Limits.HANG)
                .pollInterval(Duration.ofSeconds(1))
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .untilAsserted(assertion);
    }
}
