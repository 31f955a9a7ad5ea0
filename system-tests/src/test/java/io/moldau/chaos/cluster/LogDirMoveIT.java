package io.moldau.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.chaos.traffic.Traffic;
import io.moldau.config.LogMoveConfig;
import io.moldau.process.BrokerKind;
import io.moldau.process.BrokerProcess;
import io.moldau.process.ClassPaths;
import io.moldau.process.Cluster;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.process.MoldauCommand;
import io.moldau.process.Ports;
import io.moldau.process.ZooKeeperView;
import io.moldau.protocol.runtime.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The only replica of a partition moves between the log directories a, b and c of its broker under load, and no
 * acknowledged record is lost or doubled.
 */
@Tag("chaos")
class LogDirMoveIT {

    private static final long SEED = TestSeed.get();
    private static final int RECORDS_PER_SECOND = 300;
    private static final int MAX_ATTEMPTS = 5;
    private static final long NO_LIMIT = Long.MAX_VALUE;

    /** A fraction of what the producer writes. */
    private static final long SLOW = 100_000;

    private static final TopicPartition MOVED = new TopicPartition("moved", 0);

    private final String address = "127.0.0.1:" + Ports.free();
    private final Cluster cluster = Cluster.start("LogDirMove", this::configure, 1);
    private final ClusterView view =
            new ClusterView("LogDirMoveIT", Admin.create(Map.<String, Object>of("bootstrap.servers", address)));
    private Traffic traffic;
    private int runs;

    /** Clients have the same address for each broker that takes the directories over. */
    private void configure(BrokerProcess broker) {
        broker.with("listeners", "PLAINTEXT://" + broker.bootstrap() + ",CLIENTS://" + address)
                .with("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CLIENTS:PLAINTEXT")
                .with("log.dirs", directories(broker, "a", "b", "c"))
                .with("log.segment.bytes", "100000")
                .with("log.segment.delete.delay.ms", "200");
    }

    private static String directories(BrokerProcess broker, String... names) {
        return String.join(
                ",",
                Stream.of(names)
                        .map(name -> broker.directory().resolve(name).toString())
                        .toList());
    }

    private String path(String name) {
        return directories(broker(), name);
    }

    private BrokerProcess broker() {
        return cluster.broker(1);
    }

    @BeforeEach
    void startTraffic() throws Exception {
        assertThat(move(MOVED, "a")).isEqualTo("UnknownTopicOrPartitionException");
        view.create(MOVED.topic(), List.of(1), Map.of());
        traffic = Traffic.on(MOVED.topic(), 1, address, RECORDS_PER_SECOND, SEED);
        while (traffic.acknowledged() < 500) {
            traffic.awaitProgress();
        }
        assertThat(onDisk()).containsExactly("a/log");
    }

    @AfterEach
    void stop() throws InterruptedException {
        try (cluster;
                view) {
            assertThat(broker().isAlive()).isTrue();
            traffic.awaitProgress();
            System.out.println("LogDirMoveIT: " + traffic.finish(address));
            broker().assertNoDefect();
        }
    }

    private String move(TopicPartition partition, String directory) throws InterruptedException {
        var replica = new TopicPartitionReplica(partition.topic(), partition.partition(), 1);
        try {
            view.admin()
                    .alterReplicaLogDirs(Map.of(replica, path(directory)))
                    .all()
                    .get();
            return "done";
        } catch (ExecutionException e) {
            return Objects.requireNonNull(e.getCause()).getClass().getSimpleName();
        }
    }

    private void throttle(long bytesPerSecond) {
        var resource = new ConfigResource(ConfigResource.Type.BROKER, "1");
        var rate = new AlterConfigOp(
                new ConfigEntry(LogMoveConfig.RATE, Long.toString(bytesPerSecond)), AlterConfigOp.OpType.SET);
        ClusterView.await(
                "the throttle",
                () -> view.admin()
                                .incrementalAlterConfigs(Map.of(resource, List.of(rate)))
                                .all()
                                .get()
                        == null);
    }

