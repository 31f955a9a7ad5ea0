package io.moldau.http;

import io.moldau.admin.Admin;
import io.moldau.admin.ClusterAdmin;
import io.moldau.admin.Futures;
import io.moldau.admin.PartialResult;
import io.moldau.broker.Broker;
import io.moldau.broker.log.store.OpeningProgress;
import io.moldau.broker.parts.RelationGraph;
import io.moldau.broker.security.SecurityView;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ClientConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.config.HttpConfig;
import io.moldau.config.Settings;
import io.moldau.config.file.ClientFile;
import io.moldau.http.Site.Route;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.SystemClock;
import io.moldau.protocol.security.system.SystemSecurity;
import io.moldau.report.GroupLag;
import io.moldau.report.records.ConsumerReader;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The HTTP endpoints of one broker. The port is open before the broker starts and until it has stopped, so that its
 * state can be seen all the time.
 */
public final class BrokerHttp implements AutoCloseable {

    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int QUERY_TIMEOUT_MS = 50_000;

    /** The console shows one page of messages at a time: the rest of a larger fetch would be thrown away. */
    private static final int FETCH_BYTES = 1 << 20;

    /** Readers of messages share the heap with the broker, and a small batch may decompress to a large one. */
    private static final int MAX_DECOMPRESSED_BYTES = 32 << 20;

    private static final int MESSAGES_THREADS = 2;

    private static final int ACTION_THREADS = 2;

    private static final int API_THREADS = 4;

    private static final int LOGIN_THREADS = 2;
    private static final int MAX_WAITING_LOGINS = 64;

    /** More than all sessions and all waiting logins can cause, so that no client is left open. */
    private static final int MAX_WAITING_UPKEEP = 1_000;

    /** Prometheus gives up a scrape after 10 seconds by default. */
    private static final Duration MAX_WAIT_FOR_LAG = Duration.ofSeconds(3);

    private volatile @Nullable Broker broker;
    private volatile boolean stopping;
    private volatile @Nullable Admin admin;
    private volatile @Nullable GroupLagReader lags;
    private volatile Map<String, String> clientProperties = Map.of();
    private final HistoryResource history = new HistoryResource();
    private final HttpPort port;
    private final ActionResource actions;
    private final Settings settingsOfFile;
    private final List<Endpoint> configured;
    private final boolean hasLogin;
    private final BackgroundThreads logins = new BackgroundThreads("http-login", LOGIN_THREADS, MAX_WAITING_LOGINS);
    private final BackgroundThreads upkeep = new BackgroundThreads("http-sessions", LOGIN_THREADS, MAX_WAITING_UPKEEP);

    /** The broker, once it serves clients. */
    private volatile @Nullable Broker serving;

    /**
     * The properties in moldau.http.client.config. Whoever reaches the port may see what they show, so it never uses the
     * broker's credentials.
     */
    private final Map<String, String> credentials;

    /** Why the API cannot read the cluster of a started broker, or null. */
    private volatile @Nullable String noAccess;

    /** The host names under which browsers may reach this broker, in lower case. */
    private volatile Set<String> names;

    private BrokerHttp(HostPort address, HttpConfig config, List<Endpoint> advertised, Settings settings)
            throws IOException {
        this.settingsOfFile = settings;
        this.configured = advertised;
        this.hasLogin = config.protection().hasLogin();
        this.credentials = config.clientFile() == null ? Map.of() : clientFile(config.clientFile());
        this.names = lowerCase(Stream.of(
                        Stream.of(address.host()),
                        config.names().stream(),
                        advertised.stream().map(Endpoint::host).filter(host -> !host.isEmpty()))
                .flatMap(Function.identity()));
        if (hasLogin) {
            LoginListener unused = loginListener(); // refuses the start if nobody could log in
        }
        InstantSource clock = InstantSource.system();
        Resource messages = config.showsMessages()
                ? new Messages(visitor -> ConsumerReader.open(visitor.clientProperties()), clock)
                : Messages::refuse;
        Resource searches = config.showsMessages() ? new Searches(clock) : Messages::refuse;
        Resource api = history.before(new Api(messages, searches, clock));
        this.actions = new ActionResource(config.allowsActions());
        this.port = HttpPort.open(
                address,
                new BrowserRules(new HostCheck(() -> names), config.protection()),
                site(new Health(this::state), query -> metrics(), api, actions, this::query),
                loop -> gate(config, loop),
                config.protection().hasTls()
                        ? new PortCertificates(this::settings, SystemSecurity.INSTANCE, SystemClock.INSTANCE)
                        : null);
    }

