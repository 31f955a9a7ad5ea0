package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.configs.TieringRules;
import io.moldau.broker.api.control.AllocateProducerIdsHandler;
import io.moldau.broker.api.control.AlterPartitionHandler;
import io.moldau.broker.api.control.ControlledShutdownHandler;
import io.moldau.broker.api.control.ControllerForwarding;
import io.moldau.broker.api.control.DescribeLogEndsHandler;
import io.moldau.broker.api.control.LeaderAndIsrHandler;
import io.moldau.broker.api.control.StopReplicaHandler;
import io.moldau.broker.api.control.UpdateMetadataHandler;
import io.moldau.broker.api.topics.AlterPartitionReassignmentsHandler;
import io.moldau.broker.api.topics.AutoCreation;
import io.moldau.broker.api.topics.CreatePartitionsHandler;
import io.moldau.broker.api.topics.CreateTopicPolicyPort;
import io.moldau.broker.api.topics.CreateTopicsHandler;
import io.moldau.broker.api.topics.DeleteTopicsHandler;
import io.moldau.broker.api.topics.DescribeElectionHandler;
import io.moldau.broker.api.topics.ElectLeadersHandler;
import io.moldau.broker.api.topics.ListPartitionReassignmentsHandler;
import io.moldau.broker.api.topics.TopicPolicy;
import io.moldau.broker.api.topics.TopicWriter;
import io.moldau.broker.control.ControlledShutdown;
import io.moldau.broker.control.ControllerChannel;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.control.Forwarder;
import io.moldau.broker.control.IsrRequests;
import io.moldau.broker.control.LeadershipCheck;
import io.moldau.broker.control.LocalChannel;
import io.moldau.broker.control.MembershipAlarms;
import io.moldau.broker.control.ProducerIdRequests;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.HeldTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MissedDeletions;
import io.moldau.broker.metadata.ProducerIds;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.metrics.ClusterMetrics;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.ServerMetrics;
import io.moldau.broker.partition.IsrChanges;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.Replicas;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ControlConfig;
import io.moldau.config.Feature;
import io.moldau.config.InterBrokerProtocol;
import io.moldau.config.TopicCreationConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.active.ControllerContext;
import io.moldau.controller.active.HangWatch;
import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.publish.NetworkChannel;
import io.moldau.controller.publish.Publisher;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.protocol.message.AllocateProducerIdsRequest;
import io.moldau.protocol.message.AlterPartitionRequest;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ControlledShutdownRequest;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of a broker's graph that makes it a member of a cluster: the controller that it may become, the controller's
 * requests to brokers, and this broker's requests to the controller. On the controller loop.
 */
public final class ControlPlane implements Part {

    /** The longest time to open a connection between brokers; a refused connection fails much sooner. */
    private static final int DIAL_TIMEOUT_MS = 5_000;

    private static final int MAX_REQUESTS_IN_FLIGHT = 5;

    /** How long a stopping broker waits for a controller: the cluster may not have one any more. */
    private static final long STOP_TIMEOUT_MS = 3_000;

    private final BrokerContext broker;
    private final StoreMetrics storeMetrics;
    private final Partitions partitions;
    private final TieringRules tiering;
    private final ControllerRequests controllerRequests;
    private final NetworkChannel otherBrokers;
    private final Optional<HangWatch> hangs;
    private final Controller controller;
    private final ControllerChannel controllerChannel;
    private final IsrChanges isrChanges;
    private final Forwarder forwarder;
    private final AutoCreation creation;
    private final @Nullable TopicPolicy topicPolicy;
    private final AlterPartitionHandler alterPartition;
    private final AllocateProducerIdsHandler allocateProducerIds;
    private final ControlledShutdownHandler controlledShutdown;

