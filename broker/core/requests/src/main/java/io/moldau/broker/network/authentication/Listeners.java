package io.moldau.broker.network.authentication;

import io.moldau.broker.network.ListenerSecurity;
import io.moldau.broker.plugin.EngineFactory;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.AuthenticationClasses;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.SecurityProtocol;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.security.SslPrincipalRules;
import io.moldau.protocol.security.Tls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The security of a broker's listeners, and of its connections to the inter-broker listener of others. Any thread may
 * read; one thread at a time reloads certificates and replaces listeners.
 */
public final class Listeners {
    /** How often the broker checks whether its key and trust store files have changed. */
    public static final long RELOAD_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    private final ScramCredentials credentials;
    private final SecurityPort port;
    private final ListenerPlugins plugins;
    private final Clock clock;
    private final Map<String, ListenerSecurity> listeners = new ConcurrentHashMap<>();
    private final Map<Endpoint, ListenerCertificates> certificates =
            new ConcurrentSkipListMap<>(Comparator.comparing(Endpoint::listener));
    private final Map<Endpoint, EngineFactory> factories =
            new ConcurrentSkipListMap<>(Comparator.comparing(Endpoint::listener));
    private ClientSecurity interBroker = ClientSecurity.PLAINTEXT;

    /** The settings that were decrypted last; the reloads own both. */
    private volatile BrokerConfig encrypted;

    private volatile Settings decrypted;

    /**
     * Loads stores and credentials. Blocks.
     *
     * @throws ConfigException that names each listener with a problem
     */
    public Listeners(BrokerConfig config, ScramCredentials credentials, SecurityPort port, Clock clock) {
        this(config, config.network().listeners(), credentials, port, clock);
    }

    /** The same for some of the listeners. */
    public Listeners(
            BrokerConfig config,
            List<Endpoint> endpoints,
            ScramCredentials credentials,
            SecurityPort port,
            Clock clock) {
        this(config, endpoints, credentials, new ListenerPlugins(port, Plugins.NONE, false), clock);
    }

    /** The same with plug-ins; the other constructors refuse settings that name one. */
    public Listeners(
            BrokerConfig config,
            List<Endpoint> endpoints,
            ScramCredentials credentials,
            ListenerPlugins plugins,
            Clock clock) {
        this.credentials = credentials;
        this.port = plugins.port();
        this.plugins = plugins;
        this.clock = clock;
        this.encrypted = config;
        this.decrypted = decrypt(config);
        decrypted.requireSupported();
        List<String> problems = new ArrayList<>();
        for (Endpoint endpoint : endpoints) {
            if (endpoint.security() != SecurityProtocol.PLAINTEXT || hasBuilder(endpoint)) {
                boolean isInterBroker =
                        endpoint.listener().equals(config.network().interBrokerListener());
                problems.addAll(problemsOf(() -> naming(endpoint, () -> load(endpoint, isInterBroker))));
            }
        }
        if (!problems.isEmpty()) {
            discard();
            throw new ConfigException(problems);
        }
    }

    private boolean hasBuilder(Endpoint endpoint) {
        return AuthenticationClasses.plugIn(decrypted.ofListener(endpoint.listener()), AuthenticationClasses.BUILDER)
                != null;
    }

    private static Settings decrypt(BrokerConfig config) {
        return new PasswordEncoder(config.settings())
                .decrypted(problem -> LOG.error("stored setting ignored: {}", problem));
    }

    private static List<String> problemsOf(Runnable step) {
        try {
            step.run();
            return List.of();
        } catch (ConfigException e) {
            return e.problems();
        }
    }

    private static void naming(Endpoint endpoint, Runnable step) {
        try {
            step.run();
        } catch (ConfigException e) {
            throw new ConfigException(e.problems().stream()
                    .map(problem -> "listener " + endpoint.listener() + ": " + problem)
                    .toList());
        }
    }

