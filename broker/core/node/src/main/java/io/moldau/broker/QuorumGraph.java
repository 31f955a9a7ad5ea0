package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.RequestDispatcher;
import io.moldau.broker.api.control.QuorumOnly;
import io.moldau.broker.api.control.QuorumSendHandler;
import io.moldau.broker.api.quorum.QuorumCalls;
import io.moldau.broker.api.security.RefusedApi;
import io.moldau.broker.control.CalledHosts;
import io.moldau.broker.control.QuorumChannels;
import io.moldau.broker.control.quorum.QuorumLog;
import io.moldau.broker.log.disk.DirectoryLock;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.ServerMetrics;
import io.moldau.broker.network.RequestHandler;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.network.authentication.ListenerPlugins;
import io.moldau.broker.network.authentication.Listeners;
import io.moldau.broker.security.credentials.BrokerUsers;
import io.moldau.broker.startup.BrokerIdentity;
import io.moldau.broker.startup.StartupSteps;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.QuorumConfig;
import io.moldau.config.QuorumListener;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.migration.MigratingStore;
import io.moldau.controller.store.MetadataStore;
import io.moldau.controller.store.raft.Quorum;
import io.moldau.controller.store.raft.QuorumContext;
import io.moldau.controller.store.raft.QuorumNetwork;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a broker's graph that takes part in the quorum. On the controller loop.
 *
 * <p>The broker's listeners need settings, credentials and ACLs from the store, and the store needs the inter-broker
 * listener. So a provisional server binds that listener first, with the static configuration and for the quorum alone.
 * It hands the port to the broker's server, and keeps the connections that it has. A listener that the broker lacks
 * stays with that server.
 */
final class QuorumGraph implements Part {

    private static final int DIAL_TIMEOUT_MS = 2_000;
    private static final int REQUEST_TIMEOUT_MS = 10_000;
    private static final int MAX_REQUESTS_IN_FLIGHT = 32;
    private static final int SNAPSHOT_CHUNK_BYTES = 256 * 1024;
    private static final long MAJORITY_CHECK_MS = 50;

    private final BrokerPorts ports;
    private final BrokerUsers users;
    private final Listeners listeners;
    private final Quorum quorum;
    private final MetadataStore store;
    private final ApiHandler<?> handler;
    private final SocketServer provisional;
    private final DirectoryLock lock;
    private final boolean keepsPort;
    private final Optional<CalledHosts> callers;
    private volatile @Nullable String clusterId;

