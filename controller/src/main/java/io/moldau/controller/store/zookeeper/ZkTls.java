package io.moldau.controller.store.zookeeper;

import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.X509Exception;

/** Translates Kafka's keys for TLS to ZooKeeper (KIP-515) into those of ZooKeeper's client. */
final class ZkTls {
    private static final String PREFIX = "zookeeper.ssl.";
    private static final String NETTY = "org.apache.zookeeper.ClientCnxnSocketNetty";
    private static final String IDENTIFICATION = PREFIX + "endpoint.identification.algorithm";

    private ZkTls() {}

    /**
     * Adds the keys that are set to a configuration that has ZooKeeper's system properties. Reads the stores.
     *
     * @return whether the client presents a certificate
     * @throws ConfigException if TLS is on and cannot work
     */
    static boolean configure(ZKClientConfig client, Settings settings) {
        if (!settings.getBoolean(PREFIX + "client.enable") && !client.getBoolean(ZKClientConfig.SECURE_CLIENT)) {
            return false;
        }
        client.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        useNetty(client, settings);
        names().forEach((key, property) -> {
            String value = settings.explicit().get(PREFIX + key);
            if (value != null && !value.isBlank()) {
                boolean isList = key.equals("enabled.protocols") || key.equals("cipher.suites");
                client.setProperty(
                        PREFIX + property, isList ? String.join(",", settings.getList(PREFIX + key)) : value.strip());
            }
        });
        if (settings.isSet(IDENTIFICATION)) {
            client.setProperty(
                    PREFIX + "hostnameVerification",
                    Boolean.toString("HTTPS".equalsIgnoreCase(settings.findString(IDENTIFICATION))));
        }
        if (!client.getBoolean(PREFIX + "hostnameVerification", true)) {
            // Netty 4.2 verifies names by default, and ZooKeeper does not expect that. Moldau's own TLS does not use
            // it.
            System.setProperty("io.netty.handler.ssl.defaultEndpointVerificationAlgorithm", "NONE");
        }
        // The owner of an address chooses the name that a reverse lookup returns (CVE-2026-24281).
        client.setProperty(PREFIX + "allowReverseDnsLookup", "false");
        check(client);
        return client.getProperty(PREFIX + "keyStore.location") != null;
    }

    /**
     * The addresses of a host, each under the configured name. Otherwise ZooKeeper's SASL client would name a numeric
     * address by a reverse lookup, and TLS would then verify that name (as in CVE-2026-24281).
     */
    static InetAddress[] resolve(String host) throws UnknownHostException {
        InetAddress[] addresses = InetAddress.getAllByName(host);
        for (int i = 0; i < addresses.length; i++) {
            addresses[i] = InetAddress.getByAddress(host, addresses[i].getAddress());
        }
        return addresses;
    }

    /** Maps Kafka's key names to ZooKeeper's, both without the prefix. */
    private static Map<String, String> names() {
        Map<String, String> names = new HashMap<>(Map.of(
                "protocol",
                "protocol",
                "enabled.protocols",
                "enabledProtocols",
                "cipher.suites",
                "ciphersuites",
                "crl.enable",
                "crl",
                "ocsp.enable",
                "ocsp"));
        for (String part : List.of("location", "password", "type")) {
            names.put("keystore." + part, "keyStore." + part);
            names.put("truststore." + part, "trustStore." + part);
        }
        return names;
    }

    /** ZooKeeper's other socket ignores that TLS is on, and sends plain text. */
    private static void useNetty(ZKClientConfig client, Settings settings) {
        String key = ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET;
        String socket = Objects.requireNonNullElse(settings.findString(key), client.getProperty(key, NETTY));
        if (!NETTY.endsWith(socket)) {
            throw new ConfigException(key + "=" + socket + ": TLS needs " + NETTY);
        }
        client.setProperty(key, NETTY);
    }

    /** The client itself would only log a bad store, and try again forever. */
    private static void check(ZKClientConfig client) {
        try (ClientX509Util tls = new ClientX509Util()) {
            tls.createNettySslContextForClient(client);
        } catch (X509Exception | IOException | IllegalArgumentException e) {
            String keys = e instanceof X509Exception.KeyManagerException
                    ? "keystore.*"
                    : e instanceof X509Exception.TrustManagerException ? "truststore.*" : "*";
            throw new ConfigException(PREFIX + keys + ": "
                    + Objects.requireNonNullElse(e.getCause(), e).getMessage());
        }
    }
}
