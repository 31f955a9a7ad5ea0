package io.moldau.config;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of one listener, or of a client.
 *
 * @param protocols versions of TLS; empty for those of the JDK
 * @param cipherSuites empty for those of the JDK
 * @param endpointIdentification how a client checks the broker's name against its certificate; empty for no check
 */
public record SslConfig(
        Store keyStore,
        Store trustStore,
        String protocol,
        List<String> protocols,
        List<String> cipherSuites,
        @Nullable String provider,
        String keyManagerAlgorithm,
        String trustManagerAlgorithm,
        String endpointIdentification,
        ClientAuth clientAuth) {

    /** The key that names a plug-in which makes the engines of a listener. */
    public static final String ENGINE_FACTORY = "ssl.engine.factory.class";

    /** The value of {@link #ENGINE_FACTORY} that is built in. */
    public static final String DEFAULT_ENGINE_FACTORY = "org.apache.kafka.common.security.ssl.DefaultSslEngineFactory";

    /** The key that names plug-ins which create security providers. */
    public static final String PROVIDERS = "security.providers";

    /** Whether a listener asks its clients for certificates. */
    public enum ClientAuth {
        NONE,
        REQUESTED,
        REQUIRED
    }

    /**
     * A key store or a trust store: a file, or PEM in the settings themselves (KIP-651).
     *
     * @param prefix of its keys, for messages
     * @param key in PEM; null in a trust store
     * @param certificates in PEM
     */
    public record Store(
            String prefix,
            String type,
            @Nullable String location,
            @Nullable String password,
            @Nullable String key,
            @Nullable String keyPassword,
            @Nullable String certificates) {
        /** Whether there is such a store. */
        public boolean isSet() {
            return location != null || isInline();
        }

        /** Whether the settings themselves hold a key or certificates. */
        public boolean isInline() {
            return key != null || certificates != null;
        }

        /** Names the store without its secrets. */
        @Override
        public String toString() {
            return location == null ? prefix + ".*" : prefix + ".location=" + location;
        }
    }

    /** The plug-in that makes the engines of a listener with these settings, or null. */
    public static @Nullable String engineFactoryIn(Settings listener) {
        String name = text(listener, ENGINE_FACTORY);
        return DEFAULT_ENGINE_FACTORY.equals(name) ? null : name;
    }

    /** Whether plug-ins take part in the handshakes of a listener with these settings. */
    public static boolean hasPlugIns(Settings listener) {
        return engineFactoryIn(listener) != null || text(listener, PROVIDERS) != null;
    }

    /** The TLS settings of a client. */
    public static SslConfig ofClient(Settings client) {
        return of(client, ClientAuth.NONE);
    }

    /** The TLS settings of a listener. With SASL, only its own {@code ssl.client.auth} counts (KIP-684). */
    public static SslConfig ofListener(Settings broker, Endpoint listener) {
        Settings settings = broker.ofListener(listener.listener());
        boolean applies = !listener.security().hasSasl() || broker.isSetFor(listener.listener(), "ssl.client.auth");
        return of(
                settings,
                applies
                        ? ClientAuth.valueOf(
                                settings.getString("ssl.client.auth").toUpperCase(Locale.ROOT))
                        : ClientAuth.NONE);
    }

    /**
     * The TLS settings of the HTTP port, which asks for no certificates: those of the first listener with TLS, with the
     * port's own key store if it has one.
     */
    public static SslConfig ofHttpPort(Settings broker) {
        Settings settings = NetworkConfig.of(broker, new ConfigValidation()).listeners().stream()
                .filter(listener -> listener.security().hasTls())
                .findFirst()
                .map(listener -> broker.ofListener(listener.listener()))
                .orElse(broker);
        SslConfig base = of(settings, ClientAuth.NONE);
        String own = "moldau.http.ssl.keystore";
        String location = text(broker, own + ".location");
        return location == null
                ? base
                : base.withStores(
                        new Store(
                                own,
                                broker.getString(own + ".type"),
                                location,
                                broker.findString(own + ".password"),
                                null,
                                broker.findString("moldau.http.ssl.key.password"),
                                null),
                        base.trustStore);
    }

    private static SslConfig of(Settings settings, ClientAuth clientAuth) {
        return new SslConfig(
                store(settings, "ssl.keystore", text(settings, "ssl.keystore.key"), "ssl.keystore.certificate.chain"),
                store(settings, "ssl.truststore", null, "ssl.truststore.certificates"),
                settings.getString("ssl.protocol"),
                settings.getList("ssl.enabled.protocols"),
                settings.isSet("ssl.cipher.suites") ? settings.getList("ssl.cipher.suites") : List.of(),
                text(settings, "ssl.provider"),
                settings.getString("ssl.keymanager.algorithm"),
                settings.getString("ssl.trustmanager.algorithm"),
                settings.getString("ssl.endpoint.identification.algorithm"),
                clientAuth);
    }

    private static Store store(Settings settings, String prefix, @Nullable String key, String certificatesKey) {
        return new Store(
                prefix,
                settings.getString(prefix + ".type"),
                text(settings, prefix + ".location"),
                settings.findString(prefix + ".password"),
                key,
                settings.findString("ssl.key.password"),
                text(settings, certificatesKey));
    }

    private static @Nullable String text(Settings settings, String name) {
        String value = settings.findString(name);
        return value == null || value.isEmpty() ? null : value;
    }

    /** A copy with the key store and trust store of {@code other}: nothing else changes while a listener is open. */
    public SslConfig withStoresOf(SslConfig other) {
        return withStores(other.keyStore, other.trustStore);
    }

    private SslConfig withStores(Store keys, Store trusted) {
        return new SslConfig(
                keys,
                trusted,
                protocol,
                protocols,
                cipherSuites,
                provider,
                keyManagerAlgorithm,
                trustManagerAlgorithm,
                endpointIdentification,
                clientAuth);
    }
}
