package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.control.AllocateProducerIdsHandler;
import io.moldau.broker.api.control.AlterPartitionHandler;
import io.moldau.broker.api.control.ControlledShutdownHandler;
import io.moldau.broker.api.control.DescribeLogEndsHandler;
import io.moldau.broker.api.control.InterBrokerOnly;
import io.moldau.broker.api.control.LeaderAndIsrHandler;
import io.moldau.broker.api.control.StopReplicaHandler;
import io.moldau.broker.api.control.UpdateMetadataHandler;
import io.moldau.broker.control.ControlledShutdown;
import io.moldau.broker.control.ControllerChannel;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.control.Forwarder;
import io.moldau.broker.control.IsrRequests;
import io.moldau.broker.control.ProducerIdRequests;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.ProducerIds;
import io.moldau.broker.partition.IsrChanges;
import io.moldau.broker.partition.Replicas;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ControlConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.active.ControllerContext;
import io.moldau.controller.policy.LeaderPolicy;
import io.moldau.controller.publish.ChannelMetrics;
import io.moldau.controller.publish.NetworkChannel;
import io.moldau.controller.publish.Publisher;
import io.moldau.protocol.message.AllocateProducerIdsRequest;
import io.moldau.protocol.message.AlterPartitionRequest;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ControlledShutdownRequest;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.ConnectionOptions;
import io.moldau.protocol.transport.client.Dialer;
import io.moldau.protocol.transport.client.RpcOptions;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The part of a broker's graph that makes it a member of a cluster: the controller that it may become, the controller's
 * requests to brokers, and this broker's requests to the controller. On the controller loop.
 */
final class ControlPlane {

    /** The longest time to open a connection between brokers; a refused connection fails much sooner. */
    private static final int DIAL_TIMEOUT_MS = 5_000;

    private static final int MAX_REQUESTS_IN_FLIGHT = 5;

    /** How long a stopping broker waits for a controller: the cluster may not have one any more. */
    private static final long STOP_TIMEOUT_MS = 3_000;

    private final int id;
    private final BrokerConfig config;
    private final BrokerPorts ports;
    private final MetadataCache metadata;
    private final Replicas replicas;
    private final ControllerRequests controllerRequests;
    private final NetworkChannel otherBrokers;
    private final Controller controller;
    private final ControllerChannel controllerChannel;
    private final IsrChanges isrChanges;
    private final Forwarder forwarder;
    private final AlterPartitionHandler alterPartition;
    private final AllocateProducerIdsHandler allocateProducerIds;
    private final ControlledShutdownHandler controlledShutdown;

    ControlPlane(
            int id,
            String clusterId,
            BrokerConfig config,
            BrokerPorts ports,
            Dialer dialer,
            MetadataCache metadata,
            Replicas replicas) {
        this.id = id;
        this.config = config;
        this.ports = ports;
        this.metadata = metadata;
        this.replicas = replicas;
        this.controllerRequests = new ControllerRequests(id, ports.controllerLoop(), ports.store(), metadata, replicas);
        this.otherBrokers = new NetworkChannel(dialer, listener());
        this.controller = new Controller(new ControllerContext(
                ports.store(),
                ports.controllerLoop(),
                ports.clock(),
                ports.random(),
                new Publisher(
                        new LocalChannel(id, controllerRequests, otherBrokers, otherBrokers.metrics()), listener()),
                id,
                clusterId,
                policy(config.control()),
                Map.of(
                        InternalTopics.OFFSETS, config.topicCreation().offsets().maxReplicationFactor(),
                        InternalTopics.TRANSACTIONS,
                                config.topicCreation().transactions().maxReplicationFactor()),
                ports.alarms()));
        this.alterPartition = new AlterPartitionHandler(controller);
        this.allocateProducerIds = new AllocateProducerIdsHandler(controller);
        this.controlledShutdown = new ControlledShutdownHandler(controller);
        this.controllerChannel = new ControllerChannel(id, listener(), dialer, this::answer, controller::suspect);
        this.isrChanges = new IsrRequests(id, metadata::brokerEpoch, controllerChannel, ports.controllerLoop());
        this.forwarder = new Forwarder(id, listener(), dialer, metadata);
    }

    private static LeaderPolicy policy(ControlConfig control) {
        return new LeaderPolicy(control.unclean(), control.balanceIntervalMs(), control.imbalancePercent());
    }

    private String listener() {
        return config.network().interBrokerListener();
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

    Controller controller() {
        return controller;
    }

    /** The metrics of the controller's requests to other brokers. */
    ChannelMetrics channelMetrics() {
        return otherBrokers.metrics();
    }

    ControllerChannel controllerChannel() {
        return controllerChannel;
    }

    Forwarder forwarder() {
        return forwarder;
    }

    /** Changes the ISR on behalf of leaders. */
    IsrChanges isrChanges() {
        return isrChanges;
    }

    /** Allocates this broker's producer ids. */
    ProducerIds.Allocator producerIdBlocks() {
        return new ProducerIdRequests(id, metadata::brokerEpoch, controllerChannel);
    }

    /** The handlers of the inter-broker APIs. */
    List<ApiHandler<?>> handlers() {
        return List.of(
                interBrokerOnly(new LeaderAndIsrHandler(controllerRequests)),
                interBrokerOnly(new UpdateMetadataHandler(controllerRequests)),
                interBrokerOnly(new StopReplicaHandler(controllerRequests)),
                interBrokerOnly(new DescribeLogEndsHandler(controllerRequests)),
                interBrokerOnly(alterPartition),
                interBrokerOnly(allocateProducerIds),
                interBrokerOnly(controlledShutdown));
    }

    private <Q extends ApiMessage> ApiHandler<Q> interBrokerOnly(ApiHandler<Q> handler) {
        return new InterBrokerOnly<>(handler, config.network());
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
        ControlConfig control = config.control();
        if (control.controlledShutdown() && metadata.brokerEpoch() >= 0) {
            ControlledShutdown.Retries retries = new ControlledShutdown.Retries(
                    control.shutdownAttempts(), control.shutdownBackoffMs(), STOP_TIMEOUT_MS);
            new ControlledShutdown(
                            id, metadata::brokerEpoch, controllerChannel, replicas, ports.controllerLoop(), retries)
                    .begin(done);
        } else {
            done.run();
        }
    }
}
