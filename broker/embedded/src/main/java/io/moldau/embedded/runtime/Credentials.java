package io.moldau.embedded.runtime;

import io.moldau.embedded.EmbeddedCluster;
import io.moldau.embedded.Security;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The certificate and the passwords of a cluster, as settings of its brokers and of its clients. Immutable. */
final class Credentials {

    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String STORE_PASSWORD = "embedded";
    private static final String ALIAS = "broker";

    private final Security security;
    private final Map<String, String> passwords;
    private final Path keyStore;
    private final Path trustStore;

    /** Writes the stores that TLS needs into a directory. */
    Credentials(EmbeddedCluster.Plan plan, Path directory) throws IOException, GeneralSecurityException {
        this.security = plan.security();
        this.passwords = new HashMap<>(plan.passwords());
        this.keyStore = directory.resolve("broker.jks");
        this.trustStore = directory.resolve("trusted.jks");
        if (security.hasSasl()) {
            passwords.putIfAbsent(EmbeddedCluster.ADMIN, UUID.randomUUID().toString());
        }
        if (security.hasTls()) {
            writeStores();
        }
    }

    /** In the format that every version of Kafka's client reads by default. */
    private void writeStores() throws IOException, GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair keys = generator.generateKeyPair();
        Certificate certificate = LocalhostCertificate.of(keys);
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry(ALIAS, certificate);
        write(store, trustStore);
        store.deleteEntry(ALIAS);
        store.setKeyEntry(ALIAS, keys.getPrivate(), STORE_PASSWORD.toCharArray(), new Certificate[] {certificate});
        write(store, keyStore);
    }

    private static void write(KeyStore store, Path file) throws IOException, GeneralSecurityException {
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, STORE_PASSWORD.toCharArray());
        }
    }

    Map<String, String> ofBroker() {
        Map<String, String> settings = new HashMap<>();
        if (security.hasTls()) {
            settings.put("ssl.keystore.type", "JKS");
            settings.put("ssl.keystore.location", keyStore.toString());
            settings.put("ssl.keystore.password", STORE_PASSWORD);
        }
        if (security.hasSasl()) {
            StringBuilder users = new StringBuilder(LOGIN);
            passwords.forEach((user, password) -> users.append(option("user_" + user, password)));
            settings.put("sasl.enabled.mechanisms", "PLAIN");
            settings.put(
                    "listener.name." + security.name().toLowerCase(Locale.ROOT) + ".plain.sasl.jaas.config",
                    users + ";");
        }
        return settings;
    }

    /** @param user null for the super user, if there is one */
    Map<String, Object> ofClient(@Nullable String user) {
        if (user != null && !passwords.containsKey(user)) {
            throw new IllegalArgumentException("there is no user " + user + ", only " + passwords.keySet());
        }
        Map<String, Object> properties = new HashMap<>();
        if (security != Security.PLAINTEXT) {
            properties.put("security.protocol", security.name());
        }
        if (security.hasTls()) {
            properties.put("ssl.truststore.location", trustStore.toString());
            properties.put("ssl.truststore.password", STORE_PASSWORD);
        }
        if (security.hasSasl()) {
            String name = user == null ? EmbeddedCluster.ADMIN : user;
            properties.put("sasl.mechanism", "PLAIN");
            properties.put(
                    "sasl.jaas.config",
                    LOGIN + option("username", name) + option("password", passwords.getOrDefault(name, "")) + ";");
        }
        return properties;
    }

    private static String option(String name, String value) {
        return " " + name + "=\"" + value.replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
