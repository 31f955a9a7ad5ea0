package io.moldau.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * One broker, Kafka or Moldau, that can restart on the same port and data directory. A broker that needs a ZooKeeper
 * and has no {@code zookeeper.connect} setting gets its own ZooKeeper, which keeps running while the broker is down.
 * Used by one thread.
 */
public final class BrokerProcess implements AutoCloseable {
    /** The key that a test removes, so that the cluster replaces a broker that hangs before its session ends. */
    public static final String HANG_TIMEOUT = "moldau.broker.hang.timeout.ms";

    private final Host host;
    private final BrokerKind kind;
    private final Path directory;
    private final int port = Ports.free();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private List<String> jvmOptions = List.of("-Xmx256m");

    /** How long a start or a clean stop may take. */
    private Duration patience = Limits.HANG;

    private @Nullable ZooKeeperProcess zooKeeper;
    private @Nullable JavaProcess process;
    private @Nullable Path release;
    private @Nullable String kafkaRelease;
    private String plugins = "";

    /**
     * Describes a broker without starting it.
     *
     * @param directory for its data, settings and output
     */
    public BrokerProcess(BrokerKind kind, Path directory) {
        this(Host.LOCAL, kind, directory);
    }

    /** Describes a broker on another host. */
    public BrokerProcess(Host host, BrokerKind kind, Path directory) {
        this.host = host;
        this.kind = kind;
        this.directory = directory.toAbsolutePath();
        settings.put("broker.id", "1");
        settings.put("listeners", "PLAINTEXT://" + bootstrap());
        settings.put("log.dirs", data().toString());
        settings.put("auto.create.topics.enable", "false");
        if (kind == BrokerKind.MOLDAU) {
            // As in the shipped file: a test waits less for a follower to leave the ISR.
            settings.put("replica.lag.time.max.ms", "10000");
            // On a busy machine a broker is silent for seconds.
            settings.put(HANG_TIMEOUT, "0");
        }
        // Five seconds after its election a controller would move the leaders that a test has just looked up.
        settings.put("auto.leader.rebalance.enable", "false");
        // Requests change threads on any machine, however few cores it has.
        settings.put("num.network.threads", "2");
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("transaction.state.log.replication.factor", "1");
        settings.put("transaction.state.log.min.isr", "1");
        // Kafka's defaults, 50 partitions and half of the heap, are more than a test needs.
        settings.put("offsets.topic.num.partitions", "5");
        settings.put("transaction.state.log.num.partitions", "5");
        settings.put("log.cleaner.dedupe.buffer.size", "4194304");
        // On a busy machine a broker sends no ping for seconds. Moldau notices a killed broker before its session ends.
        settings.put("zookeeper.session.timeout.ms", "45000");
        // Otherwise as long as a session, which is short in many tests: too short for the start on a busy machine.
        settings.put("zookeeper.connection.timeout.ms", Integer.toString(Limits.HANG_MS));
    }

