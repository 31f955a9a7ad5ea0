package io.moldau.protocol.security.sasl;

import io.moldau.config.AuthenticationClasses;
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
import javax.security.auth.login.Configuration;

/**
 * Builds SASL mechanisms from Kafka's settings. The mechanisms need no closing: they refresh keys, tokens and tickets
 * when an authentication uses them. Safe from any thread. No problem that a method reports contains a secret.
 */
public final class SaslMechanisms {
    private static final SecureRandom RANDOM = new SecureRandom();

    /** One for the process: different salts on two listeners would reveal that a user does not exist. */
    private static final String SALT_SECRET = nonce();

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
        String name = betweenBrokers(broker, listener);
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

    /** Whether a mechanism of a listener names a class or a login module that is not built in. Blocks. */
    public static boolean hasPlugIns(Settings broker, String listener) {
        try {
            return enabled(broker, listener).stream().anyMatch(name -> {
                Settings settings = broker.ofListener(listener, name);
                return AuthenticationClasses.plugIn(settings, AuthenticationClasses.SERVER_HANDLER) != null
                        || AuthenticationClasses.OF_CLIENT.stream()
                                .anyMatch(key -> AuthenticationClasses.plugIn(settings, key) != null)
                        || !foreignModules(broker, listener, name).isEmpty();
            });
        } catch (ConfigException e) {
            return false; // ofListener reports it with all other problems
        }
    }

    /**
     * The login modules of a listener's mechanism that are not built in. Blocks.
     *
     * @throws ConfigException if its JAAS is malformed
     */
    public static List<String> foreignModules(Settings broker, String listener, String mechanism) {
        return Jaas.ofListener(broker, listener, mechanism, Configuration::getConfiguration)
                .foreign();
    }

    /** One mechanism as in {@link #ofListener}, for a caller that takes care of the plug-ins that the settings name. */
    public static ServerMechanism builtInServer(
            Settings broker, String listener, String name, ScramCredentials credentials, Clock clock) {
        Jaas jaas = Jaas.ofListener(broker, listener, name, Configuration::getConfiguration);
        return builtInServer(name, broker.ofListener(listener, name), jaas, credentials, clock);
    }

    /** As {@link #ofBroker}, for a caller that takes care of the plug-ins that the settings name. */
    public static ClientMechanism builtInClient(Settings broker, String listener, Clock clock) {
        String name = betweenBrokers(broker, listener);
        Jaas jaas = Jaas.ofListener(broker, listener, name, Configuration::getConfiguration);
        return builtInClient(name, broker.ofListener(listener, name), jaas, clock);
    }

    /**
     * The name of the mechanism that brokers use at a listener of each other.
     *
     * @throws ConfigException if the listener lacks it
     */
    public static String betweenBrokers(Settings broker, String listener) {
        String key = "sasl.mechanism.inter.broker.protocol";
        String name = broker.getString(key);
        if (!enabled(broker, listener).contains(name)) {
            throw new ConfigException(
                    key + "=" + name + ": must be in sasl.enabled.mechanisms of listener " + listener);
        }
        return name;
    }

    /** The names of a listener's mechanisms. */
    public static List<String> enabled(Settings broker, String listener) {
        return broker.ofListener(listener).getList("sasl.enabled.mechanisms").stream()
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    private static ServerMechanism server(
            String name, Settings settings, Jaas jaas, ScramCredentials credentials, Clock clock) {
        refusePlugIn(settings, AuthenticationClasses.SERVER_HANDLER);
        AuthenticationClasses.OF_CLIENT.forEach(key -> refusePlugIn(settings, key));
        return builtInServer(name, settings, jaas.builtIn(), credentials, clock);
    }

    private static ServerMechanism builtInServer(
            String name, Settings settings, Jaas jaas, ScramCredentials credentials, Clock clock) {
        return switch (name) {
            case PlainClient.NAME -> new PlainServer(jaas);
            case OAuthClient.NAME -> new OAuthServer(new JwtValidator(settings, jaas, clock));
            case GssapiClient.NAME -> new GssapiServer(settings, jaas);
            default -> new ScramServer(scram(name), credentials, SaslMechanisms::nonce, SALT_SECRET);
        };
    }

    private static ClientMechanism client(String name, Settings settings, Jaas jaas, Clock clock) {
        AuthenticationClasses.OF_CLIENT.forEach(key -> refusePlugIn(settings, key));
        return builtInClient(name, settings, jaas.builtIn(), clock);
    }

    private static ClientMechanism builtInClient(String name, Settings settings, Jaas jaas, Clock clock) {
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
        String name = AuthenticationClasses.plugIn(settings, key);
        if (name != null) {
            throw new ConfigException(
                    key + "=" + name
                            + ": Moldau loads no plug-ins here, only in a broker's process, and would authenticate without this class");
        }
    }

    private static String nonce() {
        byte[] bytes = new byte[16];
        RANDOM.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
