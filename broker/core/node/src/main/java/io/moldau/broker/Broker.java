package io.moldau.broker;

import io.moldau.broker.api.RequestDispatcher;
import io.moldau.broker.api.configs.TieringRules;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.listeners.LiveListeners;
import io.moldau.broker.log.store.OpeningProgress;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.network.RequestHandler;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.security.SecurityView;
import io.moldau.broker.security.acl.AuthorizerPort;
import io.moldau.broker.security.acl.PluginAuthorizer;
import io.moldau.broker.snapshot.Snapshots;
import io.moldau.broker.startup.StartupSteps;
import io.moldau.broker.telemetry.ClientMetrics;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.RemoteConfig;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.store.BrokerAbilities;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.controller.store.VerifiedStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One broker: the graph of its components, and the order in which they start and stop. Any thread may call its methods;
 * all work happens on the loops of its {@link BrokerPorts}.
 */
public final class Broker {

    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    /** How long a clean stop waits for requests in flight; fetches that wait for records may take all of it. */
    private static final long LAST_RESPONSES_MS = 500;

    private final BrokerContext context;
    private final BrokerConfig config;
    private final BrokerPorts ports;
    private final BrokerLifecycle membership;
    private final Optional<QuorumGraph> quorum;
    private final ReplicationGraph replication;
    private final LogGraph logs;
    private final ControlPlane control;
    private final FeatureLevels features;
    private final SocketServer server;
    private final LiveListeners listeners;
    private final Monitoring monitoring;
    private final Coordinators<GroupShard> groupShards;
    private final TelemetryGraph telemetry;
    private final SecurityView security;
    private final List<Part> parts;

    Broker(
            BrokerContext context,
            SecurityGraph security,
            ConfigFeed feed,
            VerifiedStore store,
            StoreMetrics storeMetrics,
            BrokerLifecycle membership,
            Optional<QuorumGraph> quorum) {
        this.context = context;
        this.config = context.config();
        this.ports = context.ports();
        this.membership = membership;
        this.quorum = quorum;
        this.security = security;
        this.replication = new ReplicationGraph(context, security.listeners().interBroker());
        Partitions partitions = replication.partitions();
        this.logs = new LogGraph(context, feed, store, partitions);
        this.features = FeatureLevels.follow(
                ports.store(),
                context.metadata(),
                context.configs().broker(),
                ports.parts().hasBucket());
        RestSwitch.install(context, features, logs.store(), partitions);
        this.control = new ControlPlane(
                context,
                partitions,
                logs.replicas(),
                storeMetrics,
                features,
                TieringRules.of(features, ports.parts().remoteRecords(context)));
        replication.reportTo(control);
        this.listeners = new LiveListeners(
                security.listeners(),
                new LiveListeners.Context(
                        context.id(),
                        context.configs().broker(),
                        context.metadata(),
                        ports.machine().hostName(),
                        ports.threads().background(),
                        context.loop(),
                        ports.alarms()));

        TransactionGraph transactions = new TransactionGraph(context, partitions, control, features);
        GroupGraph groups = new GroupGraph(context, partitions, transactions, control.creation(), features);
        // The catalog lists the relations in this order.
        this.parts = new ArrayList<>(List.of(
                security,
                control,
                replication,
                new JobGraph(context),
                new ClusterGraph(context, control, security.listeners(), listeners, quorum, features),
                new RecordGraph(context, replication, transactions, groups),
                logs,
                groups,
                transactions));
        quorum.ifPresent(parts::add);
        this.telemetry = TelemetryGraph.of(context);
        parts.add(telemetry);
        parts.add(PluginGraph.of(context));
        parts.addAll(ports.parts()
                .plugInto(new OptionalParts.Core(
                        context,
                        replication,
                        logs,
                        control,
                        groups,
                        features,
                        membership,
                        security.acls(),
                        () -> offers(parts, Part::relations))));

        List<Coordinators<?>> kinds = offers(parts, Part::coordinators);
        kinds.forEach(kind -> replication.observe(kind::observer));
        Snapshots snapshots = new Snapshots(
                partitions,
                logs.store(),
                groups.shards(),
                kinds,
                control.controller()::image,
                context.loop(),
                ports.clock());
        MetricTable metrics = new MetricTable(ports.clock(), snapshots::await);
        this.groupShards = groups.shards();
        this.monitoring = new Monitoring(snapshots, metrics, ports.alarms());
        RequestHandler dispatcher = new RequestDispatcher(
                offers(parts, Part::handlers),
                features::inForce,
                ports.machine().heapBytes(),
                security.acls(),
                pluginAuthorizer(),
                new RequestDispatcher.Node(context.clusterId(), context.id()));
        NetworkGraph network = NetworkGraph.of(context, dispatcher, quorum, partitions, metrics);
        this.server = network.server();
        parts.add(network);
    }