    ControlPlane(
            BrokerContext broker,
            Partitions partitions,
            Replicas replicas,
            StoreMetrics storeMetrics,
            FeatureLevels features,
            TieringRules tiering) {
        this.tiering = tiering;
        int id = broker.id();
        BrokerConfig config = broker.config();
        BrokerPorts ports = broker.ports();
        MetadataCache metadata = broker.metadata();
        Dialer dialer = broker.dialer();
        String listener = broker.listener();
        this.broker = broker;
        this.storeMetrics = storeMetrics;
        this.partitions = partitions;
        this.controllerRequests = new ControllerRequests(id, ports.controllerLoop(), ports.store(), metadata, replicas);
        this.otherBrokers = new NetworkChannel(dialer, listener);
        this.hangs = config.hangTimeoutMs() > 0
                ? Optional.of(new HangWatch(
                        id,
                        config.hangTimeoutMs(),
                        config.sessionTimeoutMs(),
                        ports.store(),
                        dialer,
                        listener,
                        new LeadershipCheck(partitions, ports.store(), ports.controllerLoop())))
                : Optional.empty();
        this.controller = new Controller(
                new ControllerContext(
                        ports.store(),
                        ports.controllerLoop(),
                        ports.clock(),
                        ports.random(),
                        new Publisher(
                                new LocalChannel(id, controllerRequests, otherBrokers, otherBrokers.metrics()),
                                listener),
                        id,
                        broker.clusterId(),
                        policy(config.control()),
                        growingTopics(config.topicCreation()),
                        ports.alarms(),
                        this::kafkaHasNoId,
                        ports.parts().hasBucket(),
                        new HeldTopics(metadata),
                        () -> features.inForce().level(Feature.PARTITIONS) > 0
                                        && !broker.stopping().get()
                                ? config.settings().getInt("moldau.controller.fact.min.partitions")
                                : 0),
                config.topicCreation().deletable(),
                hangs);
        this.alterPartition = new AlterPartitionHandler(controller);
        this.allocateProducerIds = new AllocateProducerIdsHandler(controller);
        this.controlledShutdown = new ControlledShutdownHandler(controller);
        this.controllerChannel = new ControllerChannel(id, listener, dialer, this::answer, controller::suspect);
        this.isrChanges = new IsrRequests(
                id, metadata::brokerEpoch, metadata::hasTopicIds, controllerChannel, ports.controllerLoop());
        this.forwarder = new Forwarder(id, listener, dialer, metadata);
        Plugin<CreateTopicPolicyPort> plugin = ports.plugins().find(CreateTopicPolicyPort.class);
        this.topicPolicy = plugin == null ? null : new TopicPolicy(plugin, broker.loop());
        TopicWriter writer = config.authorizer().enabled() || topicPolicy != null
                ? new TopicWriter(ports.store(), broker.loop(), ports.random(), topicPolicy)
                : null;
        this.creation = new AutoCreation(config.topicCreation(), controller, forwarder, broker::image, writer);
        MissedDeletions.removeFrom(metadata, ports.store(), broker.loop());
        MembershipAlarms.Sources known = new MembershipAlarms.Sources(
                storeMetrics::isConnected,
                () -> metadata.brokerEpoch() >= 0,
                () -> metadata.image().controllerId(),
                broker.stopping()::get);
        MembershipAlarms.start(ports.store(), broker.loop(), ports.alarms(), known, config.sessionTimeoutMs());
    }

    /** This broker's own file says so, or the last controller has described the topic without an id. */
    private boolean kafkaHasNoId(String topic) {
        TopicMetadata known = broker.image().topic(topic);
        return !InterBrokerProtocol.of(broker.config().settings()).hasTopicIds()
                || (known != null && known.id().equals(Uuid.ZERO));
    }

    private static LeaderPolicy policy(ControlConfig control) {
        return new LeaderPolicy(control.unclean(), control.balanceIntervalMs(), control.imbalancePercent());
    }

    /** Opens connections to other brokers. */
    static Dialer dialer(int id, BrokerConfig config, BrokerPorts ports, ClientSecurity security) {
        int timeoutMs = config.control().timeoutMs();
        RpcOptions options = new RpcOptions(
                Integer.toString(id),
                Math.min(DIAL_TIMEOUT_MS, timeoutMs),
                timeoutMs,
                MAX_REQUESTS_IN_FLIGHT,
                ConnectionOptions.defaults(),
                security);
        return new Dialer(ports.transport(), ports.clock(), ports.controllerLoop(), options);
    }

    /** This broker has registered, and its metadata has the registration. */
    void onRegistered() {
        controllerRequests.onRegistered();
    }

    /** Whether the partitions of this broker may have other leaders without its knowledge. Any thread may call. */
    boolean doubts() {
        return hangs.isPresent() && hangs.get().doubts();
    }

