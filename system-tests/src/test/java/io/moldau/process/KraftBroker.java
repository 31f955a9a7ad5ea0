package io.moldau.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** One process of Apache Kafka 4.3.1 that is a broker and a controller: the oracle for what 3.9 does not know. */
public final class KraftBroker implements AutoCloseable {
    private static final List<String> JVM_OPTIONS = List.of("-Xmx512m");

    private final Path directory;
    private final int port;
    private JavaProcess process;

    private KraftBroker(Path directory, int port) {
        this.directory = directory;
        this.port = port;
        this.process = serve(directory, port);
    }

    /**
     * Starts a cluster of one, with id 1 and the small sizes of a {@link BrokerProcess}, and waits until it serves
     * clients.
     *
     * @param directory new, for its data, settings and output
     * @param moreSettings add or replace lines of server.properties
     */
    public static KraftBroker start(Path directory, Map<String, String> moreSettings) {
        int port = Ports.free();
        String address = "127.0.0.1:" + port;
        String controller = "127.0.0.1:" + Ports.free();
        Properties settings = new Properties();
        settings.putAll(roles(1, "PLAINTEXT://" + address, controller, "1@" + controller));
        settings.put("log.dirs", directory.toAbsolutePath().resolve("data").toString());
        settings.put("auto.create.topics.enable", "false");
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("offsets.topic.num.partitions", "5");
        settings.put("transaction.state.log.replication.factor", "1");
        settings.put("transaction.state.log.min.isr", "1");
        settings.put("transaction.state.log.num.partitions", "5");
        settings.put("log.cleaner.dedupe.buffer.size", "4194304");
        // On a busy machine the broker is silent for seconds, and its own controller would fence it.
        settings.put("broker.session.timeout.ms", Integer.toString(Limits.HANG_MS));
        settings.put("initial.broker.registration.timeout.ms", Integer.toString(Limits.HANG_MS));
        settings.putAll(moreSettings);
        Path file = directory.resolve("server.properties");
        try {
            Files.createDirectories(directory);
            try (OutputStream out = Files.newOutputStream(file)) {
                settings.store(out, null);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        format(directory, file, JVM_OPTIONS, Uuid.randomUuid());
        return new KraftBroker(directory, port);
    }

    private static JavaProcess serve(Path directory, int port) {
        JavaProcess process = launch(directory, directory.resolve("server.properties"), JVM_OPTIONS);
        Readiness.await(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), process, Limits.HANG);
        return process;
    }

    /** Ends the process with SIGTERM and waits for its clean shutdown. */
    public void stop() {
        process.terminate(Limits.HANG);
    }

    /** Starts the stopped node on its data, and waits until it serves clients. */
    public void startAgain() {
        process = serve(directory, port);
    }

    public String output() {
        return process.output();
    }

    /**
     * The settings that make a node both a broker and a controller.
     *
     * @param listeners of the broker
     * @param controller the address of this node's controller
     * @param voters id@address of each controller
     */
    public static Map<String, String> roles(int id, String listeners, String controller, String voters) {
        return Map.of(
                "node.id",
                Integer.toString(id),
                "listeners",
                listeners + ",CONTROLLER://" + controller,
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT",
                "process.roles",
                "broker,controller",
                "controller.listener.names",
                "CONTROLLER",
                "controller.quorum.voters",
                voters);
    }

    /** Formats a node's log directories, which KRaft needs before its first start. */
    public static void format(Path directory, Path settings, List<String> jvmOptions, Uuid clusterId) {
        JavaProcess tool = run(
                "KRaftFormat",
                directory,
                jvmOptions,
                "kafka.tools.StorageTool",
                "format",
                "--cluster-id=" + clusterId,
                "--config=" + settings);
        assertThat(tool.awaitExit(Limits.HANG)).as(tool::tail).isZero();
    }

    /** Starts a formatted node, with its output in {@code directory}, and does not wait for it. */
    public static JavaProcess launch(Path directory, Path settings, List<String> jvmOptions) {
        return run("KRaft", directory, jvmOptions, "kafka.Kafka", settings.toString());
    }

    private static JavaProcess run(String name, Path directory, List<String> jvmOptions, String... command) {
        return JavaProcess.start(
                name,
                directory.resolve(BrokerKind.OUTPUT),
                Stream.concat(jvmOptions.stream(), Stream.of(Log4j.warnings(directory)))
                        .toList(),
                ClassPaths.kafkaTools("4.3.1"),
                List.of(command));
    }

    public String bootstrap() {
        return "127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
