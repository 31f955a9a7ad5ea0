package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.control.InterBrokerOnly;
import io.moldau.broker.api.query.DescribeRelationsHandler;
import io.moldau.broker.api.query.FetchRelationsHandler;
import io.moldau.broker.api.query.QueryHandler;
import io.moldau.broker.api.rules.AlterRulesHandler;
import io.moldau.broker.api.rules.DescribeRulesHandler;
import io.moldau.broker.api.rules.FetchChangesHandler;
import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.inspect.query.Queries;
import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.inspect.relations.ClusterGatherer;
import io.moldau.broker.inspect.relations.Gatherer;
import io.moldau.broker.inspect.relations.LocalFragments;
import io.moldau.broker.inspect.rules.LocalChanges;
import io.moldau.broker.inspect.rules.RuleContext;
import io.moldau.broker.inspect.rules.Rules;
import io.moldau.broker.inspect.snapshot.CoordinatorRelations;
import io.moldau.broker.inspect.snapshot.DiskGrowth;
import io.moldau.broker.inspect.snapshot.MetadataRelations;
import io.moldau.broker.inspect.snapshot.ReplicaRelations;
import io.moldau.broker.inspect.snapshot.StrayRelations;
import io.moldau.broker.log.store.StrayFiles;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataHistory;
import io.moldau.broker.metadata.TopicConfigs;
import io.moldau.broker.metrics.BrokerMetrics;
import io.moldau.config.BrokerConfig;
import io.moldau.config.NetworkConfig;
import io.moldau.config.QueryConfig;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.transport.client.Dialer;
import java.util.List;
import java.util.stream.Stream;

/** The part of a broker's graph that offers its state as relations. Any thread. */
public final class RelationGraph {
    private final Catalog catalog = new Catalog();
    private final int brokerId;
    private final BrokerPorts ports;
    private final NetworkConfig network;
    private final LocalFragments local;
    private final Gatherer gatherer;
    private final Queries queries;
    private final LocalChanges changes;
    private final Rules rules;

    RelationGraph(int brokerId, CurrentBrokerConfig current, BrokerPorts ports, Dialer dialer, MetadataCache metadata) {
        BrokerConfig config = current.get();
        this.brokerId = brokerId;
        this.ports = ports;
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
        this.queries = new Queries(
                catalog,
                gatherer,
                ports.sql(),
                ports.controllerLoop(),
                ports.background(),
                QueryConfig.of(config.settings()));
        RuleContext context = new RuleContext(
                brokerId,
                () -> current.get().rules(),
                catalog,
                metadata::image,
                dialer,
                network.interBrokerListener(),
                ports.background(),
                ports.jobThreads(),
                ports.random(),
                ports.heapBytes());
        this.changes = new LocalChanges(local, context);
        this.rules = new Rules(context, ports.store(), changes);
        current.listen(changed -> rules.reconfigure());
    }

    /** Registers the relations over the broker's own state, before it receives metadata. */
    void register(Monitoring.Parts parts, TopicConfigs configs, BrokerMetrics metrics) {
        MetadataHistory history = new MetadataHistory(brokerId, ports.clock());
        parts.metadata().listenToUpdates(history::onUpdate);
        DiskGrowth growth = new DiskGrowth(ports.disks(), ports.clock());
        metrics.onTick(growth::sample);
        metrics.addInvariants(rules::report);
        Loop loop = ports.controllerLoop();
        catalog.registerFixed(() -> Stream.of(
                        new MetadataRelations(
                                        parts.metadata()::image,
                                        configs,
                                        history,
                                        parts.control().controller()::image,
                                        InternalTopics::contains)
                                .sources(),
                        new ReplicaRelations(
                                        brokerId,
                                        parts.partitions(),
                                        parts.logs(),
                                        history,
                                        growth,
                                        loop,
                                        ports.heapBytes())
                                .sources(),
                        StrayRelations.sources(
                                brokerId,
                                new StrayFiles(parts.logs(), ports.background(), loop, ports.clock())::find,
                                parts.control().controller()::image),
                        new CoordinatorRelations(
                                        brokerId,
                                        parts.groups(),
                                        parts.transactions().coordinators(),
                                        loop,
                                        ports.heapBytes())
                                .sources(),
                        metrics.relations(brokerId, parts.server(), loop))
                .flatMap(List::stream)
                .toList());
    }

    /** The relations of this broker. */
    public Catalog catalog() {
        return catalog;
    }

    /** Gathers their rows from the cluster. */
    public Gatherer gatherer() {
        return gatherer;
    }

    /** The rules and invariants over them. */
    public Rules rules() {
        return rules;
    }

    List<ApiHandler<?>> handlers() {
        return List.of(
                new InterBrokerOnly<>(new FetchRelationsHandler(local), network),
                new DescribeRelationsHandler(catalog, ports.controllerLoop()),
                new QueryHandler(queries),
                new InterBrokerOnly<>(new FetchChangesHandler(changes), network),
                new AlterRulesHandler(rules),
                new DescribeRulesHandler(rules));
    }
}
