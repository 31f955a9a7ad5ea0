package io.moldau.cli.preflight;

import io.moldau.cli.diagnosis.ZooKeeperNodes;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.HostPort;
import io.moldau.controller.store.StorePaths;
import io.moldau.controller.store.StoreTree;
import io.moldau.controller.store.zookeeper.ZkAddress;
import io.moldau.controller.store.zookeeper.ZkEnsemble;
import io.moldau.protocol.transport.client.OldestReleases;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/** Reads the ZooKeeper of a broker's file, with the identity that the broker would have. */
final class Ensemble {

    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_ANSWER_BYTES = 1_000;
    private static final Pattern VERSION = Pattern.compile("Zookeeper version: (\\d{1,4}\\.\\d{1,4}\\.\\d+)");
    private static final String EFFECT = "the broker does not start without its ZooKeeper";

    private Ensemble() {}

    /** The nodes of the cluster; null if the file names no ensemble, or if that cannot be read. Blocks. */
    static @Nullable ZooKeeperNodes read(BrokerFile file, Report report) {
        BrokerConfig config = file.config();
        String servers = config == null ? null : config.zooKeeper().servers();
        if (config == null || servers == null) {
            return null;
        }
        String connect = servers + config.zooKeeper().chroot();
        try {
            boolean hasTls = config.settings().getBoolean("zookeeper.ssl.client.enable")
                    || Boolean.getBoolean(ZKClientConfig.SECURE_CLIENT);
            Map<String, String> versions = answering(servers, hasTls, report);
            versions.forEach((server, version) -> OldestReleases.unsupportedZooKeeper(version)
                    .ifPresent(release -> report.obstacle(
                            "zookeeper_version",
                            "the server at " + server + " is ZooKeeper " + release,
                            "a broker needs the transactions of ZooKeeper " + OldestReleases.ZOOKEEPER,
                            Report.clause(OldestReleases.ZOOKEEPER_REMEDY))));
            ZkAddress address = new ZkAddress(
                    String.join(",", versions.keySet()), config.zooKeeper().chroot());
            ZooKeeperNodes nodes = ZooKeeperNodes.read(ZkEnsemble.ofBroker(address, config.settings()), roots());
            report.examined("ZooKeeper: " + connect + ", version "
                    + String.join(" and ", new TreeSet<>(versions.values())) + ", "
                    + Report.count(nodes.nodes().size(), "node"));
            return nodes;
        } catch (ConfigException e) {
            e.problems()
                    .forEach(
                            problem -> report.obstacle(
                                    "zookeeper_login",
                                    problem,
                                    EFFECT,
                                    "run preflight with the broker's KAFKA_OPTS, which names its JAAS file; if you did, correct this"));
        } catch (IOException | IllegalArgumentException e) {
            report.obstacle(
                    "zookeeper_unreachable",
                    "cannot read from ZooKeeper at " + connect + ": " + e.getMessage(),
                    EFFECT,
                    "start ZooKeeper, or correct zookeeper.connect, zookeeper.ssl.* and the JAAS file in KAFKA_OPTS");
        }
        report.gap("the nodes in ZooKeeper, and the stored settings of brokers and topics: ZooKeeper cannot be read");
        return null;
    }

    private static List<String> roots() {
        Set<String> roots = new TreeSet<>(StoreTree.ROOTS);
        roots.addAll(List.of(
                StoreTree.parentOf(StorePaths.CLUSTER_ID),
                StorePaths.CONTROLLER,
                StorePaths.MIGRATION,
                VersionChecks.KRAFT_MIGRATION));
        return List.copyOf(roots);
    }

    /** The version of each server that accepts connections. */
    private static Map<String, String> answering(String servers, boolean hasTls, Report report) throws IOException {
        Map<String, String> versions = new LinkedHashMap<>();
        List<String> failures = new ArrayList<>();
        for (InetSocketAddress server : new ConnectStringParser(servers).getServerAddresses()) {
            String name = new HostPort(server.getHostString(), server.getPort()).toString();
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(server.getHostString(), server.getPort()), TIMEOUT_MS);
                versions.put(name, hasTls ? "unknown" : version(socket));
            } catch (IOException e) {
                failures.add(name + " (" + (e instanceof UnknownHostException ? "unknown host" : e.getMessage()) + ")");
            }
        }
        String problem = "no connection to " + String.join(", ", failures);
        if (versions.isEmpty()) {
            throw new IOException(problem);
        } else if (!failures.isEmpty()) {
            report.warning(
                    "zookeeper_server",
                    "ZooKeeper: " + problem,
                    "the ensemble survives fewer failures during the replacement",
                    "start that server, or take it out of zookeeper.connect");
        }
        return versions;
    }

    /** A server need not say. Any on which a Kafka broker of a supported release runs is new enough. */
    private static String version(Socket socket) {
        try {
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            Matcher version = VERSION.matcher(
                    new String(socket.getInputStream().readNBytes(MAX_ANSWER_BYTES), StandardCharsets.US_ASCII));
            return version.find() ? version.group(1) : "unknown";
        } catch (IOException e) {
            return "unknown";
        }
    }
}
