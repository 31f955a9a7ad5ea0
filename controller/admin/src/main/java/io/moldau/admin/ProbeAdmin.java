package io.moldau.admin;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Connects to single brokers at the addresses that the cluster gives to clients. */
public interface ProbeAdmin {

    /**
     * Opens a connection to the address of a broker, as clients do, and asks which broker answers. Never fails: an
     * unusable address yields {@link Probe.Failed}.
     */
    CompletableFuture<Probe> probe(BrokerDescription broker);

    /** The bootstrap servers of this client, with the id −1. A broker there may be no member of the cluster. */
    default List<BrokerDescription> bootstrapServers() {
        return List.of();
    }
}