    private @Nullable PluginAuthorizer pluginAuthorizer() {
        Plugin<AuthorizerPort> plugin = ports.plugins().find(AuthorizerPort.class);
        return plugin == null
                ? null
                : new PluginAuthorizer(
                        plugin, ports.clock(), config.settings().getInt("moldau.plugin.decision.ttl.ms"));
    }

    private static <T> List<T> offers(List<Part> parts, Function<Part, List<T>> offer) {
        return parts.stream().map(offer).flatMap(List::stream).toList();
    }

    /**
     * Starts a broker.
     *
     * @param created receives the broker before it opens its logs, so that its start can be watched; on the controller
     *     loop
     * @return completes when the broker serves clients, or with a {@code StartupException} or {@link
     *     java.io.IOException} that says what prevents the start
     */
    public static CompletableFuture<Broker> start(BrokerConfig config, BrokerPorts ports, Consumer<Broker> created) {
        return Startup.run(config, ports, broker -> {
            broker.parts.forEach(part -> part.addMetrics(broker.monitoring.metrics()));
            created.accept(broker);
        });
    }

    /** {@link #start Starts} a broker whose metrics nobody reads, as in a test: naming them slows a cold start. */
    public static CompletableFuture<Broker> startWithoutMetrics(BrokerConfig config, BrokerPorts ports) {
        return Startup.run(config, ports, broker -> {});
    }

    /** The progress of opening the logs, which may need recovery. */
    public OpeningProgress openingProgress() {
        return logs.store().openingProgress();
    }

    /** The latest cluster metadata that this broker received. */
    public MetadataImage image() {
        return context.image();
    }

    /** The broker id. */
    public int id() {
        return context.id();
    }

    /** The advertised listeners. */
    public List<Endpoint> advertised() {
        return listeners.advertised();
    }

    /** The group coordinators on this broker, for monitoring; read each on its own loop. */
    public Coordinators<GroupShard> groups() {
        return groupShards;
    }

    /** The replicas on this broker, for monitoring; read each shard on its own loop. */
    public Partitions partitions() {
        return replication.partitions();
    }

    /** The background work of this broker. */
    public Jobs jobs() {
        return context.jobs();
    }

    /** This broker's metrics and state snapshots. */
    public Monitoring monitoring() {
        return monitoring;
    }

    /** The configuration in force, with the dynamic settings. Any thread. */
    public BrokerConfig currentConfig() {
        return context.configs().broker().get();
    }

    /** The metrics that clients have pushed to this broker. */
    public ClientMetrics clientMetrics() {
        return telemetry.telemetry().metrics();
    }

    /**
     * The part of this type.
     *
     * @throws java.util.NoSuchElementException if the broker has none
     */
    public <P extends Part> P part(Class<P> type) {
        return parts.stream()
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow();
    }

    /** What the HTTP port needs for its TLS and its login. */
    public SecurityView security() {
        return security;
    }

