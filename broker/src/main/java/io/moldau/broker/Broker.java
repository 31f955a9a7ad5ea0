package io.moldau.broker;

import io.moldau.broker.api.RequestDispatcher;
import io.moldau.broker.api.fetch.FetchSessionCache;
import io.moldau.broker.api.jobs.JobRelations;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.log.store.OpeningProgress;
import io.moldau.broker.maintenance.audit.AuditPorts;
import io.moldau.broker.maintenance.audit.Auditor;
import io.moldau.broker.metadata.DeletedTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.MissedDeletions;
import io.moldau.broker.network.RequestHandler;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.IsrChanges;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.ReassignmentJobs;
import io.moldau.broker.quota.ReplicationQuotas;
import io.moldau.broker.replication.FetcherMetrics;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.controller.membership.BrokerLifecycle;
import io.moldau.controller.membership.ConfigFeed;
import io.moldau.controller.store.BrokerNode;
import io.moldau.controller.store.Outcome;
import io.moldau.controller.store.ProducerIdBlock;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.controller.store.VerifiedStore;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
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

    private final int id;
    private final BrokerConfig config;
    private final BrokerPorts ports;
    private final BrokerLifecycle membership;
    private final Optional<QuorumGraph> quorum;
    private final Configs configs;
    private final SecurityGraph security;
    private final ReplicationQuotas quotas;
    private final Jobs jobs;
    private final Coordinators<GroupShard> groups;
    private final TransactionGraph transactions;
    private final Auditor auditor;
    private final Partitions partitions;
    private final LogGraph logs;
    private final MetadataCache metadata;
    private final Registration registration;
    private final ControlPlane control;
    private final SocketServer server;
    private final Monitoring monitoring;
    private final RelationGraph relations;

    private volatile List<Endpoint> advertised = List.of();
    private volatile boolean stopping;

    Broker(
            int id,
            String clusterId,
            Configs configs,
            SecurityGraph security,
            ConfigFeed feed,
            BrokerPorts ports,
            VerifiedStore store,
            StoreMetrics storeMetrics,
            BrokerLifecycle membership,
            Optional<QuorumGraph> quorum) {
        this.quorum = quorum;
        this.id = id;
        this.configs = configs;
        this.security = security;
        ClientSecurity interBroker = security.listeners().interBroker();
        this.config = configs.broker().get();
        this.ports = ports;
        this.membership = membership;
        this.quotas = ReplicationQuotas.of(ports.clock(), config.throttle());
        this.jobs = new Jobs(id, ports.controllerLoop(), ports.clock());
        this.metadata = new MetadataCache(ports.controllerLoop());
        this.registration = new Registration(id, ports, membership, metadata);
        ReplicationGraph replication = new ReplicationGraph(
                id,
                config,
                ports,
                interBroker,
                metadata,
                quotas,
                this::proposeIsr,
                this::onSuspect,
                new FetcherMetrics());
        GroupCoordinatorKind groupKind = new GroupCoordinatorKind(config.groups(), ports.clock(), ports::random);
        this.groups = new Coordinators<>(groupKind, config.coordinator(), ports.partitionLoops(), ports.clock());
        Dialer dialer = ControlPlane.dialer(id, config, ports, interBroker);
        this.relations = new RelationGraph(id, configs.broker(), ports, dialer, metadata);
        this.transactions = new TransactionGraph(config, ports, dialer, metadata, this::allocateProducerIds);
        transactions.follow(configs.broker());
        MissedDeletions.removeFrom(metadata, ports.store(), ports.controllerLoop());
        new DeletedTopics(id, ports.store(), ports.controllerLoop(), ports.clock(), deleted -> {
                    groupKind.onDeletedTopics(deleted);
                    groups.runOnAll(shard -> shard.onDeletedTopics(deleted));
                })
                .follow(metadata);
        this.auditor = new Auditor(
                config.storage().audit(),
                new AuditPorts(
                        id,
                        this::partitions,
                        metadata::image,
                        replication::address,
                        dialer,
                        ports.random(),
                        jobs,
                        ports.jobThreads()));
        this.partitions = new Partitions(
                id,
                ports.partitionLoops(),
                ports.clock(),
                replication.replication(),
                loop -> auditor.observer()
                        .and(groups.observer(loop))
                        .and(transactions.coordinators().observer(loop))
                        .and(new ReassignmentJobs(jobs, loop, metadata::image)),
                partition -> metadata.image().mayHave(partition));
        this.logs = new LogGraph(id, clusterId, configs, feed, ports, store, jobs, partitions);
        this.control = new ControlPlane(id, clusterId, config, ports, dialer, metadata, logs.replicas());
        FetchSessionCache sessions = new FetchSessionCache(
                ports.networkLoops(),
                config.network().maxFetchSessions(),
                ports.heapBytes(),
                ports.clock(),
                ports.random());
        Handlers handlers = new Handlers(
                id,
                clusterId,
                config,
                ports,
                new JobGraph(id, jobs, ports, dialer),
                partitions,
                logs.store(),
                metadata,
                configs,
                security,
                quotas,
                sessions,
                auditor,
                groups,
                transactions,
                relations,
                new StrayGraph(id, ports, logs, partitions, metadata, configs.topics(), () -> stopping),
                quorum,
                control);
        RequestHandler dispatcher = new RequestDispatcher(
                handlers.all(), transactions.lookup()::features, ports.heapBytes(), security.acls());
        this.server = new SocketServer(
                config.network(),
                ports.transport(),
                ports.networkLoops(),
                ports.clock(),
                quorum.map(graph -> graph.guard(dispatcher)).orElse(dispatcher),
                ports.heapBytes());
        quorum.ifPresent(graph -> graph.disconnectWhenCutOff(server));
        Monitoring.Parts parts = new Monitoring.Parts(
                partitions,
                logs.store(),
                groups,
                groupKind.metrics(),
                transactions,
                metadata,
                control,
                replication,
                server,
                sessions,
                storeMetrics,
                logs.flushes(),
                auditor,
                () -> stopping);
        this.monitoring = Monitoring.of(id, clusterId, config, ports, parts);
        quorum.ifPresent(graph -> monitoring.metrics().addQuorum(graph.quorum()::view, ports.clock()));
        relations.register(parts, configs.topics(), monitoring.metrics());
        relations.catalog().registerFixed(() -> JobRelations.sources(jobs));
    }

    /**
     * Starts a broker.
     *
     * @param created receives the broker before it opens its logs, so that its start can be watched; on the controller
     *     loop
     * @return completes when the broker serves clients, or with a {@link StartupException} or {@link
     *     java.io.IOException} that says what prevents the start
     */
    public static CompletableFuture<Broker> start(BrokerConfig config, BrokerPorts ports, Consumer<Broker> created) {
        return Startup.run(config, ports, created);
    }

    /** The progress of opening the logs, which may need recovery. */
    public OpeningProgress openingProgress() {
        return logs.store().openingProgress();
    }

    /** The latest cluster metadata that this broker received. */
    public MetadataImage image() {
        return metadata.image();
    }

    /** The broker id. */
    public int id() {
        return id;
    }

    /** The advertised listeners. */
    public List<Endpoint> advertised() {
        return advertised;
    }

    /** The replicas on this broker, for monitoring; read each shard on its own loop. */
    public Partitions partitions() {
        return partitions;
    }

    /** The background work of this broker. */
    public Jobs jobs() {
        return jobs;
    }

    /** This broker's metrics and state snapshots. */
    public Monitoring monitoring() {
        return monitoring;
    }

    /** The state of the cluster as relations. */
    public RelationGraph relations() {
        return relations;
    }

    /**
     * Opens the logs, then the listeners, then joins the cluster; on the controller loop.
     *
     * @param wasMember whether the log directories named this cluster before this start
     */
    CompletableFuture<Broker> open(boolean wasMember) {
        configs.applyTo(logs.replicas(), logs.store(), quotas, server);
        configs.applyTo(control.controller());
        return logs.open(wasMember).thenCompose(lostWrites -> listen().thenCompose(bound -> join(lostWrites)));
    }

    private CompletableFuture<Void> listen() {
        return StartupSteps.ifPresent(quorum, graph -> graph.releasePort(configs.broker()))
                .thenCompose(free -> StartupSteps.inBackground(ports.background(), ports.controllerLoop(), this::bind))
                .thenAccept(bound -> advertised = bound);
    }

    private List<Endpoint> bind() {
        server.start(security.listeners().secured());
        return config.network().advertised().stream()
                .map(endpoint -> endpoint.resolved(ports.hostName(), server.port(endpoint.listener())))
                .toList();
    }

    /** @param lostWrites whether the replicas here may lack records that other brokers assume they have */
    private CompletableFuture<Broker> join(boolean lostWrites) {
        metadata.listenToDeletions(topics -> groups.runOnAll(shard -> shard.topicsDeleted(topics)));
        metadata.listen(control.controllerChannel()::onImage);
        metadata.listen(image -> logs.witness().count());
        relations.rules().start(membership, control.controller());
        BrokerNode node = new BrokerNode(
                advertised, config.rack(), ports.jmxPort(), ports.clock().wallMs(), lostWrites);
        return registration
                .begin(node, config.sessionTimeoutMs(), control, logs.store()::clearLostWrites)
                .thenApply(live -> {
                    logs.witness().start();
                    return this;
                });
    }

    /** The control plane exists before the first request for a producer id. */
    private void allocateProducerIds(Consumer<Outcome<ProducerIdBlock>> done) {
        control.producerIdBlocks().allocate(done);
    }

    /**
     * A leader on this broker proposes another ISR. The control plane exists before this broker leads any partition.
     */
    private void proposeIsr(
            TopicPartition partition,
            Uuid topicId,
            IsrChanges.IsrProposal proposal,
            Consumer<IsrChanges.IsrResult> answered) {
        control.isrChanges().propose(partition, topicId, proposal, answered);
    }

    /**
     * A follower on this broker cannot reach its leader. If the controller runs in this process, it may detect the
     * failure before the leader's session expires.
     */
    private void onSuspect(int brokerId) {
        control.controller().suspect(brokerId);
    }

    /**
     * Stops cleanly: moves leadership to other brokers, answers the last requests, flushes every log and marks it
     * clean, then ends the session with the metadata store.
     *
     * @return completes when nothing is left to write
     */
    public CompletableFuture<Void> stop() {
        stopping = true;
        relations.rules().stop();
        CompletableFuture<Void> handedOver = new CompletableFuture<>();
        ports.controllerLoop().run(() -> control.handOverLeadership(() -> handedOver.complete(null)));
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
            control.controllerChannel().close();
            membership.leave();
            ports.store().close();
            LOG.info("broker {} stopped cleanly", id);
            stopped.complete(null);
        });
        return stopped;
    }
}
