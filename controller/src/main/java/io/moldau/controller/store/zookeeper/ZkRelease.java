package io.moldau.controller.store.zookeeper;

import io.moldau.protocol.transport.client.OldestReleases;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.zookeeper.client.ConnectStringParser;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds servers that are too old. They accept a session and then drop each transaction without an answer, and only the
 * command {@code srvr} tells their release. Stateless.
 */
final class ZkRelease {
    private static final Logger LOG = LoggerFactory.getLogger(ZkRelease.class);
    private static final int TIMEOUT_MS = 2_000;
    private static final int MAX_ANSWER_BYTES = 256;

    private ZkRelease() {}

    /** Names the first server that is too old, with the remedy. Blocks. */
    static Optional<String> problem(ZkAddress ensemble) {
        for (InetSocketAddress server : new ConnectStringParser(ensemble.servers()).getServerAddresses()) {
            Optional<String> release = OldestReleases.unsupportedZooKeeper(srvr(server));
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
