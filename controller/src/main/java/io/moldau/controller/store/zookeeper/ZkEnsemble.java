package io.moldau.controller.store.zookeeper;

import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.controller.store.StorePaths;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.jspecify.annotations.Nullable;

/**
 * A ZooKeeper ensemble as this process uses it: its address, TLS, authentication, and the ACLs of new nodes. Immutable.
 */
public final class ZkEnsemble {
    /** The largest response, unless {@code jute.maxbuffer} is set; Kafka's brokers accept as much. */
    private static final int MAX_RESPONSE_BYTES = 4 << 20;

    private final ZkAddress address;
    private final ZKClientConfig client;
    private final boolean setsAcls;

    private ZkEnsemble(ZkAddress address, ZKClientConfig client, boolean setsAcls) {
        this.address = address;
        this.client = client;
        this.setsAcls = setsAcls;
        client.setProperty(
                ZKClientConfig.JUTE_MAXBUFFER,
                client.getProperty(ZKClientConfig.JUTE_MAXBUFFER, Integer.toString(MAX_RESPONSE_BYTES)));
    }

    /** An {@link EmbeddedZooKeeper}, which has neither TLS nor SASL nor ACLs. */
    public static ZkEnsemble embedded(ZkAddress address) {
        ZKClientConfig client = new ZKClientConfig();
        client.setProperty(ZKClientConfig.SECURE_CLIENT, "false");
        client.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        return new ZkEnsemble(address, client, false);
    }

    /**
     * Configures access from a broker's settings, ZooKeeper's system properties and the JAAS configuration of the
     * process. Blocks.
     *
     * @throws ConfigException if a key store or the login fails, or ACLs are wanted without an identity
     */
    public static ZkEnsemble ofBroker(ZkAddress address, Settings settings) {
        if (EmbeddedSecret.of(address) != null) {
            return embedded(address);
        }
        ZKClientConfig client = new ZKClientConfig();
        boolean identified = identify(client, settings, null);
        boolean setsAcls = settings.getBoolean("zookeeper.set.acl");
        if (setsAcls && !identified) {
            throw new ConfigException(
                    "zookeeper.set.acl=true: the broker has no identity in ZooKeeper; add a section Client to the file in java.security.auth.login.config, or set zookeeper.ssl.client.enable and zookeeper.ssl.keystore.location");
        }
        return new ZkEnsemble(address, client, setsAcls);
    }

    /**
     * Configures access for a command-line tool. Like Kafka's tools it sets ACLs whenever it has an identity, unless
     * its settings say otherwise.
     *
     * @param jaasFile null for the JAAS configuration of the process
     */
    public static ZkEnsemble ofCommand(ZkAddress address, Settings settings, @Nullable Path jaasFile) {
        ZKClientConfig client = new ZKClientConfig();
        boolean identified = identify(client, settings, jaasFile);
        return new ZkEnsemble(
                address,
                client,
                settings.isSet("zookeeper.set.acl") ? settings.getBoolean("zookeeper.set.acl") : identified);
    }

    private static boolean identify(ZKClientConfig client, Settings settings, @Nullable Path jaasFile) {
        boolean logsIn = ZkLogin.configure(client, jaasFile);
        boolean hasCertificate = ZkTls.configure(client, settings);
        return logsIn || hasCertificate;
    }

    boolean usesTls() {
        return client.getBoolean(ZKClientConfig.SECURE_CLIENT);
    }

    public ZkAddress address() {
        return address;
    }

    /** A new client, which connects in the background and does not apply the chroot. The caller closes it. */
    public ZooKeeper connect(int sessionTimeoutMs, Watcher watcher) throws IOException {
        return connect(sessionTimeoutMs, watcher, null);
    }

    /** @param session to continue; null for a new one */
    Handle connect(int sessionTimeoutMs, Watcher watcher, ZkClient.@Nullable Session session) throws IOException {
        StaticHostProvider hosts = new StaticHostProvider(
                new ConnectStringParser(address.servers()).getServerAddresses(),
                usesTls() ? ZkTls::resolve : InetAddress::getAllByName);
        Handle connection = session == null
                ? new Handle(address.servers(), sessionTimeoutMs, watcher, hosts, client)
                : new Handle(address.servers(), sessionTimeoutMs, watcher, hosts, client, session);
        String secret = EmbeddedSecret.of(address);
        if (secret != null) {
            connection.addAuthInfo(EmbeddedSecret.SCHEME, secret.getBytes(StandardCharsets.UTF_8));
        }
        return connection;
    }

    /** A client that shows the latest transaction that it has seen. */
    @SuppressWarnings("try") // ZooKeeper's own close throws InterruptedException
    static final class Handle extends ZooKeeper {

        private Handle(String servers, int timeoutMs, Watcher watcher, HostProvider hosts, ZKClientConfig config)
                throws IOException {
            super(servers, timeoutMs, watcher, false, hosts, config);
        }

        private Handle(
                String servers,
                int timeoutMs,
                Watcher watcher,
                HostProvider hosts,
                ZKClientConfig config,
                ZkClient.Session session)
                throws IOException {
            super(servers, timeoutMs, watcher, session.id(), session.password(), false, hosts, config);
        }

        long lastZxid() {
            return cnxn.getLastZxid();
        }
    }

    /** The ACLs that Kafka gives a new node with this path below the chroot. */
    List<ACL> aclsOf(String path) {
        if (!setsAcls || path.equals(StorePaths.CONSUMERS)) {
            return Ids.OPEN_ACL_UNSAFE;
        }
        List<ACL> acls = new ArrayList<>(Ids.CREATOR_ALL_ACL);
        if (!StorePaths.isSensitive(path)) {
            acls.addAll(Ids.READ_ACL_UNSAFE);
        }
        return acls;
    }
}