    private static Map<String, String> clientFile(String path) {
        try {
            return ClientFile.read(Path.of(path), System.getenv(), LoggerFactory.getLogger(BrokerHttp.class)::warn);
        } catch (ConfigException e) {
            throw new ConfigException("moldau.http.client.config: " + e.getMessage(), e);
        }
    }

    private Gate gate(HttpConfig config, Loop loop) {
        HttpConfig.Protection protection = config.protection();
        SecureRandom random = new SecureRandom();
        Sessions sessions = protection.hasLogin()
                ? new Sessions(
                        new ClusterLogin(this::loginListener, this::security, protection.admitsHostAcls()),
                        protection,
                        new Sessions.Ports(loop, SystemClock.INSTANCE, random, logins, upkeep))
                : null;
        return new Gate(config, new SharedVisitor(), Sessions.newSecret(random), sessions);
    }

    /** Everyone, on a port without a login. */
    private final class SharedVisitor implements Visitor {
        @Override
        public Admin admin() {
            return BrokerHttp.this.admin();
        }

        @Override
        public Map<String, String> clientProperties() {
            Admin unused = admin(); // refuses while the cluster cannot be read
            return clientProperties;
        }

        @Override
        public String name() {
            return "";
        }
    }

    /** As the broker's listeners are now, which may change while it runs. */
    private LoginListener loginListener() {
        Broker current = serving;
        try {
            return new LoginListener(
                    settings(), current == null ? configured : current.advertised(), withLimits(credentials));
        } catch (ConfigException e) {
            if (current == null) {
                throw e;
            }
            throw new HttpException(HttpResponseStatus.SERVICE_UNAVAILABLE, String.valueOf(e.getMessage()));
        }
    }

    private Settings settings() {
        Broker current = serving;
        return current == null ? settingsOfFile : current.security().settings();
    }

    private SecurityView security() {
        Broker current = serving;
        if (current == null) {
            throw new HttpException(HttpResponseStatus.SERVICE_UNAVAILABLE, "the broker is starting");
        }
        return current.security();
    }

    /** What answers which address. */
    static Site site(Resource health, Resource metrics, Resource api, Resource actions, Resource sql) {
        return new Site(List.of(
                new Route(List.of("health"), true, 0, health),
                new Route(List.of("metrics"), true, 1, metrics),
                new Route(Api.MESSAGES_PATH, false, MESSAGES_THREADS, api),
                new Route(Searches.START_PATH, false, 1, api).allowing("POST"),
                new Route(Searches.PATH, false, MESSAGES_THREADS, api).allowing("DELETE"),
                new Route(Api.QUERY_PATH, false, 1, sql),
                new Route(ActionResource.PATH, false, ACTION_THREADS, actions).allowing("POST"),
                new Route(Api.PATH, false, API_THREADS, api),
                new Route(List.of(), false, 0, new ConsoleFiles())));
    }

    /**
     * Opens the port.
     *
     * @return null without an address in the configuration
     * @throws IOException when the address cannot be bound
     * @throws ConfigException if the port has no certificate for its TLS, or no listener for its login
     */
    public static @Nullable BrokerHttp open(BrokerConfig config) throws IOException {
        return open(config.http(), config.network().advertised(), config.settings());
    }

    /** A listener of {@code advertised} without a host gets its name when the broker has started. */
    static @Nullable BrokerHttp open(HttpConfig config, List<Endpoint> advertised, Settings settings)
            throws IOException {
        return config.address() == null ? null : new BrokerHttp(config.address(), config, advertised, settings);
    }