    /** Each listener and the inter-broker client have their own threads, so a flood on one delays no other. */
    private void load(Endpoint endpoint, boolean isInterBroker) {
        String name = endpoint.listener();
        Tls tls = null;
        if (endpoint.security().hasTls() && SslConfig.hasPlugIns(decrypted.ofListener(name))) {
            EngineFactory factory = plugins.engines(encrypted, endpoint);
            if (factory != null) {
                factories.put(endpoint, factory);
                tls = Tls.of(factory);
            }
        } else if (endpoint.security().hasTls()) {
            var loaded = new ListenerCertificates(endpoint, isInterBroker, decrypted, port, clock);
            certificates.put(endpoint, loaded);
            tls = new Tls(loaded, port.computingThreads("tls-" + name));
        }
        boolean hasSasl = endpoint.security().hasSasl();
        Map<String, ListenerSecurity.Mechanism> mechanisms = new LinkedHashMap<>();
        if (hasSasl) {
            plugins.mechanisms(encrypted, decrypted, name, credentials)
                    .forEach((mechanism, served) -> mechanisms.put(
                            mechanism,
                            new ListenerSecurity.Mechanism(
                                    served.server(),
                                    port.waitingThreads("sasl-" + name),
                                    decrypted.ofListener(name, mechanism).getLong("connections.max.reauth.ms"),
                                    served.plugin())));
        }
        Settings own = decrypted.ofListener(name);
        var limits = new ListenerSecurity.Limits(
                own.getInt("sasl.server.max.receive.size"),
                own.getLong("moldau.authentication.timeout.ms"),
                own.getLong("connection.failed.authentication.delay.ms"));
        var rules = new SslPrincipalRules(own.getString("ssl.principal.mapping.rules"));
        listeners.put(
                name,
                new ListenerSecurity(
                        endpoint.security(),
                        tls,
                        rules,
                        mechanisms,
                        limits,
                        plugins.builder(encrypted, decrypted, endpoint)));
        if (isInterBroker) {
            ClientMechanism login = hasSasl ? plugins.interBroker(encrypted, decrypted, name) : null;
            interBroker = new ClientSecurity(
                    tls == null ? null : new Tls(tls.context(), port.computingThreads("tls-client"), tls.foreign()),
                    login == null ? null : new ClientSecurity.Sasl(login, port.waitingThreads("sasl-client")));
        }
    }

    /** The listeners with TLS, SASL or a principal builder, by name. */
    public Map<String, ListenerSecurity> secured() {
        return Collections.unmodifiableMap(listeners);
    }

    /** For the connections that this broker opens. */
    public ClientSecurity interBroker() {
        return interBroker;
    }

    /** Loads further listeners with the same credentials. Blocks. */
    public Listeners load(BrokerConfig config, List<Endpoint> endpoints) {
        return new Listeners(config, endpoints, credentials, plugins, clock);
    }

    /** Closes the plug-ins of listeners that never open. Blocks. */
    public void discard() {
        factories.values().forEach(EngineFactory::close);
        factories.clear();
    }

    /** Forgets the closed listeners, and takes over the opened ones. Brokers use none of them. */
    public void replace(List<Endpoint> closed, Listeners opened) {
        for (Endpoint endpoint : closed) {
            listeners.remove(endpoint.listener());
            certificates.remove(endpoint);
            Optional.ofNullable(factories.remove(endpoint)).ifPresent(EngineFactory::close);
        }
        listeners.putAll(opened.listeners);
        certificates.putAll(opened.certificates);
        factories.putAll(opened.factories);
        opened.logCertificates();
    }

    /** The settings from which the certificates were loaded last, with their passwords decrypted. */
    public Settings settings() {
        return decrypted;
    }

    public boolean hasCertificates() {
        return !certificates.isEmpty() || !factories.isEmpty();
    }

    public void logCertificates() {
        certificates.values().forEach(ListenerCertificates::log);
        factories.forEach(
                (endpoint, factory) -> LOG.info("listener {} uses the engines of {}", endpoint.listener(), factory));
    }

