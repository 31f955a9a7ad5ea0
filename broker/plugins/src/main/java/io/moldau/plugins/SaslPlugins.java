package io.moldau.plugins;

import static io.moldau.config.AuthenticationClasses.CLIENT_HANDLER;
import static io.moldau.config.AuthenticationClasses.LOGIN;
import static io.moldau.config.AuthenticationClasses.LOGIN_HANDLER;
import static io.moldau.config.AuthenticationClasses.SERVER_HANDLER;

import io.moldau.broker.plugin.AuthenticationPlugins.Served;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.AuthenticationClasses;
import io.moldau.config.BrokerConfig;
import io.moldau.config.BrokerOverrides;
import io.moldau.config.ConfigException;
import io.moldau.config.Settings;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ScramMechanism;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.sasl.SaslMechanisms;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import javax.security.auth.Subject;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.auth.Login;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosClientCallbackHandler;
import org.apache.kafka.common.security.kerberos.KerberosLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler;
import org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plug-ins of one mechanism on one listener: its handlers and its login, each created at its first use. An end of the
 * mechanism that needs none of them stays built in. Any thread but a loop.
 */
final class SaslPlugins {

    static final String GSSAPI = "GSSAPI";
    private static final String OAUTH = "OAUTHBEARER";
    private static final String PLAIN = "PLAIN";
    private static final String JAAS = "sasl.jaas.config";
    private static final String KINIT = "sasl.kerberos.kinit.cmd";
    private static final Logger LOG = LoggerFactory.getLogger(SaslPlugins.class);

    private final PluginHost host;
    private final String listener;
    private final String mechanism;
    private final Map<String, @Nullable Object> values;

    /** The classes of others by their keys, without a prefix; a login module stands under {@link #JAAS}. */
    private final Map<String, String> named = new HashMap<>();

    private final Map<String, Plugin<?>> offered = new HashMap<>();
    private final Map<String, AuthenticateCallbackHandler> handlers = new HashMap<>();
    private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();
    private @Nullable LoginManager login;
    private @Nullable Served server;
    private @Nullable ClientMechanism client;

    /** Loads the classes: a missing one must not leave its place to a default. */
    SaslPlugins(PluginHost host, BrokerConfig config, Settings broker, String listener, String mechanism) {
        this.host = host;
        this.listener = listener;
        this.mechanism = mechanism;
        this.values = host.valuesOf(config, listener);
        // Kafka's login runs this program, so no client may choose it.
        Settings file = config.withOverrides(new BrokerOverrides(Map.of(), Map.of()), ignored -> {})
                .settings();
        values.put(KINIT, file.ofListener(listener).getString(KINIT));
        for (String key : List.of(SERVER_HANDLER, LOGIN_HANDLER, LOGIN, CLIENT_HANDLER)) {
            String className = classOf(broker, key);
            if (className != null) {
                Class<?> type = key.equals(LOGIN) ? Login.class : AuthenticateCallbackHandler.class;
                host.load(setting(key), className, type);
                named.put(key, className);
            }
        }
        SaslMechanisms.foreignModules(broker, listener, mechanism).forEach(module -> named.putIfAbsent(JAAS, module));
        if (OAuthBearerUnsecuredValidatorCallbackHandler.class.getName().equals(named.get(SERVER_HANDLER))) {
            throw new ConfigException(setting(SERVER_HANDLER) + "=" + named.get(SERVER_HANDLER)
                    + ": admits anyone under any name, since it checks no signature");
        }
    }

    /** Only a key that Kafka reads counts: both brokers must admit the same clients. */
    private @Nullable String classOf(Settings broker, String key) {
        String any = AuthenticationClasses.plugIn(broker.ofListener(listener, mechanism), key);
        String read = key.equals(CLIENT_HANDLER)
                ? AuthenticationClasses.plugIn(broker.ofListener(listener), key)
                : broker.isSetFor(listener, mechanism.toLowerCase(Locale.ROOT) + "." + key) ? any : null;
        if (any != null && read == null) {
            LOG.warn("{}={} has no effect as it is written, as in Kafka: use {}", key, any, setting(key));
        }
        return read;
    }

    private String setting(String key) {
        String prefix = key.equals(CLIENT_HANDLER) ? listener : listener + "." + mechanism;
        return ("listener.name." + prefix + "." + key).toLowerCase(Locale.ROOT);
    }

    /** The first of these keys that names a plug-in, or null. */
    private @Nullable String firstOf(String... keys) {
        return List.of(keys).stream().filter(named::containsKey).findFirst().orElse(null);
    }

    private @Nullable String loginKey() {
        return firstOf(LOGIN_HANDLER, LOGIN, JAAS);
    }

    /** A login module may bring a server of its own. The credentials of SCRAM and the keys of OAuth stay Moldau's. */
    private @Nullable String serverKey() {
        if (mechanism.equals(OAUTH) || ScramMechanism.named(mechanism).isPresent()) {
            return firstOf(SERVER_HANDLER);
        }
        return mechanism.equals(PLAIN)
                ? firstOf(SERVER_HANDLER, JAAS)
                : firstOf(SERVER_HANDLER, LOGIN_HANDLER, LOGIN, JAAS);
    }

