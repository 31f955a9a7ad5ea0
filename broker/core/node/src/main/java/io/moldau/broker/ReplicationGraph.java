package io.moldau.broker;

import io.moldau.broker.metrics.FollowerMetrics;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.ReplicaMetrics;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.partition.ReassignmentJobs;
import io.moldau.broker.partition.ReplicaFetchers;
import io.moldau.broker.partition.Replication;
import io.moldau.broker.partition.RoleObserver;
import io.moldau.broker.partition.StartAlarms;
import io.moldau.broker.quota.ReplicationQuotas;
import io.moldau.broker.replication.FetcherMetrics;
import io.moldau.broker.replication.FetcherPorts;
import io.moldau.broker.replication.LeaderFetchers;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.security.ClientSecurity;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The part of a broker's graph that has its partitions, and replicates their records between brokers. Complete before
 * the first partition has a role; used on all partition loops from then on.
 */
public final class ReplicationGraph implements Part {

    private final BrokerContext broker;
    private final ClientSecurity security;
    private final ReplicationQuotas quotas;
    private final FetcherMetrics metrics = new FetcherMetrics();
    private final Map<Loop, RoleObserver> observers = new HashMap<>();
    private final Partitions partitions;

    /** The one cycle of the graph: the controller gives the partitions their roles, and they report to it. */
    private @Nullable ControlPlane control;

    ReplicationGraph(BrokerContext broker, ClientSecurity security) {
        this.broker = broker;
        this.security = security;
        this.quotas =
                ReplicationQuotas.of(broker.ports().clock(), broker.config().throttle());
        Replication replication = new Replication(
                (id, topicId, proposal, answered) -> control().isrChanges().propose(id, topicId, proposal, answered),
                this::fetchers,
                id -> broker.image().isLive(id),
                this::rack,
                quotas.leaders(),
                broker.config().replication().maxLagMs(),
                () -> control().doubts());
        this.partitions = new Partitions(
                broker.id(),
                broker.ports().threads().partitionLoops(),
                broker.ports().clock(),
                replication,
                this::observerOf,
                partition -> broker.image().mayHave(partition));
        observe(loop -> new ReassignmentJobs(broker.jobs(), loop, broker::image));
        observe(new StartAlarms(
                broker.ports().alarms(), broker.loop(), broker.ports().clock())::observer);
    }

    /** Sends there the proposals of leaders, and the reports of followers that cannot reach their leader. */
    void reportTo(ControlPlane control) {
        this.control = control;
    }

    /** Adds an observer for the partitions of each loop, after those that are there. */
    public void observe(Function<Loop, RoleObserver> observer) {
        broker.ports()
                .threads()
                .partitionLoops()
                .forEach(loop -> observers.merge(loop, observer.apply(loop), RoleObserver::and));
    }

    /** Looks the observers up at each call: the partitions exist before them. */
    private RoleObserver observerOf(Loop loop) {
        return new RoleObserver() {
            @Override
            public void onRole(Partition partition) {
                observers.getOrDefault(loop, RoleObserver.NONE).onRole(partition);
            }

            @Override
            public void onConfig(Partition partition) {
                observers.getOrDefault(loop, RoleObserver.NONE).onConfig(partition);
            }

            @Override
            public boolean needs(Partition partition) {
                return observers.getOrDefault(loop, RoleObserver.NONE).needs(partition);
            }

            @Override
            public boolean hasBucket() {
                return observers.getOrDefault(loop, RoleObserver.NONE).hasBucket();
            }
        };
    }

    public Partitions partitions() {
        return partitions;
    }

    ReplicationQuotas quotas() {
        return quotas;
    }

    @Override
    public void addMetrics(MetricTable table) {
        ReplicaMetrics.addTo(table, partitions.metrics());
        FollowerMetrics.addTo(table, metrics, broker::address);
    }

    private ControlPlane control() {
        return Objects.requireNonNull(control);
    }

    private ReplicaFetchers fetchers(Loop loop) {
        BrokerPorts ports = broker.ports();
        FetcherPorts fetching = new FetcherPorts(
                broker.id(),
                broker.metadata()::brokerEpoch,
                broker.config().replication(),
                broker::address,
                ports.transport(),
                security,
                ports.clock(),
                ports.random(),
                quotas.followers(),
                // A controller in this process may detect the failure before the leader's session expires.
                leader -> control().controller().suspect(leader),
                metrics,
                broker.metadata()::hasTopicIds);
        return new LeaderFetchers(
                fetching, loop, ports.threads().partitionLoops().indexOf(loop));
    }

    private @Nullable String rack(int id) {
        BrokerRegistration registration = broker.config().replication().sendsConsumersToRacks()
                ? broker.image().brokers().get(id)
                : null;
        return registration == null ? null : registration.rack();
    }
}
