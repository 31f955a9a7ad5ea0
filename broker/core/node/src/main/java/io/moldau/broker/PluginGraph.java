package io.moldau.broker;

import io.moldau.broker.metadata.CurrentBrokerConfig;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.metrics.PluginMetrics;
import io.moldau.broker.metrics.PluginRelations;
import io.moldau.broker.plugin.PluginChanges;
import io.moldau.broker.snapshot.Source;
import java.util.List;

/** The part of a broker's graph that watches its plug-ins, and tells them of changed settings. */
record PluginGraph(BrokerContext broker) implements Part {

    static PluginGraph of(BrokerContext broker) {
        PluginChanges changes = new PluginChanges(broker.ports().plugins(), broker.loop());
        CurrentBrokerConfig current = broker.configs().broker();
        current.listen(config -> changes.apply(config, () -> {}));
        // The settings may have changed while the plug-ins were configured.
        changes.apply(current.get(), () -> {});
        return new PluginGraph(broker);
    }

    @Override
    public void addMetrics(MetricTable table) {
        table.onTick(new PluginMetrics(broker.ports().plugins(), broker.ports().alarms(), table)::update);
    }

    @Override
    public List<Source<?>> relations() {
        return List.of(new PluginRelations(broker.id(), broker.ports().plugins()).source());
    }
}
