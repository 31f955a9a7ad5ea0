package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.control.InterBrokerOnly;
import io.moldau.broker.api.query.FetchRelationsHandler;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.relations.Catalog;
import io.moldau.broker.relations.ClusterGatherer;
import io.moldau.broker.relations.Gatherer;
import io.moldau.broker.relations.LocalFragments;
import io.moldau.config.BrokerConfig;
import io.moldau.config.NetworkConfig;
import io.moldau.protocol.transport.client.Dialer;
import java.util.List;

/** The part of a broker's graph that offers its state as relations. Any thread. */
public final class RelationGraph {
    private final Catalog catalog = new Catalog();
    private final NetworkConfig network;
    private final LocalFragments local;
    private final Gatherer gatherer;

    RelationGraph(int brokerId, BrokerConfig config, BrokerPorts ports, Dialer dialer, MetadataCache metadata) {
        this.network = config.network();
        this.local = new LocalFragments(
                brokerId, catalog, ports.controllerLoop(), ports.background(), ports.clock(), ports.heapBytes());
        this.gatherer = new ClusterGatherer(
                catalog,
                local,
                metadata::image,
                dialer,
                network.interBrokerListener(),
                ports.background(),
                ports.random());
    }

    /** The relations of this broker. */
    public Catalog catalog() {
        return catalog;
    }

    /** Gathers their rows from the cluster. */
    public Gatherer gatherer() {
        return gatherer;
    }

    List<ApiHandler<?>> handlers() {
        return List.of(new InterBrokerOnly<>(new FetchRelationsHandler(local), network));
    }
}