    /** Adds or replaces a line of server.properties; takes effect at the next start. */
    public BrokerProcess with(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /** Removes a line of server.properties; takes effect at the next start. */
    public BrokerProcess without(String key) {
        settings.remove(key);
        return this;
    }

    /** Replaces the JVM's options (heap, collector). */
    public BrokerProcess withJvmOptions(String... options) {
        jvmOptions = List.of(options);
        return this;
    }

    /** Replaces the jars of plug-ins: Kafka has them at the end of its class path, and Moldau in {@code CLASSPATH}. */
    public BrokerProcess withPlugins(String... classPath) {
        plugins = String.join(File.pathSeparator, classPath);
        return this;
    }

    /** The next starts run the {@code moldau.jar} of another release, or with null this build again. */
    public BrokerProcess withRelease(@Nullable Path jar) {
        release = jar;
        return this;
    }

    /** If this is a Kafka broker, the next starts run another release than 3.9.2. */
    public BrokerProcess withKafka(String version) {
        kafkaRelease = kind == BrokerKind.KAFKA ? version : null;
        return this;
    }

    /** Gives the broker the threads and JVM options of its own start script, and a heap of 1 GiB: for benchmarks. */
    public BrokerProcess asInProduction() {
        settings.remove(HANG_TIMEOUT);
        settings.remove("num.network.threads");
        settings.remove("log.cleaner.dedupe.buffer.size");
        String own = kind == BrokerKind.KAFKA ? "-XX:InitiatingHeapOccupancyPercent=35" : "@../config/jvm.options";
        return withJvmOptions(
                own, "-Xms1G", "-Xmx1G", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", ClassArchive.USE_ONLY);
    }

    /**
     * Lets Kafka restart soon after a kill: unlike Moldau, it does not start while its former session lives. A shorter
     * session would end while Kafka starts on a busy machine, which ends Kafka.
     */
    public BrokerProcess withQuickRestarts() {
        return kind == BrokerKind.KAFKA ? with("zookeeper.session.timeout.ms", "5000") : this;
    }

    /** Replaces how long a start or a clean stop may take. */
    public BrokerProcess withPatience(Duration limit) {
        patience = limit;
        return this;
    }

    /** Starts a process on the present data and waits until it serves clients. */
    public BrokerProcess start() {
        if (process != null && process.isAlive()) {
            throw new IllegalStateException(this + " runs already");
        }
        if (kind.needsZooKeeper() && !settings.containsKey("zookeeper.connect")) {
            zooKeeper = ZooKeeperProcess.start(directory);
            settings.put("zookeeper.connect", zooKeeper.connect());
        }
        launch();
        awaitReady();
        return this;
    }

    /** Waits until the process serves clients. */
    public void awaitReady() {
        Readiness.await(new InetSocketAddress(host.address(), port), process(), patience);
    }

    /** Ends the process with SIGKILL. Its ZooKeeper keeps running. */
    public void kill9() {
        process().kill9();
    }

    /** Pauses the process (SIGSTOP), until {@link #resume} or a kill. */
    public void pause() {
        process().signal("STOP");
    }

    /** Resumes a paused process (SIGCONT). */
    public void resume() {
        process().signal("CONT");
    }

    /** Starts a process on the present data, and does not wait for it. */
    public JavaProcess launch() {
        if (kind == BrokerKind.KAFKA && release == null) {
            String classPath = kafkaRelease == null ? ClassPaths.kafka() : ClassPaths.kafka(kafkaRelease);
            process = BrokerKind.launchKafka(host, directory, writeSettings(), jvmOptions, classPath, plugins);
        } else {
            String classPath = release == null ? ClassPaths.moldau() : release.toString();
            process = BrokerKind.launchMoldau(host, directory, writeSettings(), jvmOptions, classPath, plugins);
        }
        return process;
    }

    /** Ends the process with SIGTERM and waits for its clean shutdown. */
    public void stop() {
        process().terminate(patience);
    }

    public BrokerKind kind() {
        return kind;
    }

    public String bootstrap() {
        return host.address() + ":" + port;
    }

    public int port() {
        return port;
    }

    /** The broker's only log directory. */
    public Path data() {
        return directory.resolve("data");
    }

    /** The directory of its data, settings and output. */
    public Path directory() {
        return directory;
    }

    public long pid() {
        return process().pid();
    }

    public boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** The output of all processes of this broker. */
    public String output() {
        return process().output();
    }

    /** Fails if Moldau has logged an unexpected exception and continued, which a client's retry would hide. */
    public void assertNoDefect() {
        if (process != null) {
            assertThat(output().lines().filter(line -> line.contains("a defect of this process")))
                    .as("defects in " + process.outputFile())
                    .isEmpty();
        }
    }

    private JavaProcess process() {
        if (process == null) {
            throw new IllegalStateException(this + " was never started");
        }
        return process;
    }

    private Path writeSettings() {
        Path file = directory.resolve("server.properties");
        Properties properties = new Properties();
        properties.putAll(settings);
        if (release != null) {
            properties.remove(HANG_TIMEOUT); // unknown to the earlier releases
        }
        try {
            Files.createDirectories(directory);
            // Kafka reads ISO 8859-1; a stream gets escapes for the other letters of a path.
            try (OutputStream out = Files.newOutputStream(file)) {
                properties.store(out, null);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file;
    }

    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
        if (zooKeeper != null) {
            zooKeeper.close();
        }
    }

    @Override
    public String toString() {
        return kind + " at " + bootstrap();
    }
}
