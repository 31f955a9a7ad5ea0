package io.moldau.process;

import io.moldau.protocol.security.TestAuthority;
import io.netty.pkitesting.X509Bundle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;

/**
 * Gives brokers of either kind a listener of each security protocol, an authorizer and delegation tokens, and gives
 * clients the settings to connect. A broker that replaces another in its directory gets the same secured ports. Used by
 * one thread.
 */
public final class SecuredListeners {
    /** The super user of the tests. */
    public static final String ADMIN = "admin";

    /** The super user as which brokers connect to each other. */
    public static final String BROKER = "broker";

    /** The listeners, by name. */
    public enum Listener {
        PLAINTEXT,
        SSL,
        /** SSL that requires a certificate, whose common name is the user. */
        MTLS,
        SASL_PLAINTEXT,
        SASL_SSL;

        public String protocol() {
            return this == MTLS ? "SSL" : name();
        }

        public boolean hasTls() {
            return protocol().endsWith("SSL");
        }

        public boolean hasSasl() {
            return name().startsWith("SASL");
        }

        /** The name of a broker's key for this listener alone. */
        public String key(String key) {
            return ("listener.name." + name() + "." + key).toLowerCase(Locale.ROOT);
        }
    }

    private static final String PLAIN_MODULE = "org.apache.kafka.common.security.plain.PlainLoginModule";
    private static final String SCRAM_MODULE = "org.apache.kafka.common.security.scram.ScramLoginModule";

    private final TestAuthority authority = new TestAuthority("System tests");
    private final X509Bundle certificate = authority.issue("CN=" + BROKER);
    private final Map<Path, Map<Listener, Integer>> ports = new HashMap<>();
    private final List<String> plainUsers = new ArrayList<>(List.of(ADMIN, BROKER));

    /** @param plainUsers the users of PLAIN besides the super users */
    public SecuredListeners(String... plainUsers) {
        this.plainUsers.addAll(List.of(plainUsers));
    }

    /** Configures a broker, with PLAIN over SASL_SSL between brokers. A resource without an ACL is for super users. */
    public BrokerProcess configure(BrokerProcess broker) {
        Map<Listener, Integer> own = ports.computeIfAbsent(broker.directory(), any -> new EnumMap<>(Listener.class));
        own.put(Listener.PLAINTEXT, broker.port());
        for (Listener listener : Listener.values()) {
            own.computeIfAbsent(listener, any -> Ports.free());
        }
        authority.trust().forEach(broker::with);
        TestAuthority.key(certificate).forEach(broker::with);
        String users = plainUsers.stream()
                .map(user -> " user_%s=\"%s\"".formatted(user, password(user)))
                .collect(Collectors.joining());
        withSasl(broker, "plain.sasl.jaas.config", jaas(PLAIN_MODULE, BROKER, password(BROKER), users));
        withSasl(broker, "scram-sha-256.sasl.jaas.config", SCRAM_MODULE + " required;");
        withSasl(broker, "scram-sha-512.sasl.jaas.config", jaas(SCRAM_MODULE, BROKER, password(BROKER), ""));
        return broker.with("listeners", each(listener -> listener + "://127.0.0.1:" + own.get(listener)))
                .with("advertised.listeners", each(listener -> listener + "://" + address(broker, listener)))
                .with("listener.security.protocol.map", each(listener -> listener + ":" + listener.protocol()))
                .with("inter.broker.listener.name", Listener.SASL_SSL.name())
                .with("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .with("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512")
                .with(Listener.MTLS.key("ssl.client.auth"), "required")
                .with("ssl.principal.mapping.rules", "RULE:^CN=([^,]+).*$/$1/,DEFAULT")
                .with("authorizer.class.name", "kafka.security.authorizer.AclAuthorizer")
                .with("super.users", "User:" + ADMIN + ";User:" + BROKER)
                .with("delegation.token.secret.key", "secret-of-the-tokens")
                .with("moldau.authentication.timeout.ms", Integer.toString(Limits.HANG_MS))
                .with("group.initial.rebalance.delay.ms", "0");
    }

    /** Sets a key, which starts with its mechanism, on both listeners with SASL. */
    public static void withSasl(BrokerProcess broker, String key, String value) {
        broker.with(Listener.SASL_PLAINTEXT.key(key), value).with(Listener.SASL_SSL.key(key), value);
    }

    private static String each(Function<Listener, String> entry) {
        return Arrays.stream(Listener.values()).map(entry).collect(Collectors.joining(","));
    }

    public TestAuthority authority() {
        return authority;
    }

    public int port(BrokerProcess broker, Listener listener) {
        return Objects.requireNonNull(
                Objects.requireNonNull(ports.get(broker.directory())).get(listener));
    }

    /** Has a host name, which Kerberos needs. */
    public String address(BrokerProcess broker, Listener listener) {
        return "localhost:" + port(broker, listener);
    }

    /** The settings of a Java client that starts from one broker; the caller may change them. */
    public Map<String, Object> client(BrokerProcess broker, Listener listener, Map<String, String> credentials) {
        Map<String, Object> settings = new HashMap<>(credentials);
        settings.put("bootstrap.servers", address(broker, listener));
        settings.put("security.protocol", listener.protocol());
        if (listener.hasTls()) {
            settings.putAll(authority.trust());
        }
        return settings;
    }

    /** A new admin client of the super user; the caller closes it. */
    public Admin admin(BrokerProcess broker) {
        Map<String, Object> settings = client(broker, Listener.SASL_PLAINTEXT, login("PLAIN", ADMIN));
        settings.put("default.api.timeout.ms", Limits.HANG_MS);
        return Admin.create(settings);
    }

    public static String password(String user) {
        return user + "-secret";
    }

    /** The credentials of a user of PLAIN or SCRAM. */
    public static Map<String, String> login(String mechanism, String user) {
        return login(mechanism, user, password(user));
    }

    /** The same with another password than the user's. */
    public static Map<String, String> login(String mechanism, String user, String password) {
        String module = mechanism.equals("PLAIN") ? PLAIN_MODULE : SCRAM_MODULE;
        return Map.of("sasl.mechanism", mechanism, "sasl.jaas.config", jaas(module, user, password, ""));
    }

    /** The credentials of the holder of a delegation token. */
    public static Map<String, String> tokenLogin(String tokenId, byte[] hmac) {
        return Map.of(
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                jaas(SCRAM_MODULE, tokenId, Base64.getEncoder().encodeToString(hmac), " tokenauth=true"));
    }

    private static String jaas(String module, String user, String password, String options) {
        return "%s required username=\"%s\" password=\"%s\"%s;".formatted(module, user, password, options);
    }
}