    /** What the directories have of the partition, such as {@code a/log}, {@code a/marker} and {@code b/future}. */
    private Set<String> onDisk() throws IOException {
        Set<String> found = new TreeSet<>();
        for (String directory : List.of("a", "b", "c")) {
            try (Stream<Path> entries = Files.list(Path.of(path(directory)))) {
                entries.map(entry -> entry.getFileName().toString())
                        .filter(name -> name.contains(MOVED.toString()) && !name.endsWith(".tmp"))
                        .map(name -> name.equals(MOVED.toString())
                                ? "log"
                                : name.startsWith(".") ? "marker" : name.replaceAll(".*-", ""))
                        .forEach(kind -> found.add(directory + "/" + kind));
            }
        }
        return found;
    }

    /** Looks without a pause: a step of the switch takes milliseconds. */
    private void awaitOnDisk(Predicate<Set<String>> state) {
        Awaitility.await("a step of the move")
                .atMost(Limits.HANG)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofNanos(1))
                .until(this::onDisk, state);
    }

    private void awaitIn(String directory) {
        awaitOnDisk(found ->
                found.stream().filter(each -> !each.endsWith("delete")).toList().equals(List.of(directory + "/log")));
    }

    /** What DescribeLogDirs shows, in the same form. */
    private Set<String> described() throws Exception {
        Set<String> found = new TreeSet<>();
        Objects.requireNonNull(view.admin()
                        .describeLogDirs(List.of(1))
                        .allDescriptions()
                        .get()
                        .get(1))
                .forEach((path, directory) -> {
                    var replica = directory.replicaInfos().get(MOVED);
                    if (replica != null) {
                        found.add(Path.of(path).getFileName()
                                + (replica.isFuture() ? "/future" : "/log")
                                + (replica.offsetLag() > 0 ? " lags" : ""));
                    }
                });
        return found;
    }

    private void awaitCopiedSegments() {
        ClusterView.await(
                "two segments in the copy",
                () -> view.admin().describeLogDirs(List.of(1)).allDescriptions().get().values().stream()
                        .flatMap(directories -> directories.values().stream())
                        .map(directory -> directory.replicaInfos().get(MOVED))
                        .anyMatch(replica -> replica != null && replica.isFuture() && replica.size() > 250_000));
    }

    @Test
    void aKillAtEachStep() throws Exception {
        String from = "a";
        String to = "b";
        for (String step : List.of("TO/future", "FROM/marker", "TO/log", "FROM/delete")) {
            boolean isHit = false;
            for (int attempt = 0; !isHit && attempt < MAX_ATTEMPTS; attempt++) {
                String awaited = step.replace("FROM", from).replace("TO", to);
                Set<String> end = Set.of(to + "/log");
                throttle(step.equals("TO/future") ? SLOW : NO_LIMIT);
                assertThat(move(MOVED, to)).isEqualTo("done");
                if (step.equals("TO/future")) {
                    awaitCopiedSegments();
                }
                awaitOnDisk(found -> found.contains(awaited) || found.equals(end));
                broker().kill9();
                Set<String> killed = onDisk();
                System.out.println("LogDirMoveIT: killed with " + killed);
                isHit = killed.contains(awaited) && (step.equals("FROM/delete") || killed.contains(from + "/log"));

                broker().start();
                throttle(NO_LIMIT);
                awaitOnDisk(end::equals);
                traffic.awaitProgress();
                String left = from;
                from = to;
                to = left;
            }
            assertThat(isHit).as("a kill at " + step).isTrue();
        }
        assertThat(broker().output()).doesNotContain("may lack", "set aside", "vanished");
    }

    private void replaceBy(BrokerKind kind, boolean killed) throws Exception {
        if (killed) {
            broker().kill9();
            var store = new ZooKeeperView(cluster.zooKeeper());
            ClusterView.await("the end of its session", () -> store.brokers().isEmpty());
        } else {
            broker().stop();
        }
        cluster.add(kind, 1, broker -> {
            configure(broker);
            if (kind == BrokerKind.KAFKA) {
                // Kafka takes a directory offline if the flush of a rolled segment comes after the end of a move.
                broker.without("log.segment.bytes");
            }
        });
        traffic.awaitProgress();
    }

    @Test
    void kafkaAndMoldauFinishEachOthersMoves() throws Exception {
        String to = "a";
        for (boolean killed : List.of(true, false)) {
            for (BrokerKind next : List.of(BrokerKind.KAFKA, BrokerKind.MOLDAU)) {
                String from = to;
                to = from.equals("a") ? "b" : "a";
                throttle(SLOW);
                assertThat(move(MOVED, "c")).isEqualTo("done");
                assertThat(move(MOVED, to)).isEqualTo("done");
                assertThat(move(MOVED, "d")).isEqualTo("LogDirNotFoundException");
                awaitCopiedSegments();
                assertThat(described()).containsExactlyInAnyOrder(from + "/log", to + "/future lags");

                replaceBy(next, killed);
                throttle(NO_LIMIT);

                awaitIn(to);
                traffic.awaitProgress();
            }
        }
    }

    private String apache(String version, String... options) {
        List<String> command = new ArrayList<>(
                List.of("org.apache.kafka.tools.reassign.ReassignPartitionsCommand", "--bootstrap-server", address));
        command.addAll(List.of(options));
        Path directory = broker().directory();
        JavaProcess tool = JavaProcess.start(
                "kafka-reassign-partitions",
                directory.resolve("reassign-" + ++runs + ".out"),
                List.of("-Xmx128m", Log4j.option(directory)),
                ClassPaths.kafkaTools(version),
                command);
        assertThat(tool.awaitExit(Limits.HANG)).as(tool::tail).isZero();
        // Without the lines of its log, and the settings that they list.
        return tool.output()
                .lines()
                .filter(line -> !line.matches("(\\d{4}-|\\[\\d{4}-|\\s|SLF4J).*"))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private String ours(String... options) {
        return MoldauCommand.run(
                0,
                Stream.concat(Stream.of("kafka-reassign-partitions", "--bootstrap-server", address), Stream.of(options))
                        .toList());
    }

    private String file(String name, String content) throws IOException {
        return "--reassignment-json-file="
                + Files.writeString(broker().directory().resolve(name), content);
    }

    @Test
    void theReassignmentToolsMoveAndRollBack() throws Exception {
        String plan = file(
                "plan.json",
                "{\"version\":1,\"partitions\":[{\"topic\":\"moved\",\"partition\":0,\"replicas\":[1],\"log_dirs\":[\"%s\"]}]}"
                        .formatted(path("b")));
        String[] execute = {"--execute", plan, "--replica-alter-log-dirs-throttle", "1000"};
        assertThat(apache("3.9.2", execute)).endsWith(ours(execute));
        assertThat(apache("3.9.2", "--verify", plan))
                .contains("still in progress")
                .endsWith(ours("--verify", plan));
        assertThat(ours("--cancel", plan)).contains("Successfully started moving log directory to " + path("a"));
        awaitIn("a");

        String rollback = apache("4.3.1", "--execute", plan)
                .lines()
                .filter(line -> line.startsWith("{"))
                .findFirst()
                .orElseThrow();
        assertThat(rollback).contains(path("a"));
        awaitIn("b");
        apache("4.3.1", "--execute", file("rollback.json", rollback));
        awaitIn("a");
    }

    @Test
    void aDrainedDirectoryLeavesLogDirs() throws Exception {
        view.admin()
                .createTopics(List.of(new NewTopic("many", 9, (short) 1)))
                .all()
                .get();
        view.awaitInSync("many", 1);

        String drained = MoldauCommand.run(
                address, 0, "broker", "drain", "1", "--log-dir", path("a"), "--throttle", "2M", "--execute");
        System.out.println(drained);
        view.admin()
                .createTopics(List.of(new NewTopic("later", 6, (short) 1)))
                .all()
                .get();
        view.awaitInSync("later", 1);
        assertThat(move(MOVED, "a")).isEqualTo("InvalidReplicaAssignmentException");
        assertThat(traffic.failures()).isEmpty();
        assertThat(view.leaderEpoch(MOVED)).isZero();
        assertThat(MoldauCommand.run(
                        address,
                        0,
                        "query",
                        "--format",
                        "csv",
                        "select log_dir, replicas, future_replicas from log_dirs"))
                .contains(path("a") + ",0,0");
        MoldauCommand.run(address, 0, "broker", "undrain", "1", "--log-dir", path("a"), "--execute");
        assertThat(MoldauCommand.run(address, 0, "job", "list", "--all")).contains("move-1-");
        MoldauCommand.run(address, 0, "broker", "drain", "1", "--log-dir", path("a"), "--execute");

        broker().stop();
        broker().with("log.dirs", directories(broker(), "b", "c")).start();

        view.awaitInSync("many", 1);
        view.awaitInSync("later", 1);
        throttle(SLOW);
        assertThat(broker().output()).doesNotContain("may lack", "set aside", "vanished", "ignored");
    }
}
