package io.moldau.broker;

import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.partition.IsrChanges;
import io.moldau.broker.partition.ReplicaFetchers;
import io.moldau.broker.partition.Replication;
import io.moldau.broker.quota.ReplicationQuotas;
import io.moldau.broker.replication.FetcherMetrics;
import io.moldau.broker.replication.FetcherPorts;
import io.moldau.broker.replication.LeaderFetchers;
import io.moldau.broker.replication.SuspectReports;
import io.moldau.config.BrokerConfig;
import io.moldau.config.HostPort;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import org.jspecify.annotations.Nullable;

/** The part of a broker's graph that replicates records between brokers. Immutable; used on all partition loops. */
record ReplicationGraph(
        int brokerId,
        BrokerConfig config,
        BrokerPorts ports,
        ClientSecurity security,
        MetadataCache metadata,
        ReplicationQuotas quotas,
        IsrChanges isrChanges,
        SuspectReports suspects,
        FetcherMetrics metrics) {

    /** The replication that partitions use. */
    Replication replication() {
        return new Replication(
                isrChanges,
                this::fetchers,
                broker -> metadata.image().isLive(broker),
                this::rack,
                quotas.leaders(),
                config.replication().maxLagMs());
    }

    private ReplicaFetchers fetchers(Loop loop) {
        FetcherPorts fetching = new FetcherPorts(
                brokerId,
                metadata::brokerEpoch,
                config.replication(),
                this::address,
                ports.transport(),
                security,
                ports.clock(),
                ports.random(),
                quotas.followers(),
                suspects,
                metrics);
        return new LeaderFetchers(fetching, loop, ports.partitionLoops().indexOf(loop));
    }

    /** The inter-broker address of a broker, or null while it is not registered. Any thread. */
    @Nullable
    HostPort address(int broker) {
        return metadata.image().address(broker, config.network().interBrokerListener());
    }

    private @Nullable String rack(int broker) {
        BrokerRegistration registration = config.replication().sendsConsumersToRacks()
                ? metadata.image().brokers().get(broker)
                : null;
        return registration == null ? null : registration.rack();
    }
}
