package io.moldau.cli.placement;

import static io.moldau.config.LogMoveConfig.CORDONED;
import static io.moldau.config.LogMoveConfig.RATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.admin.ConfigResource;
import io.moldau.admin.LogDirDescription;
import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.cli.FakeConsole;
import io.moldau.cli.common.ClusterOptions.AdminFactory;
import io.moldau.cli.common.Console;
import io.moldau.cli.kafka.KafkaReassignPartitions;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.report.FakeAdmin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that move replicas between the log directories /a, /b and /c of broker 1. */
class LogDirCommandsTest {

    private static final long MIB = 1 << 20;

    private FakeConsole console = new FakeConsole();
    private final FakeAdmin admin = new FakeAdmin();
    private final Map<String, String> settings = admin.configs.of(ConfigResource.broker(1));
    private final List<String> whileMoving = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private Runnable onPause = admin.logs::finishMoves;

    @TempDir
    Path temporary;

    @BeforeEach
    void fillBroker() {
        admin.topic("t", 4);
        settings.put("zookeeper.connect", "there:2181");
        for (String path : List.of("/a", "/b", "/c")) {
            admin.logs.directories.add(new LogDirDescription(1, path, true, 1_000 * MIB, 500 * MIB, new TreeMap<>()));
        }
        put(0, 0, 300);
        put(0, 1, 100);
        put(0, 2, 100);
        put(1, 3, 50);
    }

    private void put(int directory, int partition, long mib) {
        admin.logs
                .directories
                .get(directory)
                .replicas()
                .put(new TopicPartition("t", partition), new ReplicaLog(mib * MIB, 0, false));
    }

    /** The partitions of each directory; a star marks a copy. */
    private List<String> layout() {
        return admin.logs.directories.stream()
                .map(directory -> String.join(
                        " ",
                        directory.replicas().entrySet().stream()
                                .map(log -> log.getKey().partition()
                                        + (log.getValue().future() ? "*" : ""))
                                .toList()))
                .toList();
    }

    private void pause(Duration duration) {
        now = now.plus(duration);
        whileMoving.add(settings.get(CORDONED) + " " + settings.get(RATE));
        onPause.run();
    }

    private int run(BiFunction<Console, AdminFactory, Callable<Integer>> command, String... arguments) {
        console = new FakeConsole();
        return console.run(c -> command.apply(c, servers -> admin), arguments);
    }

    private int drain(String... arguments) {
        return run((c, a) -> new BrokerDrain(c, a, () -> now, this::pause), arguments);
    }

    private int undrain(String... arguments) {
        return run((c, a) -> new BrokerUndrain(c, a, () -> now, this::pause), arguments);
    }

    private int reassign(String... arguments) {
        return run((c, a) -> new PartitionReassign(c, a, () -> now, this::pause), arguments);
    }

    private String file(int partition, String logDirs) throws IOException {
        String plan =
                "{\"version\":1,\"partitions\":[{\"topic\":\"t\",\"partition\":%d,\"replicas\":[1],\"log_dirs\":%s}]}";
        return Files.writeString(temporary.resolve("plan.json"), plan.formatted(partition, logDirs))
                .toString();
    }

    @Test
    void thePreviewChangesNothing() {
        assertThat(drain("1", "--log-dir", "/a/")).isZero();

        assertThat(console.out()).isEqualTo("""
                TOPIC  PARTITION  FROM-DIR  TO-DIR  BYTES
                t      0          /a        /c      314572800
                t      1          /a        /b      104857600
                t      2          /a        /b      104857600
                """);
        assertThat(console.err())
                .isEqualTo("This is a dry run: 3 replicas, 500 MiB to copy; --execute cordons /a and begins.\n");
        assertThat(layout()).containsExactly("0 1 2", "3", "");
        assertThat(settings).doesNotContainKey(CORDONED);
    }

    @Test
    void aDrainCordonsThrottlesAndTakesALateReplicaAsWell() {
        settings.put(CORDONED, "/gone");
        onPause = () -> {
            admin.logs.finishMoves();
            put(0, 9, 1);
            onPause = admin.logs::finishMoves;
        };

        assertThat(drain("1", "--log-dir", "/a", "--throttle", "1M", "--execute"))
                .isZero();

        assertThat(layout()).containsExactly("", "1 2 3 9", "0");
        assertThat(whileMoving).containsOnly("/a " + MIB);
        assertThat(settings).doesNotContainKey(RATE);
        assertThat(console.err())
                .startsWith("0 of 3 replicas moved, 0 bytes of 500 MiB copied\n")
                .endsWith("remove the directory from log.dirs, and start the broker again.\n");
    }

    @Test
    void aSecondRunWaitsForTheSameMovesAndRemovesTheThrottle() {
        drain("1", "--log-dir", "/a", "--throttle", "1M", "--execute", "--no-wait");
        assertThat(layout()).containsExactly("0 1 2", "1* 2* 3", "0*");
        settings.remove("zookeeper.connect");

        assertThat(drain("1", "--log-dir", "/a", "--execute")).isZero();

        assertThat(layout()).containsExactly("", "1 2 3", "0");
        assertThat(whileMoving).containsExactly("/a " + MIB);
        assertThat(settings).doesNotContainKey(RATE);
        assertThat(console.err()).contains("If the directory has __cluster_metadata-02181");
    }

    @Test
    void aMoveIntoTheDirectoryIsCancelledAndACordonedOneTakesNothing() {
        settings.put(CORDONED, "/c");
        admin.logs.move(1, Map.of(new TopicPartition("t", 3), "/a")).join();
        put(0, 0, 200);

        assertThat(drain("1", "--log-dir", "/a", "--execute")).isZero();

        assertThat(layout()).containsExactly("", "0 1 2 3", "");
        assertThat(settings).containsEntry(CORDONED, "/c,/a");
    }

