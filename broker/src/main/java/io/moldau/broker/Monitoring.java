package io.moldau.broker;

import io.moldau.broker.api.fetch.FetchSessionCache;
import io.moldau.broker.control.MembershipAlarms;
import io.moldau.broker.coordinator.Coordinators;
import io.moldau.broker.coordinator.group.GroupMetric;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.inspect.snapshot.Snapshots;
import io.moldau.broker.log.disk.Disk;
import io.moldau.broker.log.store.LogStore;
import io.moldau.broker.maintenance.audit.Auditor;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metrics.BrokerMetrics;
import io.moldau.broker.metrics.MetricSources;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.Partitions;
import io.moldau.config.BrokerConfig;
import io.moldau.controller.active.Controller;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.protocol.runtime.Alarms;
import java.util.function.BooleanSupplier;

/**
 * The part of a broker's graph that exposes its state and metrics. Safe from any thread.
 *
 * @param snapshots the state of the broker
 * @param metrics its metrics, whose rates need {@link BrokerMetrics#tick ticks}
 * @param alarms the conditions that an operator has to know of
 */
public record Monitoring(Snapshots snapshots, BrokerMetrics metrics, Alarms alarms) {

    /** The monitored components; see {@link MetricSources}. */
    record Parts(
            Partitions partitions,
            LogStore logs,
            Coordinators<GroupShard> groups,
            Counters<GroupMetric> groupMetrics,
            TransactionGraph transactions,
            MetadataCache metadata,
            ControlPlane control,
            ReplicationGraph replication,
            SocketServer server,
            FetchSessionCache sessions,
            StoreMetrics store,
            Distribution flushes,
            Auditor auditor,
            BooleanSupplier stopping) {}

    static Monitoring of(int brokerId, String clusterId, BrokerConfig config, BrokerPorts ports, Parts parts) {
        Controller controller = parts.control().controller();
        Snapshots snapshots = new Snapshots(
                parts.partitions(),
                parts.logs(),
                parts.groups(),
                parts.transactions().coordinators(),
                controller::image,
                ports.controllerLoop(),
                ports.clock());
        BrokerMetrics metrics = new BrokerMetrics(new MetricSources(
                brokerId,
                clusterId,
                ports.clock(),
                snapshots::await,
                parts.metadata()::image,
                parts.partitions().metrics(),
                parts.replication().metrics(),
                parts.replication()::address,
                parts.server(),
                ports.networkLoops(),
                parts.sessions().metrics(),
                controller.metrics(),
                parts.control().channelMetrics(),
                parts.store(),
                parts.flushes(),
                parts.auditor().metrics(),
                parts.auditor()::damagedReplicas,
                parts.groupMetrics(),
                parts.logs()::cleaner,
                parts.transactions().verifier(),
                parts.transactions().markers(),
                config.transactions().maxTimeoutMs(),
                parts.stopping(),
                ports.disks().stream().map(Disk::name).toList()));
        metrics.addAlarms(ports.alarms(), MembershipAlarms.NAMES);
        MembershipAlarms.start(
                ports.store(),
                ports.controllerLoop(),
                ports.alarms(),
                new MembershipAlarms.Sources(
                        parts.store()::isConnected,
                        () -> parts.metadata().brokerEpoch() >= 0,
                        () -> parts.metadata().image().controllerId(),
                        parts.stopping()),
                config.sessionTimeoutMs());
        return new Monitoring(snapshots, metrics, ports.alarms());
    }
}
