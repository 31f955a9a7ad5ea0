package io.moldau.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import io.moldau.process.Host;
import io.moldau.process.JavaProcess;
import io.moldau.process.Limits;
import io.moldau.process.Log4j;
import io.moldau.process.Ports;
import io.moldau.process.ZooKeeperProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Three brokers with the same JVM options and their default timeouts, which all start at once. */
final class ThreeBrokers implements AutoCloseable {
    enum Mode {
        MOLDAU_QUORUM,
        MOLDAU_ZOOKEEPER,
        /** Apache Kafka 4.3.1; each process is a broker and a controller. */
        KAFKA_KRAFT
    }

    static final List<Integer> IDS = List.of(0, 1, 2);
    private static final List<String> JVM_OPTIONS = Stream.concat(
                    Stream.of("@../config/jvm.options", "-Xms64M", "-Xmx1G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20"),
                    Stream.ofNullable(System.getProperty("moldau.broker.options")))
            .toList();

    private final Mode mode;
    private final Path directory;
    private final List<String> addresses = freeAddresses();
    private final List<String> controllers = freeAddresses();
    private final Map<Integer, JavaProcess> running = new TreeMap<>();
    private @Nullable ZooKeeperProcess zooKeeper;

    /** Formats the directories, which KRaft needs before its start. */
    ThreeBrokers(Mode mode) throws IOException {
        this.mode = mode;
        this.directory = BrokerFixture.freshDirectory("QuorumCost-" + mode);
        if (mode == Mode.KAFKA_KRAFT) {
            String clusterId = Uuid.randomUuid().toString();
            for (int id : IDS) {
                JavaProcess tool = kafka(id, "kafka.tools.StorageTool", "format", "-t", clusterId, "-c");
                assertThat(tool.awaitExit(Limits.HANG)).as(tool::tail).isZero();
            }
        }
    }

    private static List<String> freeAddresses() {
        return IDS.stream().map(id -> "127.0.0.1:" + Ports.free()).toList();
    }

    /** Starts all processes, and does not wait for the brokers. */
    void launchAll() throws IOException {
        zooKeeper = mode == Mode.MOLDAU_ZOOKEEPER ? ZooKeeperProcess.start(directory) : null;
        for (int id : IDS) {
            launch(id);
        }
    }

    void launch(int id) throws IOException {
        running.put(
                id,
                mode == Mode.KAFKA_KRAFT
                        ? kafka(id, "kafka.Kafka")
                        : BrokerKind.MOLDAU.launch(Host.LOCAL, home(id), settings(id), JVM_OPTIONS));
    }

    private JavaProcess kafka(int id, String... command) throws IOException {
        return JavaProcess.start(
                "KRaft",
                home(id).resolve("broker.out"),
                Stream.concat(JVM_OPTIONS.stream(), Stream.of(Log4j.warnings(home(id))))
                        .toList(),
                ClassPaths.kafkaTools("4.3.1"),
                Stream.concat(Stream.of(command), Stream.of(settings(id).toString()))
                        .toList());
    }

    private Path settings(int id) throws IOException {
        List<String> lines =
                new ArrayList<>(List.of("log.dirs=" + home(id).resolve("data"), "auto.leader.rebalance.enable=false"));
        String listeners = "listeners=PLAINTEXT://" + address(id);
        if (mode == Mode.KAFKA_KRAFT) {
            lines.addAll(List.of(
                    "node.id=" + id,
                    listeners + ",CONTROLLER://" + controllers.get(id),
                    "process.roles=broker,controller",
                    "controller.listener.names=CONTROLLER",
                    "controller.quorum.voters=" + voters(controllers)));
        } else {
            lines.addAll(List.of(
                    "broker.id=" + id,
                    listeners,
                    zooKeeper == null
                            ? "quorum.voters=" + voters(addresses)
                            : "zookeeper.connect=" + zooKeeper.connect()));
        }
        return Files.write(Files.createDirectories(home(id)).resolve("server.properties"), lines);
    }

    private static String voters(List<String> addresses) {
        return IDS.stream().map(id -> id + "@" + addresses.get(id)).collect(Collectors.joining(","));
    }

    private Path home(int id) {
        return directory.resolve("broker-" + id);
    }

    String address(int id) {
        return addresses.get(id);
    }

    String bootstrap() {
        return String.join(",", addresses);
    }

    /** Of all processes, ZooKeeper among them. */
    List<Long> pids() {
        return Stream.concat(
                        running.values().stream().map(JavaProcess::pid),
                        Stream.ofNullable(zooKeeper).map(ZooKeeperProcess::pid))
                .toList();
    }

    long pid(int id) {
        return Objects.requireNonNull(running.get(id)).pid();
    }

    void pause(int id) {
        Objects.requireNonNull(running.get(id)).signal("STOP");
    }

    void kill9(int id) {
        Objects.requireNonNull(running.remove(id)).kill9();
    }

    @Override
    public void close() throws IOException {
        running.values().forEach(JavaProcess::kill9);
        if (zooKeeper != null) {
            zooKeeper.close();
        }
        for (int id : IDS) {
            Utils.delete(home(id).resolve("data").toFile());
        }
    }
}
