package io.moldau.broker.parts;

import io.moldau.broker.BrokerContext;
import io.moldau.broker.BrokerPorts;
import io.moldau.broker.OptionalParts;
import io.moldau.broker.Part;
import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.query.DescribeRelationsHandler;
import io.moldau.broker.api.query.FetchRelationsHandler;
import io.moldau.broker.api.query.QueryHandler;
import io.moldau.broker.api.rules.AlterRulesHandler;
import io.moldau.broker.api.rules.DescribeRulesHandler;
import io.moldau.broker.api.rules.FetchChangesHandler;
import io.moldau.broker.inspect.query.Queries;
import io.moldau.broker.inspect.query.SqlEngine;
import io.moldau.broker.inspect.relations.Catalog;
import io.moldau.broker.inspect.relations.ClusterGatherer;
import io.moldau.broker.inspect.relations.Gatherer;
import io.moldau.broker.inspect.relations.LocalFragments;
import io.moldau.broker.inspect.rules.LocalChanges;
import io.moldau.broker.inspect.rules.RuleContext;
import io.moldau.broker.inspect.rules.Rules;
import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metrics.MetricGroup;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.config.QueryConfig;
import java.util.List;

/** The part of a broker's graph that offers its state as relations. Any thread. */
public final class RelationGraph implements Part {
    private final Catalog catalog = new Catalog();
    private final OptionalParts.Core core;
    private final LocalFragments local;
    private final Gatherer gatherer;
    private final Queries queries;
    private final LocalChanges changes;
    private final Rules rules;

    RelationGraph(OptionalParts.Core core, SqlEngine sql) {
        BrokerContext broker = core.broker();
        BrokerPorts ports = broker.ports();
        CurrentBrokerConfig current = broker.configs().broker();
        this.core = core;
        this.local = new LocalFragments(
                broker.id(),
                catalog,
                broker.loop(),
                ports.threads().background(),
                ports.clock(),
                ports.machine().heapBytes());
        this.gatherer = new ClusterGatherer(
                catalog, local, broker::image, broker.peers(), ports.threads().background());
        this.queries = new Queries(
                catalog,
                gatherer,
                sql,
                broker.loop(),
                ports.threads().background(),
                QueryConfig.of(broker.config().settings()));
        RuleContext context = new RuleContext(
                broker.id(),
                () -> current.get().rules(),
                catalog,
                broker::image,
                broker.peers(),
                ports.threads().background(),
                ports.threads().jobThreads(),
                ports.machine().heapBytes());
        this.changes = new LocalChanges(local, context);
        this.rules = new Rules(context, ports.store(), changes);
        current.listen(changed -> rules.reconfigure());
        catalog.registerFixed(core.relations());
    }

    @Override
    public void start() {
        rules.start(core.membership(), core.control().controller());
    }

    @Override
    public void stop() {
        rules.stop();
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

    @Override
    public void addMetrics(MetricTable table) {
        // Both are 0 on every broker but the controller.
        MetricGroup invariants = table.group("moldau", "Invariants");
        invariants.gauge("ViolationCount", () -> rules.report().violations());
        invariants.gauge("Checked", () -> rules.report().isComplete() ? 1 : 0);
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return List.of(
                new FetchRelationsHandler(local),
                new DescribeRelationsHandler(catalog, core.broker().loop()),
                new QueryHandler(queries),
                new FetchChangesHandler(changes),
                new AlterRulesHandler(rules),
                new DescribeRulesHandler(rules));
    }
}