    /** Reads the stores of each listener again, and keeps those that it cannot use. Blocks. */
    public void reload(BrokerConfig config) {
        if (!config.equals(encrypted)) {
            decrypted = decrypt(config);
            encrypted = config;
        }
        certificates.values().forEach(each -> each.reload(decrypted));
        factories.values().forEach(EngineFactory::poll);
    }

    /**
     * Checks the stores whose settings change or are set again, of the listeners that stay. A problem of other stores
     * must not block the change. Blocks.
     *
     * @param named the keys that the request sets
     * @throws ConfigException if a listener would reject them
     */
    void verify(BrokerConfig before, BrokerConfig after, Set<String> named) {
        Settings present = decrypt(before);
        Settings next = decrypt(after);
        certificates.forEach((endpoint, each) -> {
            boolean changes = !SslConfig.ofListener(next, endpoint).equals(SslConfig.ofListener(present, endpoint));
            if ((changes || namesStore(named, endpoint))
                    && after.network().listeners().stream()
                            .anyMatch(stays -> stays.listener().equals(endpoint.listener()))) {
                naming(endpoint, () -> each.verified(next));
            }
        });
        factories.forEach((endpoint, factory) -> {
            if (namesStore(named, endpoint)
                    && SslConfig.ofListener(next, endpoint).equals(SslConfig.ofListener(present, endpoint))) {
                naming(endpoint, factory::reload);
            }
        });
    }

    private static boolean namesStore(Set<String> named, Endpoint listener) {
        String prefix = "listener.name." + listener.listener().toLowerCase(Locale.ROOT) + ".ssl.";
        return named.contains(prefix + "keystore.location") || named.contains(prefix + "truststore.location");
    }

    /**
     * Loads the listeners as the next start would: a broker that does not start cannot take the setting back. Blocks.
     *
     * @throws ConfigException with the problems that the change adds
     */
    void verifyNextStart(BrokerConfig before, BrokerConfig after) {
        List<String> added = new ArrayList<>(problemsOf(() -> tryOut(after)));
        if (!added.isEmpty()) {
            added.removeAll(problemsOf(() -> tryOut(before)));
        }
        if (!added.isEmpty()) {
            throw new ConfigException("the broker would not start again: " + String.join("; ", added));
        }
    }

    private Listeners tryOut(BrokerConfig config) {
        var trial = new ListenerPlugins(port, plugins.plugins(), true);
        return new Listeners(config, config.network().listeners(), credentials, trial, clock);
    }

    /**
     * Reloads the certificates from now on, whenever their settings or their files change; on {@code loop}, at start.
     *
     * @return reloads them at once; on {@code loop}
     */
    public Runnable keepCurrent(Supplier<BrokerConfig> config, Background background, Loop loop) {
        if (!hasCertificates()) {
            return () -> {};
        }
        Reloads reloads = new Reloads(config, background, loop);
        reloads.run();
        return reloads;
    }

    /** Runs one reload at a time. */
    private final class Reloads implements Runnable {
        private final Supplier<BrokerConfig> config;
        private final Background background;
        private final Loop loop;

        /** Null while a reload runs. */
        private Loop.@Nullable Timer next = () -> {};

        Reloads(Supplier<BrokerConfig> config, Background background, Loop loop) {
            this.config = config;
            this.background = background;
            this.loop = loop;
        }

        @Override
        public void run() {
            if (next == null) {
                return;
            }
            next.cancel();
            next = null;
            BrokerConfig used = config.get();
            background.run(
                    () -> {
                        reload(used);
                        return true;
                    },
                    loop,
                    (done, error) -> {
                        if (error != null) {
                            LOG.warn("cannot look for new certificates: {}", error.toString());
                        }
                        next = loop.schedule(used.equals(config.get()) ? RELOAD_MS : 0, this);
                    });
        }
    }
}