    /** Blocks. */
    private QuorumGraph(BrokerConfig broker, BrokerPorts ports) throws IOException {
        BrokerConfig config = QuorumListener.viewOf(broker);
        Endpoint configured = config.network().interBroker().orElseThrow();
        Endpoint bound = configured.port() == 0 ? onFreePort(configured, ports) : configured;
        this.keepsPort = broker.isQuorumOnly() || !broker.network().listeners().contains(configured);
        this.ports = ports;
        this.clusterId = BrokerIdentity.read(ports.machine().disks(), config.brokerId(), null)
                .clusterId();
        ListenerPlugins plugins = new ListenerPlugins(ports.security(), ports.plugins(), false);
        BrokerUsers members = usersOf(config, plugins);
        // The store gets only the users of the inter-broker listener: every listener accepts what is stored.
        this.users =
                broker.network().interBrokerListener().equals(bound.listener()) ? members : usersOf(broker, plugins);
        this.listeners = new Listeners(config, List.of(bound), members, plugins, ports.clock());
        RpcOptions options = new RpcOptions(
                QuorumOnly.CLIENT_ID,
                DIAL_TIMEOUT_MS,
                REQUEST_TIMEOUT_MS,
                MAX_REQUESTS_IN_FLIGHT,
                ConnectionOptions.defaults(),
                listeners.interBroker());
        Dialer dialer = new Dialer(ports.transport(), ports.clock(), ports.controllerLoop(), options);
        Disk disk = QuorumLog.locate(ports.machine().disks());
        QuorumChannels channels = new QuorumChannels(dialer, () -> clusterId);
        // No firewall knows a port that the operator has not chosen.
        this.callers = configured.port() == 0 && !bound.security().hasSasl()
                ? Optional.of(new CalledHosts(
                        channels::hosts,
                        ports.security()::addressesOf,
                        ports.security().waitingThreads("quorum-hosts"),
                        ports.controllerLoop()))
                : Optional.empty();
        this.quorum = new Quorum(context(config, bound, disk, channels), ports.engines(), config.hangTimeoutMs());
        this.store = config.usesZooKeeper()
                ? new MigratingStore(
                        ports.store(),
                        quorum.store(),
                        ports.controllerLoop(),
                        ports.clock(),
                        config.quorum().sessionTimeoutMs())
                : quorum.store();
        // The inter-broker listener may admit clients that the quorum's own keeps out.
        String only = broker.settings().findString(QuorumListener.BOUND) == null ? null : bound.listener();
        this.handler = new QuorumSendHandler(
                quorum::receive, ports.controllerLoop(), config.authorizer(), () -> clusterId, only);
        this.provisional = new SocketServer(
                config.network(),
                ports.transport(),
                ports.threads().networkLoops(),
                ports.clock(),
                forQuorumAlone(),
                ports.machine().heapBytes());
        provisional.holdToDescriptors(disk.descriptors().connections());
        this.lock = disk.lock(QuorumLog.LOCK_NAME);
        try {
            provisional.start(List.of(bound), listeners.secured());
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private static BrokerUsers usersOf(BrokerConfig config, ListenerPlugins plugins) {
        return new BrokerUsers(config, listener -> plugins.interBroker(config, config.settings(), listener));
    }

    /** The quorum has to know its address before its server exists. */
    private static Endpoint onFreePort(Endpoint listener, BrokerPorts ports) {
        var probe = ports.transport().listen(listener.host(), 0, 1, ConnectionOptions.defaults(), (peer, loop) -> null);
        Endpoint free = listener.resolved(listener::host, probe.port());
        probe.close();
        return free;
    }

    /** Binds its listener and joins the quorum, without waiting for a leader. */
    static CompletableFuture<QuorumGraph> open(BrokerConfig config, BrokerPorts ports) {
        return StartupSteps.inBackground(
                        ports.threads().background(), ports.controllerLoop(), () -> new QuorumGraph(config, ports))
                .thenApply(graph -> {
                    graph.quorum.start();
                    graph.callers.ifPresent(CalledHosts::follow);
                    return graph;
                });
    }

    private QuorumContext context(BrokerConfig config, Endpoint bound, Disk disk, QuorumNetwork network) {
        Endpoint advertised = config.network().advertised().stream()
                .filter(endpoint -> endpoint.listener().equals(bound.listener()))
                .findFirst()
                .orElseThrow()
                .resolved(ports.machine().hostName(), bound.port());
        QuorumConfig settings = config.quorum();
        return new QuorumContext(
                config.brokerId(),
                advertised.address(),
                settings.voters(),
                settings.sessionTimeoutMs(),
                settings.snapshotEntries(),
                SNAPSHOT_CHUNK_BYTES,
                ports.controllerLoop(),
                ports.threads().quorumThread(),
                ports.clock(),
                ports.random(),
                () -> new QuorumLog(disk),
                network,
                () -> clusterId,
                config.usesZooKeeper(),
                ports.alarms(),
                ports.machine().exit());
    }

    private RequestHandler forQuorumAlone() {
        List<ApiHandler<?>> handlers = new ArrayList<>(RefusedApi.all());
        handlers.add(handler);
        RequestHandler dispatcher = new RequestDispatcher(
                handlers, () -> FinalizedFeatures.UNKNOWN, ports.machine().heapBytes());
        return keepsPort
                ? QuorumOnly.always(
                        dispatcher, caller -> callers.isEmpty() || callers.get().has(caller))
                : new QuorumOnly(dispatcher);
    }

    /** The quorum's store; with ZooKeeper as well, whichever of the two has the state of the cluster. */
    MetadataStore store() {
        return store;
    }

    /** Whether the cluster may go on without this broker; false while it may use ZooKeeper. Any thread. */
    boolean isCutOff() {
        return quorum.isCutOff() && !(store instanceof MigratingStore);
    }

    /** Lets the broker's server look like that of a dead broker while it {@link #isCutOff}. */
    RequestHandler guard(RequestHandler dispatcher) {
        return QuorumOnly.whileCutOff(dispatcher, this::isCutOff);
    }

    /** Ends the requests that are parked when the broker is cut off: their clients would wait for their timeouts. */
    void disconnectWhenCutOff(SocketServer server) {
        ports.controllerLoop()
                .run(() -> quorum.listenToCutOff(() -> {
                    if (isCutOff()) {
                        server.disconnectAll();
                    }
                }));
    }

    /** Why the quorum does not answer this broker, and what helps. On the controller loop. */
    String whyNoLeader() {
        return quorum.whyNoLeader();
    }

    /** The cluster to which the log directories belong; empty while they are new. */
    Optional<String> clusterId() {
        return Optional.ofNullable(clusterId);
    }

    QuorumCalls calls() {
        return new QuorumCalls(
                ports.controllerLoop(), quorum.admin(), store instanceof MigratingStore both ? both.migrator() : null);
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return List.of(handler);
    }

    @Override
    public void addMetrics(MetricTable table) {
        ServerMetrics.ofQuorum(quorum::view, table);
    }

    /**
     * The store answers, and the log directories belong to its cluster: makes sure that it knows the brokers' users.
     */
    CompletableFuture<Void> onIdentified(String id, BrokerLifecycle membership) {
        clusterId = id;
        return SecurityGraph.read(users.feeds(store), membership);
    }

    /** Loads new certificates from now on; the result does so at once. */
    Runnable keepCertificatesCurrent(Supplier<BrokerConfig> config) {
        return listeners.keepCurrent(config, ports.threads().background(), ports.controllerLoop());
    }

    /** Frees the port if the broker's server needs it. New connections to others use the current certificates from now on. */
    CompletableFuture<Boolean> releasePort(CurrentBrokerConfig config) {
        Runnable reload = keepCertificatesCurrent(config);
        config.listen(changed -> reload.run());
        return StartupSteps.inBackground(ports.threads().background(), ports.controllerLoop(), () -> {
            if (!keepsPort) {
                provisional.unbind();
            }
            return true;
        });
    }

    /** Completes a step that needs a commit as soon as none is possible, as when a whole cluster stops. */
    void skipWithoutMajority(CompletableFuture<Void> step) {
        if (quorum.view().lacksMajority()) {
            step.complete(null);
        } else if (!step.isDone()) {
            ports.controllerLoop().schedule(MAJORITY_CHECK_MS, () -> skipWithoutMajority(step));
        }
    }

    /** Leaves the quorum. Once the port is closed, the others elect a leader and end the session without a timeout. */
    CompletableFuture<?> close() {
        callers.ifPresent(hosts -> ports.controllerLoop().run(hosts::close));
        return CompletableFuture.allOf(
                provisional.close(0),
                StartupSteps.call(done -> ports.controllerLoop()
                        .run(() -> quorum.close(() -> ports.threads()
                                .quorumThread()
                                .run(
                                        () -> {
                                            lock.close();
                                            return true;
                                        },
                                        ports.controllerLoop(),
                                        done)))));
    }
}
