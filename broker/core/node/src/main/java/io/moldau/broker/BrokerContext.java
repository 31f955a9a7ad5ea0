package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.AwaitMetadata;
import io.moldau.broker.control.Peers;
import io.moldau.broker.jobs.Jobs;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataHistory;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.client.Dialer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * What all parts of a broker share. Any thread.
 *
 * @param config as at the start; {@code configs} has the current settings
 * @param dialer opens connections to other brokers
 * @param stopping set when the stop of the broker begins
 */
public record BrokerContext(
        int id,
        String clusterId,
        BrokerConfig config,
        Configs configs,
        BrokerPorts ports,
        MetadataCache metadata,
        MetadataHistory history,
        Jobs jobs,
        Dialer dialer,
        AtomicBoolean stopping) {

    static BrokerContext of(int id, String clusterId, Configs configs, BrokerPorts ports, ClientSecurity interBroker) {
        BrokerConfig config = configs.broker().get();
        MetadataCache metadata = new MetadataCache(ports.controllerLoop());
        MetadataHistory history = new MetadataHistory(id, ports.clock());
        metadata.listenToUpdates(history::onUpdate);
        Jobs jobs = new Jobs(id, ports.controllerLoop(), ports.clock());
        Dialer dialer = ControlPlane.dialer(id, config, ports, interBroker);
        return new BrokerContext(
                id, clusterId, config, configs, ports, metadata, history, jobs, dialer, new AtomicBoolean());
    }

    /** The controller loop. */
    public Loop loop() {
        return ports.controllerLoop();
    }

    public MetadataImage image() {
        return metadata.image();
    }

    /** The name of the inter-broker listener. */
    public String listener() {
        return config.network().interBrokerListener();
    }

    /** The inter-broker address of a broker, or null while it is not registered. */
    @Nullable
    public HostPort address(int broker) {
        return image().address(broker, listener());
    }

    /** Reaches the other brokers, from the controller loop. */
    public Peers peers() {
        return new Peers(dialer, this::address, ports.random());
    }

    <Q extends ApiMessage> ApiHandler<Q> awaitingMetadata(ApiHandler<Q> handler) {
        return new AwaitMetadata<>(handler, metadata);
    }
}
