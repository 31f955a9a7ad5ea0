package io.moldau.cli.recover;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ConfigResource;
import io.moldau.admin.SegmentDescription;
import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.broker.log.checkpoint.DirectoriesFile;
import io.moldau.broker.log.checkpoint.MetaProperties;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.file.FileDisk;
import io.moldau.broker.maintenance.recover.RecoveryFile;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.Moldau;
import io.moldau.config.TopicConfig;
import io.moldau.controller.store.ClusterIdNode;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.StoredNode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.MetadataBackup;
import io.moldau.protocol.wire.Uuid;
import io.moldau.report.FakeAdmin;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoverCommandsTest {

    /** The command tries to connect to the second voter; port 1 refuses. */
    private static final String VOTERS = "quorum.voters=1@127.0.0.1:9091,2@127.0.0.1:1";

    @TempDir
    private Path directory;

    private FakeConsole console = new FakeConsole();

    private int moldau(Object... arguments) {
        console = new FakeConsole();
        return Moldau.run(
                console.console(), Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
    }

    /** The properties of a stopped broker whose disk has an empty log of orders-0. */
    private Path broker(int id, String clusterId, String store) throws IOException {
        FileDisk disk = FileDisk.at(logs(id));
        disk.createDirectory("orders-0");
        new MetaProperties(id, clusterId, null).write(disk);
        PartitionMetadataFile.write(disk, "orders-0", new Uuid(1, 1));
        return Files.write(
                directory.resolve(id + ".properties"),
                List.of("broker.id=" + id, "listeners=PLAINTEXT://127.0.0.1:909" + id, "log.dirs=" + logs(id), store));
    }

    private Path logs(int id) {
        return directory.resolve("logs-" + id);
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.sorted().toList();
        }
    }

    private Map<String, StoredNode> backUp(Path broker, Path file) throws IOException {
        assertThat(moldau("metadata", "backup", file, broker)).as(console.err()).isZero();
        return RecoveryFile.treeOf(RecoveryFile.BACKUP.decode("backup", Files.readAllBytes(file)));
    }

    @Test
    void anEmbeddedZooKeeperIsRebuiltOnceAndOnlyWithExecute() throws IOException {
        Path broker = broker(1, "ours", "");
        List<Path> before = files();

        assertThat(moldau("recover", broker)).isZero();
        assertThat(console.out()).contains("Cluster ours, from the disks alone", "orders", "This is a dry run");
        assertThat(files()).isEqualTo(before);

        assertThat(moldau("recover", broker, "--execute")).as(console.err()).isZero();
        assertThat(moldau("recover", broker, "--execute")).isZero();
        assertThat(console.out()).contains("nothing to do");
    }

    @Test
    void aLogDirectoryThatIsLeftOutIsNamed() throws IOException {
        Path broker = broker(1, "ours", "");
        new DirectoriesFile(logs(1).toString(), List.of("/mnt/second")).write(FileDisk.at(logs(1)));

        assertThat(moldau("recover", broker, "--execute")).isOne();
        assertThat(console.err()).contains("has also used /mnt/second");
    }

    @Test
    void noQuorumIsFormedBesideARunningVoter() throws IOException {
        try (ServerSocket voter = new ServerSocket(0, 1, InetAddress.getAllByName("127.0.0.1")[0])) {
            Path first = broker(1, "ours", "quorum.voters=1@127.0.0.1:9091,2@127.0.0.1:" + voter.getLocalPort());

            assertThat(moldau("recover", first, "--execute", "--allow-missing")).isOne();
        }
        assertThat(console.err()).contains("voter 2 accepts connections");
        assertThat(logs(1).resolve(QuorumLog.NAME)).doesNotExist();
    }

    @Test
    void aQuorumIsFormedOnlyWhenNoVoterIsLeftOutUnknowingly() throws IOException {
        Path first = broker(1, "ours", VOTERS);
        Path inventory = directory.resolve("2.inventory");
        assertThat(moldau("recover", "inventory", broker(2, "ours", VOTERS), inventory))
                .isZero();

        assertThat(moldau("recover", first, "--execute")).isOne();
        assertThat(console.out()).contains("MISSING: Broker 2");
        assertThat(logs(1).resolve(QuorumLog.NAME)).doesNotExist();
        assertThat(moldau("recover", inventory)).isOne();
        assertThat(console.err()).contains("give the server.properties");

        assertThat(moldau("recover", first, inventory, "--execute"))
                .as(console.err())
                .isZero();

        Path backup = directory.resolve("backup");
        assertThat(backUp(first, backup)).containsKey("/brokers/topics/orders/partitions/0/state");
        assertThat(Files.getPosixFilePermissions(backup)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(moldau("recover", first, "--execute", "--allow-missing")).isZero();
    }

    @Test
    void aRestoreKeepsWhatItReplacesAndRefusesWrongFiles() throws IOException {
        Path broker = broker(1, "ours", "quorum.voters=1@127.0.0.1:9091");
        Path backup = directory.resolve("backup");
        moldau("recover", broker, "--execute");
        backUp(broker, backup);
        byte[] log = Files.readAllBytes(logs(1).resolve(QuorumLog.NAME));
        Path cut = Files.write(directory.resolve("cut"), Arrays.copyOf(Files.readAllBytes(backup), 100));
        MetadataBackup theirs = RecoveryFile.backupOf(
                Map.of(StorePaths.CLUSTER_ID, StoreTree.node(ClusterIdNode.encode("theirs"), 0)), 0);
        Path foreign = Files.write(directory.resolve("foreign"), RecoveryFile.BACKUP.encode(theirs));

        assertThat(moldau("metadata", "restore", cut, broker, "--execute")).isOne();
        assertThat(console.err()).contains("damaged").doesNotContain("defect");
        assertThat(moldau("metadata", "restore", foreign, broker, "--execute")).isOne();
        assertThat(console.err()).contains("the backup is of cluster theirs");
        assertThat(moldau("metadata", "backup", foreign, broker)).isOne();
        assertThat(console.err()).contains("is a backup of cluster theirs");
        assertThat(moldau("metadata", "restore", backup, broker)).isZero();
        assertThat(logs(1).resolve(QuorumLog.NAME)).hasBinaryContent(log);

        Files.createDirectory(logs(1).resolve("newer-0"));
        assertThat(moldau("metadata", "restore", backup, broker, "--execute")).isZero();
        assertThat(logs(1)).isDirectoryContaining("glob:**/metadata-replaced-*.backup");
        assertThat(backUp(broker, backup)).containsKeys("/brokers/topics/orders", "/brokers/topics/newer");
    }

    @Test
    void aRunningBrokerAndMistakenFilesAreRefused() throws IOException {
        Path broker = broker(1, "ours", "quorum.voters=1@127.0.0.1:9091");
        String properties = Files.readString(broker);

        assertThat(moldau("recover", "inventory", broker, broker)).isOne();
        assertThat(console.err()).contains("exists and is something else");
        assertThat(broker).hasContent(properties);
        assertThat(moldau("recover", Files.writeString(directory.resolve("notes"), "hello")))
                .isOne();
        assertThat(console.err()).contains("neither a broker's properties nor an inventory");

        DirectoryLock running = FileDisk.at(logs(1)).lock(".lock");
        try (running) {
            assertThat(moldau("recover", broker, "--execute")).isOne();
            assertThat(console.err()).contains("Stop the broker");
        }
    }

    @Test
    void confirmShowsWhatRetentionWouldDeleteBeforeItMay() {
        FakeAdmin admin = new FakeAdmin().topic("orders", 1).topic("fine", 1);
        admin.configs.of(ConfigResource.topic("fine")).put("cleanup.policy", "delete");
        Map<String, String> settings = admin.configs.of(ConfigResource.topic("orders"));
        settings.putAll(Map.of(TopicConfig.UNCONFIRMED, "true", "cleanup.policy", "delete", "retention.ms", "1000"));
        admin.logs.segments.put(
                new TopicPartition("orders", 0),
                List.of(segment(0, 10, 3_000), segment(10, 30, 4_500), segment(30, 35, 100)));

        assertThat(confirm(admin)).contains("DELETES 10 offsets", "dry run").doesNotContain("fine");
        settings.put("retention.bytes", "100");
        settings.put("retention.ms", "-1");
        assertThat(confirm(admin, "--all")).contains("DELETES 30 offsets");
        assertThat(settings).containsKey(TopicConfig.UNCONFIRMED);

        assertThat(confirm(admin, "orders", "--execute")).contains("Confirmed topic orders.");
        assertThat(settings).doesNotContainKey(TopicConfig.UNCONFIRMED);
    }

    @Test
    void confirmRefusesLimitsWhoseEffectOnAnUnreadBucketIsUnknown() {
        FakeAdmin admin = new FakeAdmin().topic("orders", 1);
        Map<String, String> settings = admin.configs.of(ConfigResource.topic("orders"));
        settings.putAll(Map.of(TopicConfig.UNCONFIRMED, "true", "cleanup.policy", "delete", "retention.ms", "1000"));
        admin.logs.segments.put(
                new TopicPartition("orders", 0),
                List.of(new SegmentDescription(0, 300, 0, -1, -1, "BUCKET_UNREAD", -1, -1), segment(300, 310, 4_500)));

        assertThat(confirm(admin)).contains("UNKNOWN", "300 offsets").doesNotContain("nothing yet");
        FakeConsole console = new FakeConsole();
        InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(5_000));
        assertThat(console.run(c -> new RecoverConfirm(c, given -> admin, clock), "--all", "--execute"))
                .isOne();
        assertThat(console.err()).contains("orders", "bucket", "retention.ms=-1");
        assertThat(settings).containsKey(TopicConfig.UNCONFIRMED);

        settings.put("retention.ms", "-1");
        assertThat(confirm(admin, "orders", "--execute")).contains("Confirmed topic orders.");
    }

    @Test
    void confirmRefusesLimitsWhileAPartitionHasNoLeader() {
        FakeAdmin admin = new FakeAdmin().topic("orders", 3);
        Map<String, String> settings = admin.configs.of(ConfigResource.topic("orders"));
        settings.putAll(Map.of(TopicConfig.UNCONFIRMED, "true", "cleanup.policy", "delete", "retention.ms", "1000"));
        admin.logs.segments.put(new TopicPartition("orders", 0), List.of(segment(0, 10, 3_000)));
        admin.logs.segments.put(new TopicPartition("orders", 1), List.of(segment(0, 10, 3_000)));

        FakeConsole console = new FakeConsole();
        InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(5_000));
        assertThat(console.run(c -> new RecoverConfirm(c, given -> admin, clock), "--all", "--execute"))
                .isOne();
        assertThat(console.err()).contains("orders", "without a leader");
        assertThat(settings).containsKey(TopicConfig.UNCONFIRMED);

        settings.put("retention.ms", "-1");
        assertThat(confirm(admin, "orders", "--execute")).contains("Confirmed topic orders.");
    }

    private static SegmentDescription segment(long base, long end, long newestMs) {
        return new SegmentDescription(base, end, 100, newestMs, newestMs, "NO_LIMITS", -1, -1);
    }

    private static String confirm(FakeAdmin admin, String... arguments) {
        FakeConsole console = new FakeConsole();
        InstantSource clock = InstantSource.fixed(Instant.ofEpochMilli(5_000));
        assertThat(console.run(c -> new RecoverConfirm(c, settings -> admin, clock), arguments))
                .isZero();
        return console.out();
    }
}
