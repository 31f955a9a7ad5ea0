package io.moldau.cli.preflight;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.admin.PartialResult;
import io.moldau.admin.Probe;
import io.moldau.admin.QueryAdmin;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.broker.log.checkpoint.UnusedLogs;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.relations.Row;
import io.moldau.cli.FakeConsole;
import io.moldau.config.BrokerConfig;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.ReporterConfig;
import io.moldau.config.TopicConfig;
import io.moldau.controller.store.ConfigNode;
import io.moldau.controller.store.zookeeper.EmbeddedZooKeeper;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import io.moldau.report.FakeMetadataStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command on a clean cluster of three brokers, in which each test plants obstacles for broker 1. */
class PreflightTest {

    private static final String BACK = "--back-to-kafka";
    private static final String VERSION = "--kafka-version";
    private static final JsonMapper JSON = new JsonMapper();
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private static EmbeddedZooKeeper server;
    private static ZooKeeper zooKeeper;

    private final FakeAdmin admin = new FakeAdmin();
    private final Map<String, String> environment = new TreeMap<>();
    private final Map<TopicPartition, ReplicaLog> logs = new TreeMap<>();

    @TempDir
    Path home;

    private Path file;
    private Path data;
    private String chroot;

    @BeforeAll
    static void startZooKeeper(@TempDir Path directory) throws Exception {
        // The default socket sleeps for a tenth of a second at the end of each session.
        System.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
        server = EmbeddedZooKeeper.start(directory, 0, false);
        zooKeeper = ZkEnsemble.embedded(server.address()).connect(60_000, event -> {});
        zooKeeper.addAuthInfo("digest", "kafka:secret".getBytes(UTF_8));
    }

