package io.moldau.bench;

import io.moldau.plugin.OwnPlugins;
import io.moldau.process.BrokerFixture;
import io.moldau.process.BrokerKind;
import io.moldau.process.ClassPaths;
import io.moldau.process.Host;
import io.moldau.process.JavaProcess;
import io.moldau.process.KraftBroker;
import io.moldau.process.Ports;
import io.moldau.process.ZooKeeperProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Up to three brokers with the same JVM options and their default timeouts, which all start at once. */
final class ThreeBrokers implements AutoCloseable {
    enum Mode {
        MOLDAU_QUORUM,
        MOLDAU_ZOOKEEPER,
        /** Apache Kafka 4.3.1; each process is a broker and a controller. */
        KAFKA_KRAFT,
        /** Apache Kafka 3.9.2. */
        KAFKA_ZOOKEEPER;

        boolean hasZooKeeper() {
            return this == MOLDAU_ZOOKEEPER || this == KAFKA_ZOOKEEPER;
        }
    }

    static final List<Integer> IDS = List.of(0, 1, 2);

    /** Gives all brokers the options of Kafka's start script, in place of those of Moldau's. */
    private static final boolean HAS_KAFKAS_OPTIONS = Boolean.getBoolean("moldau.kafka.options");

    /** A ZooKeeper in production has long been compiled, and has cores of its own. */
    private static final String[] ZOOKEEPER_OPTIONS = {"-XX:TieredStopAtLevel=1", "-Xms512m", "-Xmx512m"};

    private final Mode mode;
    private final List<Integer> ids;
    private final Map<String, String> moreSettings;
    private final @Nullable Path checkout;
    private final Path directory;
    private final List<String> addresses = freeAddresses();
    private final List<String> controllers = freeAddresses();
    private final Map<Integer, JavaProcess> running = new TreeMap<>();
    private @Nullable ZooKeeperProcess zooKeeper;

    ThreeBrokers(Mode mode) throws IOException {
        this(mode, IDS.size(), Map.of(), null);
    }

    /**
     * Formats the directories, which KRaft needs before its start.
     *
     * @param moreSettings of each broker; its only listener has the protocol {@code security.inter.broker.protocol}
     * @param checkout another built checkout, whose Moldau and {@code jvm.options} run in place of these
     */
    ThreeBrokers(Mode mode, int count, Map<String, String> moreSettings, @Nullable Path checkout) throws IOException {
        this.mode = mode;
        this.ids = IDS.subList(0, count);
        this.moreSettings = moreSettings;
        this.checkout = checkout;
        this.directory = BrokerFixture.freshDirectory("bench-" + mode + (checkout == null ? "" : "-baseline"));
        if (mode == Mode.KAFKA_KRAFT) {
            Uuid clusterId = Uuid.randomUuid();
            for (int id : ids) {
                KraftBroker.format(home(id), settings(id), jvmOptions(), clusterId);
            }
        }
    }

    private static List<String> freeAddresses() {
        return IDS.stream().map(id -> "127.0.0.1:" + Ports.free()).toList();
    }

    /** Starts all processes, and does not wait for the brokers. */
    void launchAll() throws IOException {
        zooKeeper = mode.hasZooKeeper() ? ZooKeeperProcess.start(directory, "", ZOOKEEPER_OPTIONS) : null;
        for (int id : ids) {
            launch(id);
        }
    }

    void launch(int id) throws IOException {
        running.put(
                id,
                switch (mode) {
                    case KAFKA_KRAFT -> KraftBroker.launch(home(id), settings(id), jvmOptions());
                    case KAFKA_ZOOKEEPER ->
                        BrokerKind.launchKafka(
                                Host.LOCAL, home(id), settings(id), jvmOptions(), ClassPaths.kafka(), plugins());
                    case MOLDAU_QUORUM, MOLDAU_ZOOKEEPER ->
                        BrokerKind.launchMoldau(Host.LOCAL, home(id), settings(id), jvmOptions(), moldau(), plugins());
                });
    }

    private String plugins() {
        return moreSettings.containsKey("authorizer.class.name") ? OwnPlugins.jar() : "";
    }

    private String moldau() throws IOException {
        return checkout == null
                ? ClassPaths.moldau()
                : Files.readString(checkout.resolve("system-tests/target/moldau.classpath"))
                        .strip();
    }

    private List<String> jvmOptions() {
        List<String> options = new ArrayList<>(
                HAS_KAFKAS_OPTIONS
                        ? List.of("-Xms1G", "-XX:InitiatingHeapOccupancyPercent=35")
                        : List.of(
                                "@"
                                        + Objects.requireNonNullElse(checkout, Path.of(".."))
                                                .resolve("config/jvm.options"),
                                "-Xms64M"));
        // The start scripts of both have these.
        options.addAll(
                List.of("-Xmx1G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:+ExplicitGCInvokesConcurrent"));
        options.add("-Dmoldau.archive=use");
        Stream.ofNullable(System.getProperty("moldau.broker.options")).forEach(options::add);
        return options;
    }

    private Path settings(int id) throws IOException {
        Properties settings = new Properties();
        settings.put("log.dirs", data(id).toString());
        settings.put("auto.leader.rebalance.enable", "false");
        String listeners =
                moreSettings.getOrDefault("security.inter.broker.protocol", "PLAINTEXT") + "://" + address(id);
        if (mode == Mode.KAFKA_KRAFT) {
            settings.putAll(KraftBroker.roles(id, listeners, controllers.get(id), voters(controllers)));
        } else {
            settings.put("broker.id", Integer.toString(id));
            settings.put("listeners", listeners);
            if (zooKeeper == null) {
                settings.put("quorum.voters", voters(addresses));
            } else {
                settings.put("zookeeper.connect", zooKeeper.connect());
            }
        }
        settings.putAll(moreSettings);
        Path file = Files.createDirectories(home(id)).resolve("server.properties");
        try (OutputStream out = Files.newOutputStream(file)) {
            settings.store(out, null);
        }
        return file;
    }

    private String voters(List<String> addresses) {
        return ids.stream().map(id -> id + "@" + addresses.get(id)).collect(Collectors.joining(","));
    }

    List<Integer> ids() {
        return ids;
    }

    /** The broker's only log directory. */
    Path data(int id) {
        return home(id).resolve("data");
    }

    private Path home(int id) {
        return directory.resolve("broker-" + id);
    }

    String address(int id) {
        return addresses.get(id);
    }

    String bootstrap() {
        return String.join(",", addresses.subList(0, ids.size()));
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
        for (int id : ids) {
            Utils.delete(data(id).toFile());
        }
    }
}