    /**
     * Opens the logs, then the listeners, then joins the cluster; on the controller loop.
     *
     * @param wasMember whether the log directories named this cluster before this start
     */
    CompletableFuture<Broker> open(boolean wasMember) {
        context.configs().applyTo(partitions(), logs.store(), replication.quotas(), server);
        context.configs().applyTo(control.controller());
        // A connection keeps the versions that it was offered, so the offer is settled before the first one.
        return logs.open(wasMember)
                .thenCompose(lostWrites ->
                        features.firstReading().thenCompose(read -> listen()).thenCompose(bound -> join(lostWrites)));
    }

    private CompletableFuture<List<Endpoint>> listen() {
        return StartupSteps.ifPresent(
                        quorum, graph -> graph.releasePort(context.configs().broker()))
                .thenCompose(free ->
                        StartupSteps.inBackground(ports.threads().background(), ports.controllerLoop(), () -> {
                            List<Endpoint> bound = listeners.open(server);
                            ports.plugins().start(advertised());
                            advertised().forEach(each -> exitUnlessAuthorizerStarts(each.listener()));
                            return bound;
                        }));
    }

    /** Otherwise this broker would lead partitions that no client can reach. */
    private void exitUnlessAuthorizerStarts(String listener) {
        Plugin<AuthorizerPort> plugin = ports.plugins().find(AuthorizerPort.class);
        if (plugin == null) {
            return;
        }
        var unused = plugin.port()
                .ready(listener)
                .whenCompleteAsync(
                        (ready, failure) -> {
                            // An authorizer that is closed may cancel its start.
                            if (failure != null && !context.stopping().get()) {
                                ports.machine().exit().accept(plugin + " has failed to start for listener " + listener);
                            }
                        },
                        ports.controllerLoop());
    }

    /** @param lostWrites whether the replicas here may lack records that other brokers assume they have */
    private CompletableFuture<Broker> join(boolean lostWrites) {
        MetadataCache metadata = context.metadata();
        metadata.listen(control.controllerChannel()::onImage);
        metadata.listen(image -> logs.witness().count());
        parts.forEach(Part::start);
        BrokerNode node = new BrokerNode(
                        advertised(),
                        config.rack(),
                        ports.machine().jmxPort(),
                        ports.clock().wallMs(),
                        lostWrites)
                .withKilled(logs.wasKilled())
                .withHangTimeout(config.hangTimeoutMs())
                .withBucket(
                        !ports.parts().hasBucket()
                                ? ""
                                : BrokerAbilities.tokenOf(
                                        RemoteConfig.of(config.settings()).url()));
        Registration registration = new Registration(id(), ports, membership, metadata);
        CompletableFuture<Void> registered = registration.begin(node, config.sessionTimeoutMs(), control, logs.store());
        listeners.follow(registration::advertise);
        return registered.thenApply(live -> {
            logs.witness().start();
            return this;
        });
    }

    /**
     * Stops cleanly: moves leadership to other brokers, answers the last requests, flushes every log and marks it
     * clean, then ends the session with the metadata store.
     *
     * @return completes when nothing is left to write
     */
    public CompletableFuture<Void> stop() {
        context.stopping().set(true);
        parts.forEach(Part::stop);
        CompletableFuture<Void> handedOver = new CompletableFuture<>();
        ports.controllerLoop()
                .run(() -> control.handOverLeadership(
                        () -> control.controller().whenStatesAreWritten(() -> handedOver.complete(null))));
        if (!config.usesZooKeeper()) {
            quorum.orElseThrow().skipWithoutMajority(handedOver);
        }
        return CompletableFuture.allOf(handedOver, logs.witness().countStop())
                .thenCompose(released -> CompletableFuture.allOf(
                        server.close(LAST_RESPONSES_MS), StartupSteps.ifPresent(quorum, QuorumGraph::close)))
                .thenComposeAsync(closed -> closeLogs(), ports.controllerLoop());
    }

    private CompletableFuture<Void> closeLogs() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        logs.close(() -> {
            membership.leave();
            control.close();
            ports.store().close();
            LOG.info("broker {} stopped cleanly", id());
            stopped.complete(null);
        });
        return stopped;
    }
}