    @AfterAll
    static void stopZooKeeper() throws Exception {
        System.clearProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET);
        zooKeeper.close();
        server.close();
    }

    @BeforeEach
    void describeCleanCluster() throws Exception {
        file = home.resolve("server.properties");
        data = Files.createDirectory(home.resolve("data"));
        chroot = "/" + home.getFileName();
        Files.writeString(
                file, "broker.id=1\nlog.dirs=" + data + "\nzookeeper.connect=" + server.address() + chroot + "\n");
        Files.writeString(data.resolve("meta.properties"), "version=0\nbroker.id=1\ncluster.id=c\n");
        node("/cluster/id", "{\"version\":\"1\",\"id\":\"c\"}");
        node("/controller_epoch", "1");
        admin.brokers.addAll(
                List.of(new BrokerDescription(2, "b2", 9092, null), new BrokerDescription(3, "b3", 9092, null)));
        for (int id = 1; id <= 3; id++) {
            offer(id, ApiKey.DESCRIBE_CLUSTER);
            admin.logs.directories.add(new LogDirDescription(id, data.toString(), true, -1, -1, logs));
        }
        topic("orders", List.of(1, 2, 3), List.of(1, 2, 3));
    }

    @Test
    void aCleanClusterIsAGo() {
        FakeConsole console = new FakeConsole();

        assertThat(run(console)).isZero();
        assertThat(console.out())
                .contains("Cluster: c, 3 brokers, 1 partitions", "ZooKeeper: " + server.address() + chroot, "1 log,")
                .contains("\nGo: Moldau can replace broker 1 (0 obstacles, ")
                .doesNotContain("obstacle:");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            plug_in          | authorizer.class.name=x.Ranger                     | x.Ranger
            plug_in          | principal.builder.class=x.Builder                  | x.Builder
            plug_in          | listener.name.plaintext.principal.builder.class=x.B | x.B
            plug_in          | create.topic.policy.class.name=x.Create            | x.Create
            plug_in          | alter.config.policy.class.name=x.Alter             | x.Alter
            plug_in          | client.quota.callback.class=x.Quota                | x.Quota
            plug_in          | replica.selector.class=x.Selector                  | x.Selector
            plug_in          | ssl.engine.factory.class=x.Engine                  | x.Engine
            plug_in          | security.providers=x.Provider                      | x.Provider
            plug_in          | config.providers=v;config.providers.v.class=x.Vault;broker.rack=${v:a:b} | x.Vault
            plug_in          | listeners=PLAINTEXT://:1,SASL_PLAINTEXT://:2;sasl.enabled.mechanisms=SCRAM-SHA-256;listener.name.sasl_plaintext.scram-sha-256.sasl.server.callback.handler.class=x.Ldap | x.Ldap
            tiered_storage   | remote.log.storage.system.enable=true;remote.log.storage.manager.class.name=x.S3 | what Kafka has tiered
            setting          | remote.log.storage.system.enable=true              | moldau.remote.url
            setting          | log.retention.hours=a week                         | a week
            setting          | authoriser.class.name=x                            | did you mean authorizer.class.name
            setting          | advertised.listeners=PLAINTEXT://0.0.0.0:9092      | 0.0.0.0
            setting          | zookeeper.connect=/kafka                           | host:port
            listener         | listeners=PLAINTEXT://:1,SSL://:2;ssl.keystore.location=/no/such.jks;ssl.keystore.password=x | /no/such.jks
            kraft            | process.roles=broker;listeners=CONTROLLER://:9093  | KRaft
            kraft_migration  | zookeeper.metadata.migration.enable=true           | server.properties
            protocol_version | inter.broker.protocol.version=0.11.0               | 0.11.0
            zookeeper_login  | zookeeper.set.acl=true                             | no identity
            """)
    void aSettingInTheFileIsAnObstacle(String check, String lines, String named) throws IOException {
        add(lines.split(";"));

        assertOnlyObstacle(check, named);
    }

    @Test
    void oneRunNamesTheObstaclesOfEveryStageOfAStart() throws IOException {
        add("create.topic.policy.class.name=x.Create", "authorizer.class.name=x.Ranger");
        add("listeners=PLAINTEXT://:1,SSL://:2", "ssl.keystore.location=/no/such.jks", "ssl.keystore.password=x");
        add("super.users=User:admin");

        JsonNode report = report();
        assertThat(checks(report, "obstacles")).containsExactly("plug_in", "plug_in", "listener");
        assertThat(report.path("warnings").toString()).doesNotContain("super.users");
    }

    @Test
    void theDisksAreExaminedAlsoIfTheListenersCannotBeRead() throws IOException {
        add("listeners=nonsense");
        Files.writeString(data.resolve("meta.properties"), "version=0\nbroker.id=2\n");

        JsonNode report = report();
        assertThat(checks(report, "obstacles")).contains("setting", "meta_properties");
        assertThat(report.path("not_examined").toString()).contains("certificates");
    }

    @Test
    void overridesCount() {
        assertOnlyObstacle("plug_in", "x.Ranger", "--override", "authorizer.class.name=x.Ranger");
    }

    @Test
    void warningsLeaveItAGo() throws Exception {
        add("cruise.control.topic=t");
        assertThat(checks(report(), "warnings")).contains("setting"); // unless a plug-in may read the key
        add("metric.reporters=x.CruiseControl", "num.io.threads=8");
        add("zookeeper.connect=127.0.0.1:" + closedPort() + "," + server.address() + chroot);
        node("/admin/delete_topics/old", "");
        node("/admin/preferred_replica_election", "{}");
        settings("topics/orders", "plugin.key", "1");
        admin.configs.of(ConfigResource.broker(2)).put("create.topic.policy.class.name", "x.Create");
        Files.createDirectory(data.resolve("gone-0"));
        Files.createDirectory(data.resolve("lost+found"));
        Files.createDirectory(data.resolve("orders-1.0123-stray"));

        JsonNode report = report();
        assertThat(report.path("verdict").asText()).isEqualTo("go");
        assertThat(checks(report, "warnings"))
                .contains("reporter", "no_effect", "default", "zookeeper_server", "pending_deletion")
                .contains("pending_election", "topic_setting", "other_broker", "unassigned_log")
                .contains("foreign_directory", "stray");
    }

    @Test
    void factsThatTheStatesLackAreAnObstacle() throws Exception {
        node("/controller_epoch", "1\n{\"version\":1,\"controller_epoch\":1,\"dead\":[2],\"stopping\":[]}");

        assertThat(checks(report(BACK), "obstacles")).contains("pending_facts");
    }

    @Test
    void cruiseControlsReporterIsBuiltInAndOnlyKafkaNeedsItsJar() throws IOException {
        add("metric.reporters=" + ReporterConfig.CRUISE_CONTROL);

        assertThat(checks(report(), "warnings")).doesNotContain("reporter");
        assertThat(checks(report(BACK), "warnings")).contains("plug_in");
    }

    @Test
    void aDefaultThatDiffersIsNamedWithItsDirectionUnlessTheKeyIsSet() throws IOException {
        assertThat(report().path("warnings").toString()).contains("socket.listen.backlog.size from 50 to 4096");
        assertThat(report(BACK).path("warnings").toString()).contains("socket.listen.backlog.size from 4096 to 50");

        add("socket.listen.backlog.size=50");
        assertThat(report().toString()).doesNotContain("socket.listen.backlog.size");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            plug_in          | brokers/1         | listener.name.plaintext.principal.builder.class | x.Builder
            stored_variable  | brokers/<default> | log.retention.ms                                | ${file:/a:b}
            stored_setting   | brokers/1         | log.retention.ms                                | soon
            encoded_password | brokers/1         | listener.name.ssl.ssl.keystore.password         | salt:AA==
            tiered_storage   | topics/orders     | remote.storage.enable                           | true
            topic_setting    | topics/orders     | retention.ms                                    | soon
            """)
    void aStoredSettingIsAnObstacle(String check, String entity, String key, String value) throws Exception {
        settings(entity, key, value);

        assertOnlyObstacle(check, key);
    }

    @Test
    void aPasswordThatTheSecretDecryptsIsNoObstacleAndIsNotShown() throws Exception {
        add("password.encoder.secret=sesame");
        PasswordEncoder encoder = new PasswordEncoder(
                BrokerConfig.of(Map.of("password.encoder.secret", "sesame")).settings());
        String key = "listener.name.ssl.ssl.keystore.password";
        settings("brokers/1", key, encoder.encode("hunter2", new Random(1)));
        assertThat(report().path("verdict").asText()).isEqualTo("go");

        settings("brokers/1", key, encoder.encode("${file:/hunter2:b}", new Random(1)));
        assertOnlyObstacle("stored_variable", key);
        assertThat(report().toString()).doesNotContain("hunter2", "sesame");
    }

    @Test
    void aKafkaOlderThanTheOldestNeighbour() {
        offer(3);
        assertOnlyObstacle("kafka_version", "broker 3");
    }

    @ParameterizedTest
    @CsvSource({
        "protocol_version, inter.broker.protocol.version, 0.11.0-IV2",
        "kraft, process.roles, broker",
        "kraft_migration, zookeeper.metadata.migration.enable, true"
    })
    void aSettingOfAnotherBrokerIsAnObstacle(String check, String key, String value) {
        admin.configs.of(ConfigResource.broker(2)).put(key, value);

        assertOnlyObstacle(check, "broker 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kraft_migration   | /migration                                | {}                       | /migration
            zookeeper_node    | /config/topics/orders                     | {                        | /config/topics/orders
            zookeeper_node    | /brokers/topics/orders/partitions/0/state | {}                       | 0/state
            zookeeper_node    | /kafka-acl/Topic/orders                   | {"version":9}            | /kafka-acl/Topic/orders
            zookeeper_node    | /latest_producer_id_block                 | x                        | producer_id_block
            controller_epoch  | /controller_epoch                         | x                        | no number
            dead_registration | /brokers/ids/7                            | {"version":1,"host":"h","port":1} | broker 7
            migration         | /moldau_migration | {"phase":"RETIRED","epoch":1,"cluster_id":"c","brokers":[]} | RETIRED
            """)
    void aNodeIsAnObstacle(String check, String path, String content, String named) throws Exception {
        node(path, content);

        assertOnlyObstacle(check, named);
    }

    @Test
    void theZooKeeperOfAnotherCluster() throws Exception {
        node("/cluster/id", "{\"version\":\"1\",\"id\":\"other\"}");

        assertThat(checks(report(), "obstacles")).containsExactly("zookeeper_cluster", "meta_properties");
    }

    @Test
    void aZooKeeperThatIsAwayOrNotNamed() throws IOException {
        add("zookeeper.connect=127.0.0.1:" + closedPort());
        assertOnlyObstacle("zookeeper_unreachable", "no connection");

        Files.writeString(file, "broker.id=1\nlog.dirs=" + data);
        assertOnlyObstacle("zookeeper_connect", "not set");
    }

    @Test
    void aZooKeeperWithoutTransactions() throws Exception {
        try (ServerSocket old = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            add("zookeeper.connect=127.0.0.1:" + old.getLocalPort(), "zookeeper.set.acl=true");
            CompletableFuture<Void> answered = CompletableFuture.runAsync(() -> answerAsVersion33(old));

            assertThat(report().path("obstacles").toString()).contains("zookeeper_version", "is ZooKeeper 3.3.6");
            answered.get();
        }
    }

    private static void answerAsVersion33(ServerSocket old) {
        try (Socket client = old.accept()) {
            assertThat(client.getInputStream().readNBytes(4)).asString(UTF_8).isEqualTo("srvr");
            client.getOutputStream().write("Zookeeper version: 3.3.6-1366786, built on".getBytes(UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void nodesThatTheBrokerMayNotChangeOrRead() throws Exception {
        List<ACL> readable = new ArrayList<>(Ids.CREATOR_ALL_ACL);
        readable.addAll(Ids.READ_ACL_UNSAFE);
        zooKeeper.setACL(chroot + "/brokers/topics", readable, -1);
        assertOnlyObstacle("zookeeper_acl", "change /brokers/topics");

        zooKeeper.setACL(chroot + "/brokers/topics", Ids.CREATOR_ALL_ACL, -1);
        assertOnlyObstacle("zookeeper_acl", "read /brokers/topics");
    }

    @Test
    void aNodeThatOnlyTheBrokersIdentityMayReadProvesThatIdentity() throws Exception {
        ACL local = new ACL(Perms.ALL, new Id("ip", "127.0.0.1"));
        zooKeeper.setACL(chroot + "/cluster", Arrays.asList(local), -1);
        zooKeeper.setACL(chroot + "/brokers", Arrays.asList(local, Ids.READ_ACL_UNSAFE.get(0)), -1);

        assertThat(report().toString()).doesNotContain("zookeeper_acl");
    }

    @ParameterizedTest
    @CsvSource({
        "broker.id=2, belongs to broker 2",
        "cluster.id=other, belongs to cluster other",
        "version=1, KRaft",
        "broker.id=x, not a number"
    })
    void aDirectoryOfAnotherOwner(String line, String named) throws IOException {
        Files.writeString(data.resolve("meta.properties"), line, APPEND);

        assertOnlyObstacle("meta_properties", named);
    }

    @Test
    void theIdMayComeFromTheDisk() throws IOException {
        add("broker.id=-1");
        FakeConsole console = new FakeConsole();

        assertThat(run(console)).isZero();
        assertThat(console.out()).contains("can replace broker 1");
    }

    @Test
    void theFileOfABrokerThatTheClusterLacks() throws IOException {
        add("broker.id=7");
        Files.writeString(data.resolve("meta.properties"), "broker.id=7", APPEND);

        assertOnlyObstacle("broker_id", "broker 7");
    }

    @Test
    void anUnusedLogIsNotMissing() throws IOException {
        Files.move(data.resolve("orders-0"), home.resolve("elsewhere"));
        new UnusedLogs(FileDisk.scratch(data))
                .begin(List.of(new UnusedLogs.Entry("orders-0", new Uuid(1, 2), 0, false, UnusedLogs.UNPLACED)));
        FakeConsole console = new FakeConsole();

        run(console);

        assertThat(console.out()).contains("can replace broker 1");
    }

    @Test
    void logsThatTheFileDoesNotLeadTo() throws IOException {
        Files.move(data.resolve("orders-0"), home.resolve("elsewhere"));
        assertOnlyObstacle("missing_logs", "orders-0");

        add("log.dirs=" + home.resolve("new"));
        assertOnlyObstacle("missing_logs", "has logs in " + data);
    }

    @Test
    void aDirectoryThatCannotBeCreatedOrRepeatsALog() throws IOException {
        add("log.dirs=" + data + "," + file.resolve("below"));
        assertOnlyObstacle("log_directory", "below");

        Files.createDirectories(home.resolve("second/orders-0"));
        add("log.dirs=" + data + "," + home.resolve("second"));
        assertOnlyObstacle("duplicate_log", "orders-0");
    }

    @Test
    void aSegmentThatTheBrokersUserCannotWrite() throws IOException {
        if (System.getProperty("user.name").equals("root")) {
            UserPrincipal user =
                    home.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByName("nobody");
            try (Stream<Path> paths = Files.walk(data)) {
                for (Path path : paths.toList()) {
                    Files.setOwner(path, user);
                }
            }
            assertThat(checks(report(), "warnings")).contains("user");
        }
        assertThat(checks(report(), "obstacles")).isEmpty();
        Files.setPosixFilePermissions(data.resolve("orders-0/0.log"), PosixFilePermissions.fromString("r--r--r--"));

        assertOnlyObstacle("permissions", "orders-0/0.log");
    }

    @ParameterizedTest
    @CsvSource({"99, 1, 0", "999, 0, 1", "1001, 0, 0"})
    void littleFreeSpaceIsAWarningAndNoneAnObstacle(long freeMegabytes, int obstacles, int warnings) {
        Report report = new Report();
        DiskChecks.space(data, freeMegabytes << 20, 10_000L << 20, report);

        JsonNode document = JSON.valueToTree(report.document());
        assertThat(document.path("obstacles")).hasSize(obstacles);
        assertThat(document.path("warnings")).hasSize(warnings);
    }

    @Test
    void aPortOrALogFileThatMoldauCannotHave() throws IOException {
        environment.put("LOG_DIR", file.resolve("logs").toString());
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            add("moldau.http.host=127.0.0.1", "moldau.http.port=" + taken.getLocalPort());

            assertThat(checks(report(), "obstacles")).containsExactly("server_log", "http_port");
        }
    }

    @Test
    void partitionsThatPauseWhileTheBrokerIsAway() throws Exception {
        topic("single", List.of(1), List.of(1));
        topic("elsewhere", List.of(2), List.of(2));
        topic("strict", List.of(2, 1), List.of(2, 1));
        admin.override("strict", "min.insync.replicas", "2");
        admin.override("orders", "min.insync.replicas", "2");

        JsonNode report = report();
        assertThat(checks(report, "obstacles")).containsExactly("only_replica", "min_in_sync");
        assertThat(report.path("obstacles").toString()).contains("1 partition of single:", "1 partition of strict:");
        JsonNode accepted = report("--accept-downtime");
        assertThat(accepted.path("verdict").asText()).isEqualTo("go");
        assertThat(checks(accepted, "warnings")).contains("only_replica", "min_in_sync");
    }

    @Test
    void anUnhealthyCluster() throws Exception {
        topic("weak", List.of(2, 3, 4), List.of(2, 3));
        admin.logs.directories.add(new LogDirDescription(2, "/broken", false, -1, -1, Map.of()));

        assertThat(checks(report(), "obstacles")).containsExactly("missing_broker", "offline_directory");
    }

    @Test
    void aReassignment() {
        admin.partitions.asksPerMove = Integer.MAX_VALUE;
        admin.partitions.reassign(Map.of(ORDERS, List.of(1, 2))).join();

        assertOnlyObstacle("reassignment", "orders-0");
    }

    @Test
    void whatCannotBeExaminedIsNoGo() {
        admin.topics.remove("orders");
        FakeConsole console = new FakeConsole();

        assertThat(run(console)).isEqualTo(1);
        assertThat(console.out()).contains("not examined: the health of orders", "\nUndecided: 0 obstacles");
        assertThat(report().path("verdict").asText()).isEqualTo("undecided");
    }

    @Test
    void aWrongChrootIsNamedAndNothingIsCreated() throws Exception {
        add(
                "zookeeper.connect=" + server.address() + chroot + "/wrong",
                "log.dirs=" + data + "," + home.resolve("new"));
        List<String> nodes = ZKUtil.listSubTreeBFS(zooKeeper, chroot);
        List<Path> files = files();

        assertOnlyObstacle("zookeeper_cluster", "no cluster there");
        assertOnlyObstacle("zookeeper_cluster", "no cluster there", BACK);
        assertThat(ZKUtil.listSubTreeBFS(zooKeeper, chroot)).isEqualTo(nodes);
        assertThat(files()).isEqualTo(files);
    }

    @Test
    void aFileThatIsNoBrokersFails() throws IOException {
        Files.writeString(file, "bootstrap.servers=b:9092");
        FakeConsole console = new FakeConsole();

        assertThat(run(console)).isEqualTo(1);
        assertThat(console.err()).contains("has no key of a broker");
    }

    @Test
    void theWayBackOfACleanClusterIsAGo() throws IOException {
        runMoldau();
        add("moldau.http.port=9644", "create.topic.policy.class.name=x.Create");

        JsonNode report = report(BACK);
        assertThat(report.path("verdict").asText()).isEqualTo("go");
        assertThat(checks(report, "warnings")).contains("own_keys", "plug_in").doesNotContain("replaced");
        assertThat(checks(report(), "warnings")).contains("replaced");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            setting          | authorizer.class.name=kafka.security.auth.SimpleAclAuthorizer | SimpleAclAuthorizer
            setting          | controller.listener.names=CONTROLLER   | KRaft
            setting          | node.id=2                              | node.id
            setting          | inter.broker.protocol.version=4.0      | 4.0
            protocol_version | inter.broker.protocol.version=0.11.0   | 0.11.0
            setting          | log.cleaner.dedupe.buffer.size=1048576 | 1 MiB
            setting          | replica.socket.timeout.ms=400          | replica.fetch.wait.max.ms
            setting          | log.retention.hours=a week             | a week
            oauth            | listeners=PLAINTEXT://:1,SASL_SSL://:2;sasl.enabled.mechanisms=OAUTHBEARER | SASL_SSL
            """)
    void aSettingIsInTheWayBack(String check, String lines, String named) throws IOException {
        runMoldau();
        add(lines.split(";"));

        assertOnlyObstacle(check, named, BACK);
    }

    @Test
    void aByteOrderMarkIsInTheWayBack() throws IOException {
        Files.writeString(file, "\uFEFF" + Files.readString(file));

        assertOnlyObstacle("encoding", "byte order mark", BACK);
    }

    @Test
    void aStoreOfMoldausOwnIsInTheWayBack() throws IOException {
        runMoldau();
        admin.store.quorum = FakeMetadataStore.withSilentVoter(4);
        add("quorum.voters=1@b1:9092");
        assertThat(checks(report(BACK), "obstacles")).contains("quorum");

        admin.store.quorum = Optional.empty();
        assertThat(checks(report(BACK), "obstacles")).isEmpty();

        Files.writeString(file, "broker.id=1\nlog.dirs=" + data);
        assertOnlyObstacle("embedded_zookeeper", "embedded", BACK);
        add("quorum.voters=1@b1:9092");
        assertOnlyObstacle("quorum", "quorum", BACK);
    }

    @Test
    void whatOnlyMoldauKnowsOfDisksAndTopicsIsInTheWayBack() throws Exception {
        runMoldau();
        Files.createDirectory(data.resolve("__cluster_metadata-02181"));
        Files.writeString(data.resolve("orders-0/moldau-quarantine"), "0\n1\ngap 5 9\n");
        assertThat(checks(report(BACK), "obstacles")).isEmpty();

        Files.createDirectory(data.resolve("lost+found"));
        Files.createDirectory(data.resolve("orders-1.0123-stray"));
        Files.writeString(data.resolve("orders-0/moldau-quarantine"), "0\n1\ndamaged 5 9\n");
        admin.override("orders", TopicConfig.UNCONFIRMED, "true");
        settings("topics/orders", "remote.storage.enable", "true");
        assertThat(checks(report(BACK), "obstacles"))
                .containsExactly("tiered_storage", "foreign_directory", "stray", "quarantine", "unconfirmed_topic");
    }

    @Test
    void aClusterThatKafkaHasTieredIsAnObstacleEvenWithABucket() throws Exception {
        add("remote.log.storage.system.enable=true", "moldau.remote.url=file:///bucket");
        settings("topics/orders", "remote.storage.enable", "true");
        assertThat(checks(report(), "obstacles")).isEmpty();

        node("/brokers/topics/__remote_log_metadata", "{\"version\":3,\"partitions\":{\"0\":[2]}}");
        assertOnlyObstacle("tiered_storage", "what Kafka has tiered");
    }

    @Test
    void aLogThatContinuesInTheBucketIsInTheWayBack() throws Exception {
        runMoldau();
        add("remote.log.storage.system.enable=true", "moldau.remote.url=file:///bucket");
        Files.writeString(data.resolve("orders-0/moldau-tier"), "0\n1\n0 9\n");

        JsonNode report = report(BACK);
        assertThat(checks(report, "obstacles")).containsExactly("tiered_storage", "tiered_log");
        assertThat(report.path("obstacles").toString()).contains("orders-0", "remote.storage.enable=false");
    }

    @ParameterizedTest
    @CsvSource({
        "inter.broker.protocol.version=3.0, 2.8.2, 3.0",
        "inter.broker.protocol.version=3.9-IV0, 3.8, 4",
        "log.message.format.version=3.0-IV1, 2.8, 3",
        "config.providers=e;config.providers.e.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider, 3.4.1, 3.5",
        "group.share.max.size=9, 3.9, 3.8"
    })
    void aSettingIsInTheWayOfSomeReleases(String lines, String refuses, String accepts) throws IOException {
        runMoldau();
        add(lines.split(";"));

        assertOnlyObstacle("setting", lines.split("=", 2)[0], VERSION, refuses);
        assertThat(checks(report(VERSION, accepts), "obstacles")).isEmpty();
    }

    @Test
    void anOlderKafkaHasMoreObstacles() throws Exception {
        runMoldau();
        admin.groups.share("workers");
        Files.createDirectory(data.resolve("remote-log-index-cache"));
        settings("topics/orders", "message.format.version", "3.0-IV1");

        assertThat(checks(report(VERSION, "2.8"), "obstacles"))
                .containsExactly("share_groups", "setting", "foreign_directory");
        assertOnlyObstacle("foreign_directory", "remote-log-index-cache", VERSION, "3.4.1");
        assertThat(checks(report(VERSION, "3.5"), "obstacles")).isEmpty();
    }

    @Test
    void aCoordinatorsLogThatCannotBeReadIsNoGo() throws Exception {
        runMoldau();
        topic("__consumer_offsets", List.of(1, 2, 3), List.of(1, 2, 3));
        Files.write(data.resolve("__consumer_offsets-0/00000000000000000000.log"), new byte[100]);

        JsonNode report = report(VERSION, "2.8");
        assertThat(report.path("verdict").asText()).isEqualTo("undecided");
        assertThat(report.path("not_examined").toString()).contains("is damaged");
    }

    @Test
    void anEmptyBlockOfProducerIdsIsInTheWayBackUnlessItIsNull() throws Exception {
        runMoldau();
        node("/latest_producer_id_block", "");
        assertOnlyObstacle("zookeeper_node", "/latest_producer_id_block", BACK);

        zooKeeper.setData(chroot + "/latest_producer_id_block", null, -1);
        assertThat(checks(report(BACK), "obstacles")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2.7.2", "2", "3.10", "5", "latest"})
    void aReleaseWithoutAWayBackIsRefused(String release) {
        FakeConsole console = new FakeConsole();

        assertThat(run(console, VERSION, release)).isEqualTo(2);
        assertThat(console.err()).contains("from 2.8 to 3.9");
    }

    @Test
    void aFeatureLevelIsInTheWayBack() {
        runMoldau();
        admin.features.stored = 2;

        assertOnlyObstacle("feature_level", "transaction.version", BACK);
    }

    @Test
    void shareGroupsAndTheirSettingsAreNamedOnTheWayBack() throws Exception {
        runMoldau();
        admin.groups.group("readers").share("workers");
        settings("topics/orders", "errors.deadletterqueue.group.enable", "true");

        JsonNode report = report(BACK);
        assertThat(checks(report, "obstacles")).isEmpty();
        assertThat(report.path("warnings").toString())
                .contains("share groups: workers", "--unset errors.deadletterqueue.group.enable --topic orders")
                .doesNotContain("readers");

        add("group.share.max.size=9", "group.share.record.lock.duration.ms=2000");
        assertThat(report(BACK).path("obstacles").toString())
                .contains("group.share.max.size is below 10", "is not between 15000 and 60000");
    }

    @Test
    void producersThatStillUseTransactionVersion2AreNamed() throws Exception {
        runMoldau();
        topic("__transaction_state", List.of(1, 2, 3), List.of(1, 2, 3));
        for (List<Row> rows : List.of(List.<Row>of(), List.of(Row.of("till")))) {
            admin.queries.answers.add(
                    PartialResult.complete(new QueryAdmin.Answer(List.of("transactional_id"), rows, false, List.of())));
        }

        assertThat(checks(report(BACK), "warnings")).doesNotContain("transaction_version");
        assertThat(report(BACK).path("warnings").toString()).contains("transaction version 2: till");
        assertThat(report(BACK).path("warnings").toString()).contains("cannot list the producers");
    }

    @Test
    void anOldRecordFormatThatThisKafkaIgnores() throws Exception {
        admin.configs.of(ConfigResource.broker(1)).put("inter.broker.protocol.version", "3.1-IV0");
        assertThat(checks(report(), "obstacles")).isEmpty();

        settings("topics/orders", "message.format.version", "0.10.2");
        assertOnlyObstacle("record_format", "0.11");

        add("inter.broker.protocol.version=3.1");
        assertThat(checks(report(), "obstacles")).isEmpty();
    }

    @Test
    void anAddressInKeysThatOnlyKafka2Reads() throws IOException {
        add("port=9092", "advertised.host.name=one");
        assertThat(checks(report(), "obstacles")).isEmpty();

        admin.configs.of(ConfigResource.broker(1)).put("port", "9092");
        assertOnlyObstacle("removed_key", "advertised.host.name");

        add("advertised.listeners=PLAINTEXT://one:9092");
        assertThat(checks(report(), "obstacles")).isEmpty();
    }

    @Test
    void anAuthorizerThatOnlyTheRunningBrokerHas() {
        String authorizer = "kafka.security.authorizer.AclAuthorizer";
        admin.configs.of(ConfigResource.broker(1)).put("authorizer.class.name", authorizer);

        assertOnlyObstacle("authorizer", authorizer);
        assertThat(checks(report("--override", "authorizer.class.name=" + authorizer), "obstacles"))
                .isEmpty();
    }

    /** Kafka takes a byte order mark for a part of the first key, and so runs without that key. */
    @Test
    void aKeyOfTheFileThatTheRunningBrokerHasNotRead() throws IOException {
        Files.writeString(file, "\uFEFFlog.retention.hours=1\r\n" + Files.readString(file));
        admin.configs.of(ConfigResource.broker(1)).put("log.retention.hours", "168");
        assertThat(report().path("warnings").toString()).contains("unread_settings", "log.retention.hours");

        admin.configs.of(ConfigResource.broker(1)).put("log.retention.hours", "1");
        assertThat(checks(report(), "warnings")).doesNotContain("unread_settings");
    }

    private void assertOnlyObstacle(String check, String named, String... options) {
        JsonNode report = report(options);
        assertThat(checks(report, "obstacles")).as("%s", report).containsExactly(check);
        assertThat(report.path("verdict").asText()).isEqualTo("no go");
        assertThat(report.path("obstacles").get(0).path("problem").asText()).contains(named);
    }

    private static List<String> checks(JsonNode report, String kind) {
        return report.path(kind).findValuesAsText("check");
    }

    private JsonNode report(String... options) {
        FakeConsole console = new FakeConsole();
        int status = run(
                console,
                Stream.concat(Stream.of(options), Stream.of("--format", "json")).toArray(String[]::new));
        assertThat(console.err()).isEmpty();
        try {
            JsonNode report = JSON.readTree(console.out());
            assertThat(status).isEqualTo(report.path("verdict").asText().equals("go") ? 0 : 1);
            return report;
        } catch (IOException e) {
            throw new AssertionError(console.out(), e);
        }
    }

    private int run(FakeConsole console, String... options) {
        console.environment.putAll(environment);
        return console.run(
                c -> new Preflight(c, settings -> admin, InstantSource.system(), duration -> {}),
                Stream.concat(Stream.of(file.toString()), Stream.of(options)).toArray(String[]::new));
    }

    /** Each line takes the place of an earlier one with its key. */
    private void add(String... lines) throws IOException {
        List<String> all = new ArrayList<>(Files.readAllLines(file));
        for (String line : lines) {
            all.removeIf(earlier -> earlier.startsWith(line.split("=", 2)[0] + "="));
            all.add(line);
        }
        Files.write(file, all);
    }

    private void runMoldau() {
        admin.brokers.forEach(broker -> offer(broker.id(), ApiKey.DESCRIBE_CLUSTER, ApiKey.DESCRIBE_BROKER));
    }

    private void offer(int broker, ApiKey... apis) {
        Map<Integer, Probe.Versions> versions =
                Stream.of(apis).collect(Collectors.toMap(api -> (int) api.id(), api -> new Probe.Versions(0, 0)));
        admin.probes.put(broker, new Probe.Answered(broker, "c", 1, versions, 0L, 1));
    }

    private void topic(String name, List<Integer> replicas, List<Integer> inSync) throws Exception {
        admin.topic(name, 1);
        admin.topics.put(
                name,
                new TopicDescription(
                        name,
                        new Uuid(0, 1),
                        false,
                        List.of(new PartitionDescription(0, inSync.get(0), 1, replicas, inSync))));
        logs.put(new TopicPartition(name, 0), new ReplicaLog(0, 0, false));
        node("/brokers/topics/" + name, "{\"version\":3,\"partitions\":{\"0\":" + replicas + "}}");
        if (replicas.contains(1)) {
            Files.createFile(Files.createDirectory(data.resolve(name + "-0")).resolve("0.log"));
        }
    }

    private void settings(String entity, String key, String value) throws Exception {
        node("/config/" + entity, new String(ConfigNode.encode(Map.of(key, value)), UTF_8));
    }

    private void node(String path, String content) throws Exception {
        String full = "";
        for (String name : (chroot + path).substring(1).split("/", -1)) {
            full += "/" + name;
            if (zooKeeper.exists(full, false) == null) {
                zooKeeper.create(full, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        }
        zooKeeper.setData(full, content.getBytes(UTF_8), -1);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> paths = Files.walk(home)) {
            return paths.sorted().toList();
        }
    }

    private static int closedPort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }
}