    private static Set<String> lowerCase(Stream<String> hosts) {
        return hosts.map(host -> host.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    /** Shows this broker from now on; it may have yet to open its logs. */
    public void watch(Broker created) {
        broker = created;
    }

    /** Opens the API: the broker now serves clients, and the API connects as one. */
    public void onStarted(Broker started) {
        serving = started;
        names = lowerCase(
                Stream.concat(names.stream(), started.advertised().stream().map(Endpoint::host)));
        history.start(started, InstantSource.system());
        try {
            connect(started);
        } catch (ConfigException e) {
            noAccess = (hasLogin
                            ? "/metrics cannot read the lag of groups"
                            : "the console and the API cannot read this cluster")
                    + "; moldau.http.client.config must name the client properties for one of its listeners";
            LoggerFactory.getLogger(BrokerHttp.class).warn("{}: {}", noAccess, e.getMessage());
        }
    }

    private void connect(Broker started) {
        Map<String, String> properties = withLimits(credentials);
        String protocol =
                credentials.getOrDefault("security.protocol", "PLAINTEXT").strip();
        properties.computeIfAbsent(
                "bootstrap.servers",
                key -> started.advertised().stream()
                        .filter(listener -> listener.security().name().equalsIgnoreCase(protocol))
                        .findFirst()
                        .orElseThrow(() -> new ConfigException("no listener uses " + protocol))
                        .hostAndPort());
        clientProperties = Map.copyOf(properties);
        Admin client = ClusterAdmin.of(ClientConfig.of(clientProperties));
        admin = client;
        lags = new GroupLagReader(
                now -> GroupLag.of(
                                client,
                                PartialResult.complete(
                                        Futures.await(client.groups().list(started.id()))),
                                now)
                        .found(),
                MAX_WAIT_FOR_LAG,
                InstantSource.system());
    }

    /** Client properties with the limits of all clients of this port. */
    private static Map<String, String> withLimits(Map<String, String> file) {
        Map<String, String> properties = new HashMap<>(file);
        properties.putAll(Map.of(
                "client.id", "moldau-http",
                "request.timeout.ms", Integer.toString(REQUEST_TIMEOUT_MS),
                "default.api.timeout.ms", Integer.toString(REQUEST_TIMEOUT_MS),
                "allow.auto.create.topics", "false",
                // Records may be deleted while they are read; reading then resumes at the log start offset.
                "auto.offset.reset", "earliest",
                "fetch.max.bytes", Integer.toString(FETCH_BYTES),
                "max.partition.fetch.bytes", Integer.toString(FETCH_BYTES),
                "moldau.max.decompressed.bytes", Integer.toString(MAX_DECOMPRESSED_BYTES)));
        return properties;
    }

    /** Reports that the broker is not ready any more. */
    public void onStopping() {
        stopping = true;
    }

    /** The bound address, with the actual port. */
    public HostPort address() {
        return port.address();
    }

    /** A query has a client of its own: on a shared connection, the other pages would wait for its response. */
    private Reply query(Query query) {
        Map<String, String> properties = new HashMap<>(query.visitor().clientProperties());
        properties.put("request.timeout.ms", Integer.toString(QUERY_TIMEOUT_MS));
        try (Admin own = ClusterAdmin.of(ClientConfig.of(properties))) {
            return Api.sql(own, query);
        }
    }

    private Admin admin() {
        Admin client = admin;
        if (client == null) {
            throw new HttpException(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    Objects.requireNonNullElse(noAccess, String.join("; ", state().allReasons())));
        }
        return client;
    }

    private Health.State state() {
        Broker current = broker;
        if (current == null) {
            return new Health.State(null, List.of("the broker is connecting to the metadata store"), 0, 0);
        }
        OpeningProgress progress = current.openingProgress();
        return new Health.State(
                current.id(),
                reasons(current, progress),
                progress.opened(),
                progress.logs(),
                current.monitoring().alarms().raised());
    }

    private List<String> reasons(Broker current, OpeningProgress progress) {
        if (stopping) {
            return List.of("the broker is stopping");
        }
        if (progress.isOpening()) {
            return List.of(
                    "the broker is opening its logs: " + progress.opened() + " of " + progress.logs() + " are open");
        }
        return current.image().isLive(current.id())
                ? List.of()
                : List.of("the cluster does not list the broker as live yet");
    }

    private Reply metrics() {
        return Reply.ok("text/plain; version=0.0.4; charset=utf-8", body -> {
            MetricsWriter out = new MetricsWriter(body);
            JvmMetrics.write(out);
            Broker current = broker;
            if (current != null) {
                RegistryMetrics.write(current.monitoring().metrics(), out);
                RuleMetrics.write(current.part(RelationGraph.class).rules().report(), out);
                TelemetryMetrics.write(current.clientMetrics(), out);
                GroupLagReader reader = lags;
                StateMetrics.write(
                        current.id(),
                        current.monitoring().snapshots().await(),
                        reader == null ? List.of() : reader.read(),
                        out);
            }
            out.flush();
        });
    }

    @Override
    public void close() {
        history.close();
        actions.close();
        GroupLagReader reader = lags;
        if (reader != null) {
            reader.close();
        }
        Admin client = admin;
        if (client != null) {
            client.close();
        }
        port.close();
        logins.close();
        upkeep.close();
    }
}
