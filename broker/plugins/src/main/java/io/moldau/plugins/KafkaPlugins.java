package io.moldau.plugins;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.PluginConfig;
import java.util.List;

/** The entry to this module, which the broker's process creates by reflection. */
public final class KafkaPlugins implements Plugins {

    private final PluginHost host = new PluginHost();
    private final List<Adapter> adapters = List.of(new PolicyAdapter());

    /** Loads no plug-in yet. */
    public KafkaPlugins() {}

    @Override
    public List<Plugin<?>> all() {
        return host.plugins();
    }

    @Override
    public void prepare(BrokerConfig config) {
        host.limit(PluginConfig.of(config.settings()));
        adapters.forEach(adapter -> adapter.prepare(host, config));
    }

    @Override
    public void configure(int brokerId, String clusterId, BrokerConfig config) {
        adapters.forEach(adapter -> adapter.configure(host, brokerId, clusterId, config));
    }

    @Override
    public void start(List<Endpoint> advertised) {
        adapters.forEach(adapter -> adapter.start(advertised));
    }
}
