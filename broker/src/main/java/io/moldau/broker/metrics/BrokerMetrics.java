package io.moldau.broker.metrics;

import com.codahale.metrics.MetricRegistry;
import io.moldau.broker.inspect.relations.Source;
import io.moldau.broker.inspect.rules.RuleReport;
import io.moldau.broker.inspect.snapshot.Snapshots;
import io.moldau.broker.network.SocketServer;
import io.moldau.controller.store.raft.QuorumView;
import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.runtime.Alarms;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.function.Supplier;

/**
 * All metrics of one broker. Reading a gauge may wait for the loops for a moment, so a loop must not read one: it asks
 * {@link Snapshots} itself.
 */
public final class BrokerMetrics {

    /** How often {@link #tick} is to be called. */
    public static final int TICK_SECONDS = 5;

    private final MetricTable table;
    private final TopicMetrics topics;
    private final ReplicaMetrics replicas;
    private final FollowerMetrics followers;
    private final ApiMetrics apis;
    private final QuotaMetrics quotas;
    private final ClusterMetrics cluster;

    public BrokerMetrics(MetricSources sources) {
        this.table = new MetricTable(sources.clock());
        this.topics = new TopicMetrics(sources.partitions(), table);
        this.replicas = new ReplicaMetrics(sources.partitions(), sources.snapshot(), table);
        this.followers = new FollowerMetrics(sources, table);
        this.apis = new ApiMetrics(sources.server().metrics(), table);
        this.quotas =
                new QuotaMetrics(sources.server().quotas(), sources.server().rates(), table);
        this.cluster = new ClusterMetrics(sources, table);
        NetworkMetrics.register(sources, table);
        ServerMetrics.register(sources, table);
    }

    /** The metrics by the names of their MBeans, such as {@code kafka.server:type=ReplicaManager,name=LeaderCount}. */
    public MetricRegistry registry() {
        return table.registry();
    }

    /** Adds the gauges of the invariants. Both are 0 on every broker but the controller. */
    public void addInvariants(Supplier<RuleReport> report) {
        MetricGroup group = new MetricGroup(table, "moldau", "Invariants");
        group.gauge("ViolationCount", () -> report.get().violations());
        group.gauge("Checked", () -> report.get().isComplete() ? 1 : 0);
    }

    /**
     * Adds the gauges of the alarms.
     *
     * @param known the names that have a gauge from the start; the others get one at the tick after they are raised
     */
    public void addAlarms(Alarms alarms, List<String> known) {
        onTick(new AlarmMetrics(alarms, known, table)::update);
    }

    /** The relations over these metrics and over the connections, for the catalog. */
    public List<Source<?>> relations(int brokerId, SocketServer server, Loop controllerLoop) {
        return new TrafficRelations(brokerId, server, apis, topics, controllerLoop).sources();
    }

    /** Adds the metrics of the quorum, under the names that Kafka has in KRaft mode. */
    public void addQuorum(Supplier<QuorumView> view, Clock clock) {
        new MetricGroup(table, "kafka.server", "raft-metrics")
                .attributes(new Attributes(clock)
                        .value("current-state", () -> view.get().role())
                        .value("current-leader", () -> (double) view.get().leaderId())
                        .value("current-epoch", () -> (double) view.get().term())
                        .value("high-watermark", () -> (double) view.get().appliedIndex())
                        .value("number-of-voters", () -> (double) view.get().voters())
                        .value("number-of-offline-voters", () ->
                                (double) view.get().offlineVoters()));
    }

    /** Runs a task with each {@link #tick}. */
    public void onTick(Runnable task) {
        table.addTicking(nowNs -> task.run());
    }

    /**
     * Computes rates, and adds and removes the metrics of topics, partitions and other brokers. To be called at
     * intervals by one thread that is not a loop.
     */
    public void tick() {
        topics.update();
        replicas.update();
        followers.update();
        apis.update();
        quotas.update();
        cluster.update();
        table.tick();
    }
}
