package io.moldau.config;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The connection to ZooKeeper.
 *
 * @param servers {@code host:port,host:port}, or null to start an embedded server
 * @param chroot the parent path of all znodes: empty, or {@code /like/this}
 * @param sessionTimeoutMs ZooKeeper removes a broker that sent no heartbeat for this long
 * @param connectionTimeoutMs how long to wait for the first connection
 */
public record ZooKeeperConfig(@Nullable String servers, String chroot, int sessionTimeoutMs, int connectionTimeoutMs) {

    /** A busy machine may need this long to start an embedded server; nothing else can be wrong with it. */
    private static final int EMBEDDED_TIMEOUT_MS = 120_000;

    /** Kafka's default. Moldau's shorter session is for failovers, and must not shorten the wait at a start. */
    private static final int KAFKAS_TIMEOUT_MS = 18_000;

    private static final String CONNECTION_TIMEOUT = "zookeeper.connection.timeout.ms";
    private static final Pattern CHROOT = Pattern.compile("(/[^/\\s]+)*");

    /** Whether the broker starts an embedded ZooKeeper, if it {@link BrokerConfig#usesZooKeeper uses one}. */
    public boolean embedded() {
        return servers == null;
    }

    static ZooKeeperConfig of(Settings settings, ConfigValidation validation) {
        String connect = settings.findString("zookeeper.connect");
        String servers = null;
        String chroot = "";
        if (connect != null) {
            int slash = connect.indexOf('/');
            servers = slash < 0 ? connect : connect.substring(0, slash);
            chroot = slash < 0 || slash == connect.length() - 1 ? "" : connect.substring(slash);
            if (servers.isBlank() || !CHROOT.matcher(chroot).matches()) {
                validation.problem(
                        "zookeeper.connect=" + connect + ": must be host:port,host:port or host:port,host:port/path");
            }
        }
        if (connect == null
                && settings.getList(QuorumConfig.VOTERS).isEmpty()
                && settings.getBoolean("zookeeper.ssl.client.enable")) {
            validation.problem(
                    "zookeeper.ssl.client.enable=true: the embedded ZooKeeper has no TLS; set zookeeper.connect");
        }
        return new ZooKeeperConfig(
                servers,
                chroot,
                settings.getInt("zookeeper.session.timeout.ms"),
                connectionTimeoutMs(settings, connect == null));
    }

    private static int connectionTimeoutMs(Settings settings, boolean isEmbedded) {
        int timeoutMs = settings.getInt(CONNECTION_TIMEOUT);
        if (settings.isSet(CONNECTION_TIMEOUT)) {
            return timeoutMs;
        }
        return Math.max(timeoutMs, isEmbedded ? EMBEDDED_TIMEOUT_MS : KAFKAS_TIMEOUT_MS);
    }
}
