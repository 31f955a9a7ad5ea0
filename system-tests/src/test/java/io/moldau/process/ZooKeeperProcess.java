package io.moldau.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A stand-alone ZooKeeper, the one Apache Kafka 3.9.2 ships or an older one, in a process of its own. */
public final class ZooKeeperProcess implements AutoCloseable {

    private final int port = Ports.free();
    private final Host host;
    private final Path directory;
    private final String moreSettings;
    private final List<String> jvmOptions;
    private final String classPath;
    private JavaProcess process;

    private ZooKeeperProcess(
            Host host, Path directory, String moreSettings, List<String> jvmOptions, String classPath) {
        this.classPath = classPath;
        this.moreSettings = moreSettings;
        this.jvmOptions = jvmOptions;
        this.host = host;
        this.directory = directory;
        this.process = launch();
    }

    private JavaProcess launch() {
        Path settings = directory.resolve("zookeeper.properties");
        // ZooKeeper reads ISO 8859-1, and the path of the checkout may have any letter.
        Path data = Path.of("")
                .toAbsolutePath()
                .relativize(directory.toAbsolutePath().resolve("zookeeper"));
        try {
            Files.createDirectories(directory);
            Files.writeString(settings, """
                    dataDir=%s
                    clientPort=%d
                    clientPortAddress=%s
                    maxClientCnxns=0
                    tickTime=200
                    maxSessionTimeout=60000
                    admin.enableServer=false
                    """.formatted(data, port, host.address()) + moreSettings);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return JavaProcess.start(
                host,
                "ZooKeeper",
                directory.resolve("zookeeper.out"),
                Stream.concat(Stream.of("-Xmx128m", Log4j.option(directory)), jvmOptions.stream())
                        .toList(),
                classPath,
                List.of("org.apache.zookeeper.server.quorum.QuorumPeerMain", settings.toString()));
    }

    /** Starts ZooKeeper with its data below {@code directory}, and waits until it accepts connections. */
    public static ZooKeeperProcess start(Path directory) {
        return start(Host.LOCAL, directory);
    }

    /** Starts ZooKeeper with more lines of settings, and more options for its JVM. */
    public static ZooKeeperProcess start(Path directory, String moreSettings, String... jvmOptions) {
        return await(
                new ZooKeeperProcess(Host.LOCAL, directory, moreSettings, List.of(jvmOptions), ClassPaths.kafka()));
    }

    /** Starts ZooKeeper on another host. */
    public static ZooKeeperProcess start(Host host, Path directory) {
        return await(new ZooKeeperProcess(host, directory, "", List.of(), ClassPaths.kafka()));
    }

    /** Starts an older release. */
    static ZooKeeperProcess startRelease(String release, Path directory) {
        return await(new ZooKeeperProcess(Host.LOCAL, directory, "", List.of(), ClassPaths.zooKeeper(release)));
    }

    private static ZooKeeperProcess await(ZooKeeperProcess started) {
        // A broker gives up after its session timeout, which is short in many tests.
        Awaitility.await("ZooKeeper")
                .atMost(Limits.HANG)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> !started.process.isAlive() || started.accepts());
        return started;
    }

    private boolean accepts() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host.address(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Ends ZooKeeper as {@code kill -9} does; acknowledged changes are on disk. */
    public void kill9() {
        process.kill9();
    }

    /** Starts ZooKeeper again on the same port and data. */
    public void restart() {
        process = launch();
    }

    public long pid() {
        return process.pid();
    }

    public int port() {
        return port;
    }

    public String connect() {
        return host.address() + ":" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
