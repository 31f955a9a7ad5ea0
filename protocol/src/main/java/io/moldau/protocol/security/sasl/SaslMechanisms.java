package io.moldau.protocol.security.sasl;

import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.login.Configuration;

/**
 * Builds SASL mechanisms from Kafka's settings. The mechanisms need no closing: they refresh keys, tokens and tickets
 * when an authentication uses them. Safe from any thread. No problem that a method reports contains a secret.
 */
public final class SaslMechanisms {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** One for the process: different salts on two listeners would reveal that a user does not exist. */
    private static final String SALT_SECRET = nonce();

    private static final List<String> PLUG_IN_KEYS =
            List.of("sasl.client.callback.handler.class", "sasl.login.callback.handler.class", "sasl.login.class");

    /** Kafka's own plug-ins whose behaviour is built in. Its handlers of unsigned tokens are not among them. */
    private static final Set<String> BUILT_IN = Stream.of(
                    "authenticator.AbstractLogin$DefaultLoginCallbackHandler",
                    "authenticator.DefaultLogin",
                    "authenticator.SaslClientCallbackHandler",
                    "authenticator.SaslServerCallbackHandler",
                    "kerberos.KerberosClientCallbackHandler",
                    "kerberos.KerberosLogin",
                    "oauthbearer.OAuthBearerLoginCallbackHandler",
                    "oauthbearer.OAuthBearerValidatorCallbackHandler",
                    "oauthbearer.internals.OAuthBearerRefreshingLogin",
                    "oauthbearer.internals.OAuthBearerSaslClientCallbackHandler",
                    "oauthbearer.secured.OAuthBearerLoginCallbackHandler",
                    "oauthbearer.secured.OAuthBearerValidatorCallbackHandler",
                    "plain.internals.PlainServerCallbackHandler",
                    "scram.internals.ScramServerCallbackHandler")
            .map(name -> "org.apache.kafka.common.security." + name)
            .collect(Collectors.toUnmodifiableSet());

    private SaslMechanisms() {}

    /**
     * The mechanisms of a listener by name, in the order of its {@code sasl.enabled.mechanisms}. May block: it reads
     * keytabs and fetches the keys of an identity provider.
     *
     * @throws ConfigException with the problems of all mechanisms
     */
    public static Map<String, ServerMechanism> ofListener(
            Settings broker, String listener, ScramCredentials credentials, Clock clock) {
        Map<String, ServerMechanism> mechanisms = new LinkedHashMap<>();
        List<String> problems = new ArrayList<>();
        List<String> names = enabled(broker, listener);
        if (names.isEmpty()) {
            problems.add("sasl.enabled.mechanisms=: must name a mechanism for listener " + listener);
        }
        for (String name : names) {
            try {
                Jaas jaas = Jaas.ofListener(broker, listener, name, Configuration::getConfiguration);
                mechanisms.put(name, server(name, broker.ofListener(listener, name), jaas, credentials, clock));
            } catch (ConfigException e) {
                e.problems()
                        .forEach(problem -> problems.add(
                                name + " in sasl.enabled.mechanisms of listener " + listener + ": " + problem));
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return Collections.unmodifiableMap(mechanisms);
    }

    /**
     * The mechanism with which a broker authenticates at that listener of other brokers: {@code
     * sasl.mechanism.inter.broker.protocol}, with the credentials in the listener's JAAS. Logs in at its first use.
     *
     * @throws ConfigException if the listener lacks the mechanism or credentials for it
     */
    public static ClientMechanism ofBroker(Settings broker, String listener, Clock clock) {
        String key = "sasl.mechanism.inter.broker.protocol";
        String name = broker.getString(key);
        if (!enabled(broker, listener).contains(name)) {
            throw new ConfigException(
                    key + "=" + name + ": must be in sasl.enabled.mechanisms of listener " + listener);
        }
        Jaas jaas = Jaas.ofListener(broker, listener, name, Configuration::getConfiguration);
        return client(name, broker.ofListener(listener, name), jaas, clock);
    }

    /**
     * A client's {@code sasl.mechanism}, with the credentials in {@code sasl.jaas.config} or else in the section
     * KafkaClient of the JAAS file. Logs in at its first use.
     *
     * @throws ConfigException if the mechanism is unknown or lacks a setting
     */
    public static ClientMechanism ofClient(Settings client, Clock clock) {
        String name = client.getString("sasl.mechanism");
        try {
            return client(name, client, Jaas.ofClient(client, Configuration::getConfiguration), clock);
        } catch (ConfigException e) {
            throw new ConfigException(e.problems().stream()
                    .map(problem -> "sasl.mechanism=" + name + ": " + problem)
                    .toList());
        }
    }

    private static List<String> enabled(Settings broker, String listener) {
        return broker.ofListener(listener).getList("sasl.enabled.mechanisms").stream()
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    private static ServerMechanism server(
            String name, Settings settings, Jaas jaas, ScramCredentials credentials, Clock clock) {
        refusePlugIn(settings, "sasl.server.callback.handler.class");
        PLUG_IN_KEYS.forEach(key -> refusePlugIn(settings, key));
        return switch (name) {
            case PlainClient.NAME -> new PlainServer(jaas);
            case OAuthClient.NAME -> new OAuthServer(new JwtValidator(settings, jaas, clock));
            case GssapiClient.NAME -> new GssapiServer(settings, jaas);
            default -> new ScramServer(scram(name), credentials, SaslMechanisms::nonce, SALT_SECRET);
        };
    }

    private static ClientMechanism client(String name, Settings settings, Jaas jaas, Clock clock) {
        PLUG_IN_KEYS.forEach(key -> refusePlugIn(settings, key));
        return switch (name) {
            case PlainClient.NAME -> new PlainClient(jaas);
            case OAuthClient.NAME -> new OAuthClient(settings, jaas, clock);
            case GssapiClient.NAME -> new GssapiClient(settings, jaas, clock);
            default -> new ScramClient(scram(name), jaas, SaslMechanisms::nonce);
        };
    }

    private static ScramMechanism scram(String name) {
        return ScramMechanism.named(name)
                .orElseThrow(() ->
                        new ConfigException("must be one of PLAIN, SCRAM-SHA-256, SCRAM-SHA-512, OAUTHBEARER, GSSAPI"));
    }

    private static void refusePlugIn(Settings settings, String key) {
        String name = settings.findString(key);
        if (name != null && !BUILT_IN.contains(name)) {
            throw new ConfigException(
                    key + "=" + name + ": Moldau loads no plug-ins, and would authenticate without this class");
        }
    }

    private static String nonce() {
        byte[] bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
