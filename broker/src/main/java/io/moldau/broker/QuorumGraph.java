package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.RequestDispatcher;
import io.moldau.broker.api.cluster.QuorumCalls;
import io.moldau.broker.api.control.QuorumOnly;
import io.moldau.broker.api.control.QuorumSendHandler;
import io.moldau.broker.api.security.RefusedApi;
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
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.QuorumConfig;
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
import org.jspecify.annotations.Nullable;

/**
 * The part of a broker's graph that takes part in the quorum. On the controller loop.
 *
 * <p>The broker's listeners need settings, credentials and ACLs from the store, and the store needs the inter-broker
 * listener. So a provisional server binds that listener first, with the static configuration and for the quorum alone.
 * It hands the port to the broker's server, and keeps the connections that it has.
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
    private volatile @Nullable String clusterId;

    /** Blocks. */
    private QuorumGraph(BrokerConfig config, BrokerPorts ports) throws IOException {
        this.ports = ports;
        this.clusterId =
                BrokerIdentity.read(ports.disks(), config.brokerId(), null).clusterId();
        ListenerPlugins plugins = new ListenerPlugins(ports.security(), ports.plugins(), false);
        this.users = new BrokerUsers(config, listener -> plugins.interBroker(config, config.settings(), listener));
        this.listeners = new Listeners(
                config, List.of(config.network().interBroker().orElseThrow()), users, plugins, ports.clock());
        RpcOptions options = new RpcOptions(
                QuorumOnly.CLIENT_ID,
                DIAL_TIMEOUT_MS,
                REQUEST_TIMEOUT_MS,
                MAX_REQUESTS_IN_FLIGHT,
                ConnectionOptions.defaults(),
                listeners.interBroker());
        Dialer dialer = new Dialer(ports.transport(), ports.clock(), ports.controllerLoop(), options);
        Disk disk = QuorumLog.locate(ports.disks());
        this.quorum = new Quorum(
                context(config, ports, disk, new QuorumChannels(dialer, () -> clusterId)),
                ports.engines(),
                config.hangTimeoutMs());
        this.store = config.usesZooKeeper()
                ? new MigratingStore(
                        ports.store(),
                        quorum.store(),
                        ports.controllerLoop(),
                        ports.clock(),
                        config.quorum().sessionTimeoutMs())
                : quorum.store();
        this.handler =
                new QuorumSendHandler(quorum::receive, ports.controllerLoop(), config.authorizer(), () -> clusterId);
        this.provisional = new SocketServer(
                config.network(),
                ports.transport(),
                ports.networkLoops(),
                ports.clock(),
                forQuorumAlone(handler, ports),
                ports.heapBytes());
        provisional.holdToDescriptors(disk.descriptors().connections());
        this.lock = disk.lock(QuorumLog.LOCK_NAME);
        try {
            provisional.start(config.network().interBroker().stream().toList(), listeners.secured());
        } catch (RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Binds the inter-broker listener and joins the quorum, without waiting for a leader. */
    static CompletableFuture<QuorumGraph> open(BrokerConfig config, BrokerPorts ports) {
        return StartupSteps.inBackground(
                        ports.background(), ports.controllerLoop(), () -> new QuorumGraph(config, ports))
                .thenApply(graph -> {
                    graph.quorum.start();
                    return graph;
                });
    }

    private QuorumContext context(BrokerConfig config, BrokerPorts ports, Disk disk, QuorumNetwork network) {
        Endpoint bound = config.network().interBroker().orElseThrow();
        Endpoint advertised = config.network().advertised().stream()
                .filter(endpoint -> endpoint.listener().equals(bound.listener()))
                .findFirst()
                .orElseThrow()
                .resolved(ports.hostName(), bound.port());
        QuorumConfig settings = config.quorum();
        return new QuorumContext(
                config.brokerId(),
                advertised.address(),
                settings.voters(),
                settings.sessionTimeoutMs(),
                settings.snapshotEntries(),
                SNAPSHOT_CHUNK_BYTES,
                ports.controllerLoop(),
                ports.quorumThread(),
                ports.clock(),
                ports.random(),
                () -> new QuorumLog(disk),
                network,
                () -> clusterId,
                config.usesZooKeeper(),
                ports.alarms(),
                ports.exit());
    }

    private static RequestHandler forQuorumAlone(ApiHandler<?> handler, BrokerPorts ports) {
        List<ApiHandler<?>> handlers = new ArrayList<>(RefusedApi.all());
        handlers.add(handler);
        return new QuorumOnly(new RequestDispatcher(handlers, () -> FinalizedFeatures.UNKNOWN, ports.heapBytes()));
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

    /** Frees the port for the broker's server. New connections to others use the current certificates from now on. */
    CompletableFuture<Boolean> releasePort(CurrentBrokerConfig config) {
        Runnable reload = listeners.keepCurrent(config, ports.background(), ports.controllerLoop());
        config.listen(changed -> reload.run());
        return StartupSteps.inBackground(ports.background(), ports.controllerLoop(), () -> {
            provisional.unbind();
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
        return CompletableFuture.allOf(
                provisional.close(0),
                StartupSteps.call(done -> ports.controllerLoop()
                        .run(() -> quorum.close(() -> ports.quorumThread()
                                .run(
                                        () -> {
                                            lock.close();
                                            return true;
                                        },
                                        ports.controllerLoop(),
                                        done)))));
    }
}
