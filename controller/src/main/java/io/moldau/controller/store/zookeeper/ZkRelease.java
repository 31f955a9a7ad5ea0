package io.moldau.controller.store.zookeeper;

import io.moldau.protocol.transport.client.OldestReleases;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.zookeeper.client.ConnectStringParser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The releases of an ensemble's servers, which only the command {@code srvr} tells. An old server accepts a session, and
 * then drops each request that it does not know, or the connection. Immutable.
 */
final class ZkRelease {
    static final ZkRelease UNKNOWN = new ZkRelease(Map.of());

    private static final Logger LOG = LoggerFactory.getLogger(ZkRelease.class);
    private static final int TIMEOUT_MS = 2_000;
    private static final int MAX_ANSWER_BYTES = 256;
    private static final Pattern WITHOUT_MULTI_READ = Pattern.compile("version: 3\\.[0-5]\\.");

    private final Map<InetSocketAddress, String> answers;

    private ZkRelease(Map<InetSocketAddress, String> answers) {
        this.answers = answers;
    }

    /** Asks each server. Blocks. */
    static ZkRelease of(ZkAddress ensemble) {
        Map<InetSocketAddress, String> answers = new LinkedHashMap<>();
        new ConnectStringParser(ensemble.servers())
                .getServerAddresses()
                .forEach(server -> answers.put(server, srvr(server)));
        return new ZkRelease(answers);
    }

    /** Whether no server is known to be older than 3.6, which reads many nodes with one request. */
    boolean mayReadMany() {
        return answers.values().stream()
                .noneMatch(answer -> WITHOUT_MULTI_READ.matcher(answer).find());
    }

    /** Names the first server that is too old, with the remedy. */
    Optional<String> problem() {
        for (Map.Entry<InetSocketAddress, String> answer : answers.entrySet()) {
            InetSocketAddress server = answer.getKey();
            Optional<String> release = OldestReleases.unsupportedZooKeeper(answer.getValue());
            if (release.isPresent()) {
                return Optional.of("the server at %s:%d is ZooKeeper %s, which has no transactions. %s"
                        .formatted(
                                server.getHostString(),
                                server.getPort(),
                                release.get(),
                                OldestReleases.ZOOKEEPER_REMEDY));
            }
        }
        return Optional.empty();
    }

    private static String srvr(InetSocketAddress server) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(server.getHostString(), server.getPort()), TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream().write("srvr".getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(MAX_ANSWER_BYTES), StandardCharsets.US_ASCII);
        } catch (IOException e) {
            LOG.debug("ZooKeeper at {} does not tell its release", server, e);
            return "";
        }
    }
}