    /** Closes the connections to the controller, and those for pings. */
    void close() {
        controllerChannel.close();
        hangs.ifPresent(HangWatch::close);
    }

    public Controller controller() {
        return controller;
    }

    ControllerChannel controllerChannel() {
        return controllerChannel;
    }

    /** The plug-in's say in new topics, or null. */
    @Nullable
    public TopicPolicy topicPolicy() {
        return topicPolicy;
    }

    /** All handlers share it, so that its bound on topics being created holds for the whole broker. */
    public AutoCreation creation() {
        return creation;
    }

    /** Changes the ISR on behalf of leaders. */
    IsrChanges isrChanges() {
        return isrChanges;
    }

    /** Allocates this broker's producer ids. */
    ProducerIds.Allocator producerIdBlocks() {
        return new ProducerIdRequests(
                broker.id(),
                broker.metadata()::brokerEpoch,
                controllerChannel,
                broker.ports().store());
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        MetadataCache metadata = broker.metadata();
        ApiHandler<?> createTopics =
                new CreateTopicsHandler(controller, broker.configs().broker(), metadata, topicPolicy, tiering);
        return List.of(
                new LeaderAndIsrHandler(controllerRequests),
                new UpdateMetadataHandler(controllerRequests),
                new StopReplicaHandler(controllerRequests),
                new DescribeLogEndsHandler(controllerRequests),
                alterPartition,
                allocateProducerIds,
                controlledShutdown,
                // The controller may lack this policy yet, and would take all forwarded requests for those of one
                // client.
                topicPolicy == null ? forwarding(createTopics) : createTopics,
                forwarding(new DeleteTopicsHandler(
                        controller, broker.loop(), metadata, broker.config().topicCreation())),
                forwarding(new CreatePartitionsHandler(controller, metadata)),
                forwarding(new ElectLeadersHandler(controller, metadata)),
                forwarding(new DescribeElectionHandler(controller)),
                forwarding(new AlterPartitionReassignmentsHandler(controller)),
                forwarding(new ListPartitionReassignmentsHandler(controller)));
    }

    /** For a request that only the controller can answer, and that clients may send to any broker. */
    private ApiHandler<?> forwarding(ApiHandler<?> handler) {
        return new ControllerForwarding<>(handler, forwarder);
    }

    @Override
    public void addMetrics(MetricTable table) {
        table.onTick(new ClusterMetrics(controller.metrics(), otherBrokers.metrics(), table)::update);
        ServerMetrics.ofStore(storeMetrics, table);
    }

    /** Answers this broker's requests to a controller in the same process. */
    private void answer(ApiMessage request, Consumer<ApiMessage> respond) {
        if (request instanceof AlterPartitionRequest alter) {
            alterPartition.answer(alter, respond);
        } else if (request instanceof AllocateProducerIdsRequest allocate) {
            allocateProducerIds.answer(allocate, respond);
        } else if (request instanceof ControlledShutdownRequest shutdown) {
            controlledShutdown.answer(shutdown, respond);
        } else {
            throw new IllegalArgumentException("not a request to a controller: " + request.apiKey());
        }
    }

    /** Moves leadership from this broker to other replicas, as far as possible; {@code done} runs once. */
    void handOverLeadership(Runnable done) {
        ControlConfig control = broker.config().control();
        MetadataCache metadata = broker.metadata();
        if (control.controlledShutdown() && metadata.brokerEpoch() >= 0) {
            ControlledShutdown.Retries retries = new ControlledShutdown.Retries(
                    control.shutdownAttempts(), control.shutdownBackoffMs(), STOP_TIMEOUT_MS);
            new ControlledShutdown(
                            broker.id(), metadata::brokerEpoch, controllerChannel, partitions, broker.loop(), retries)
                    .begin(done);
        } else {
            done.run();
        }
    }

    /** The replication factor of each topic to which the controller adds replicas as brokers join. */
    private static Map<String, Integer> growingTopics(TopicCreationConfig config) {
        return config.growsInternal()
                ? Map.of(
                        InternalTopics.OFFSETS, config.offsets().maxReplicationFactor(),
                        InternalTopics.TRANSACTIONS, config.transactions().maxReplicationFactor())
                : Map.of();
    }

    public TieringRules tiering() {
        return tiering;
    }
}
