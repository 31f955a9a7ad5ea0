package io.moldau.controller.store.zookeeper;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.ServerCnxn;
import org.apache.zookeeper.server.auth.AuthenticationProvider;
import org.apache.zookeeper.server.auth.ProviderRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the other users of a machine out of a private {@link EmbeddedZooKeeper}: its server answers only clients that
 * present a random secret. ZooKeeper creates its providers by reflection, so the secrets belong to the process. Any
 * thread.
 */
public final class EmbeddedSecret implements AuthenticationProvider {
    static final String SCHEME = "moldau";
    /** The secrets, by address, of the private servers that this process runs, or that a command has found. */
    private static final Map<String, String> SECRETS = new ConcurrentHashMap<>();

    /** Makes the scheme known to the servers that start from now on. */
    static void install() {
        String property = ProviderRegistry.AUTHPROVIDER_PROPERTY_PREFIX + SCHEME;
        System.setProperty(property, EmbeddedSecret.class.getName());
        ProviderRegistry.addOrUpdateProvider(property);
    }

    static void remember(ZkAddress address, String secret) {
        SECRETS.put(address.servers(), secret);
    }

    static void forget(ZkAddress address) {
        SECRETS.remove(address.servers());
    }

    static @Nullable String of(ZkAddress address) {
        return SECRETS.get(address.servers());
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public Code handleAuthentication(ServerCnxn connection, byte[] presented) {
        if (SECRETS.values().stream()
                .noneMatch(secret -> MessageDigest.isEqual(presented, secret.getBytes(StandardCharsets.UTF_8)))) {
            return Code.AUTHFAILED;
        }
        connection.addAuthInfo(new Id(SCHEME, ""));
        return Code.OK;
    }

    /** The scheme is not for ACLs. */
    @Override
    public boolean matches(String id, String acl) {
        return false;
    }

    @Override
    public boolean isAuthenticated() {
        return false;
    }

    @Override
    public boolean isValid(String id) {
        return false;
    }
}