    @Test
    void aDrainThatCannotEndDoesNotBegin() {
        assertThat(drain("1", "--log-dir", "/d", "--execute")).isOne();
        assertThat(console.err()).contains("has no log directory /d; it has /a, /b, /c");
        assertThat(drain("2", "--log-dir", "/a", "--execute")).isOne();
        assertThat(console.err()).contains("broker 2 is not running");
        assertThat(drain("1", "--log-dir", "/a", "--leaders-only")).isOne();
        put(0, 0, 600);
        assertThat(drain("1", "--log-dir", "/a", "--execute")).isOne();
        assertThat(console.err()).contains("no other log directory has room for t-0");
        admin.logs.directories.add(new LogDirDescription(1, "/e", false, -1, -1, new TreeMap<>()));
        assertThat(drain("1", "--log-dir", "/b", "--execute")).isOne();
        assertThat(console.err()).contains("/e of broker 1 is offline");

        assertThat(layout()).containsExactly("0 1 2", "3", "", "");
        assertThat(settings).doesNotContainKey(CORDONED);
    }

    @Test
    void aRelativePathMustNameOneDirectory() {
        admin.logs.directories.add(new LogDirDescription(1, "/disk/a", true, 1_000 * MIB, 500 * MIB, new TreeMap<>()));

        assertThat(drain("1", "--log-dir", "a", "--execute")).isOne();

        assertThat(console.err()).contains("a may be any of /a, /disk/a");
        assertThat(settings).doesNotContainKey(CORDONED);
        assertThat(drain("1", "--log-dir", "disk/a")).isZero();
        assertThat(console.err()).contains("cordons /disk/a");
    }

    @Test
    void aFileWithAWrongDirectoryChangesNothing() throws IOException {
        String entry = "{\"topic\":\"t\",\"partition\":%d,\"replicas\":[1],\"log_dirs\":[\"%s\"]}";
        String plan = "{\"partitions\":[" + entry.formatted(0, "/b") + "," + entry.formatted(1, "/c/") + "]}";
        String file = Files.writeString(temporary.resolve("plan.json"), plan).toString();

        for (String option : List.of("--dry-run", "--throttle=1k")) {
            assertThat(reassign("--from-file", file, option)).isOne();
            assertThat(console.err()).contains("broker 1 has no log directory /c/; it has /a, /b, /c");
        }

        assertThat(layout()).containsExactly("0 1 2", "3", "");
        assertThat(settings).doesNotContainKey(RATE);
    }

    @Test
    void aRefusedMoveLeavesNoThrottle() throws IOException {
        admin.logs.cordoned.add("/c");

        assertThat(reassign("--from-file", file(1, "[\"/c\"]"), "--throttle=1k"))
                .isOne();

        assertThat(console.err()).contains("refused to move 1 of 1");
        assertThat(settings).doesNotContainKey(RATE);
    }

    @Test
    void aMoveThatFailsFailsTheDrain() {
        onPause = () -> {
            admin.logs.directories.get(2).replicas().clear();
            admin.logs.finishMoves();
        };

        assertThat(drain("1", "--log-dir", "/a", "--throttle", "1M", "--execute"))
                .isOne();

        assertThat(console.err()).contains("t-0 on broker 1 is not in /c", "1 of 3 moves have failed");
        assertThat(console.err()).contains("/a of broker 1 stays cordoned", "undrain 1 --log-dir /a --execute");
        assertThat(settings).doesNotContainKey(RATE);
    }

    @Test
    void undrainLiftsTheCordonAndGivesAShare() {
        drain("1", "--log-dir", "/a", "--execute");

        assertThat(undrain("1", "--log-dir", "/a", "--execute")).isZero();

        assertThat(layout()).containsExactly("1", "2 3", "0");
        assertThat(settings).containsEntry(CORDONED, "");
        undrain("1", "--log-dir", "/a");
        assertThat(console.err()).contains("0 replicas");
    }

    @Test
    void reassignFollowsTheLogDirectoriesOfAFile() throws IOException {
        assertThat(reassign("--from-file", file(1, "[\"/c\"]"))).isZero();
        assertThat(layout()).containsExactly("0 2", "3", "1");

        assertThat(reassign("--from-file", file(1, "[\"/a\",\"any\"]"))).isOne();
        assertThat(console.err()).contains("log_dirs of t-1 must have a path or \"any\" for each of the replicas [1]");
    }

    @Test
    void kafkasToolStartsVerifiesAndCancels() throws IOException {
        String option = "--reassignment-json-file=" + file(1, "[\"/c\"]");

        run(KafkaReassignPartitions::new, "--execute", option, "--replica-alter-log-dirs-throttle", "9");
        assertThat(console.out()).contains("throttle limit was set to 9 B/s", "to /c for replica t-1 with broker 1");
        admin.partitions.reassignments().join();
        run(KafkaReassignPartitions::new, "--verify", option);
        assertThat(console.out()).endsWith("Reassignment of replica t-1-1 is still in progress.\n");
        assertThat(settings).containsEntry(RATE, "9");

        run(KafkaReassignPartitions::new, "--cancel", option);
        assertThat(layout()).containsExactly("0 1 2", "3", "");
        assertThat(settings).doesNotContainKey(RATE);
        run(KafkaReassignPartitions::new, "--verify", option);
        assertThat(console.out()).contains("t-1 on broker 1 is not being moved from log dir /a to /c.");

        admin.logs.directories.get(0).replicas().clear();
        assertThat(run(KafkaReassignPartitions::new, "--execute", option, "--timeout", "0"))
                .isOne();
        assertThat(console.out()).contains("Timed out before log directory move could be started for: t-1-1");
    }
}