    /** Fails where {@link #server} would, as far as that shows without a plug-in's instance. */
    SaslPlugins check(Settings broker, ScramCredentials credentials) {
        String key = serverKey();
        if (key == null) {
            builtIn(broker, credentials);
        } else {
            jaas(key);
        }
        return this;
    }

    private ServerMechanism builtIn(Settings broker, ScramCredentials credentials) {
        return SaslMechanisms.builtInServer(broker, listener, mechanism, credentials, SystemClock.INSTANCE);
    }

    synchronized Served server(Settings broker, ScramCredentials credentials) {
        String key = serverKey();
        String loginKey = loginKey();
        if (key == null) {
            if (loginKey != null) {
                login(loginKey); // as in Kafka, also on a listener that brokers do not use
            }
            return new Served(builtIn(broker, credentials), null);
        }
        if (server == null) {
            AuthenticateCallbackHandler handler = handler(
                    SERVER_HANDLER,
                    key,
                    mechanism.equals(PLAIN) ? PlainServerCallbackHandler::new : SaslServerCallbackHandler::new);
            Subject subject = loginKey != null || mechanism.equals(GSSAPI)
                    ? login(loginKey == null ? key : loginKey).subject()
                    : new Subject();
            ServerMechanism served = host.call(
                    setting(key),
                    className(key),
                    "creating its SASL server",
                    () -> new KafkaSaslServer(mechanism, values, handler, subject));
            server = new Served(served, offer(key));
        }
        return server;
    }

    synchronized ClientMechanism client(Settings broker) {
        String key = firstOf(CLIENT_HANDLER, LOGIN_HANDLER, LOGIN, JAAS);
        if (key == null) {
            return SaslMechanisms.builtInClient(broker, listener, SystemClock.INSTANCE);
        }
        if (client == null) {
            AuthenticateCallbackHandler handler = handler(
                    CLIENT_HANDLER,
                    key,
                    switch (mechanism) {
                        case GSSAPI -> KerberosClientCallbackHandler::new;
                        case OAUTH -> OAuthBearerSaslClientCallbackHandler::new;
                        default -> SaslClientCallbackHandler::new;
                    });
            String loginKey = loginKey();
            LoginManager own = login(loginKey == null ? key : loginKey);
            var kafka = new KafkaSaslClient.Source(mechanism, values, handler, own, jaas(key));
            client = new KafkaSaslClient(kafka, offer(key));
        }
        return client;
    }

    /** Both ends share the counts if they have the same plug-in, such as a login module. */
    private Plugin<?> offer(String key) {
        return offered.computeIfAbsent(key, absent -> host.offer(setting(key), className(key), this));
    }

    private String className(String key) {
        return named.getOrDefault(key, "");
    }

    /** Kafka's loader refuses the modules that {@code org.apache.kafka.disallowed.login.modules} lists (CVE-2023-25194). */
    private JaasContext jaas(String blamed) {
        return host.call(setting(blamed), className(blamed), "loading its JAAS", () -> {
            JaasContext context = JaasContext.loadServerContext(ListenerName.normalised(listener), mechanism, values);
            for (AppConfigurationEntry entry : context.configurationEntries()) {
                // A login module registers the factories of its mechanism when it is initialised.
                Class.forName(entry.getLoginModuleName(), true, SaslPlugins.class.getClassLoader());
            }
            return context;
        });
    }

    /** A listener that cannot open is tried again and again, which must not pile up instances. */
    private AuthenticateCallbackHandler handler(
            String key, String blamed, Supplier<AuthenticateCallbackHandler> otherwise) {
        return handlers.computeIfAbsent(key, absent -> {
            JaasContext jaas = jaas(blamed);
            AuthenticateCallbackHandler handler = named.containsKey(key)
                    ? host.create(setting(key), className(key), AuthenticateCallbackHandler.class)
                    : otherwise.get();
            AutoCloseable closing = handler instanceof AutoCloseable itself ? itself : handler::close;
            try {
                host.run(
                        setting(blamed),
                        className(blamed),
                        "configure",
                        () -> handler.configure(values, mechanism, jaas.configurationEntries()));
            } catch (ConfigException e) {
                host.release(closing);
                throw e;
            }
            open.add(closing);
            return handler;
        });
    }

    /** Kafka's own logins, whose threads renew tokens and tickets by {@code sasl.login.refresh.*}. */
    private LoginManager login(String blamed) {
        if (login == null) {
            JaasContext jaas = jaas(blamed);
            Class<? extends Login> otherwise = switch (mechanism) {
                case GSSAPI -> KerberosLogin.class;
                case OAUTH -> OAuthBearerRefreshingLogin.class;
                default -> DefaultLogin.class;
            };
            LoginManager acquired = host.call(
                    setting(blamed),
                    className(blamed),
                    "the login",
                    () -> LoginManager.acquireLoginManager(jaas, mechanism, otherwise, values));
            open.add(0, acquired::release);
            login = acquired;
        }
        return login;
    }

    void close() {
        open.forEach(host::release);
        open.clear();
    }
}
