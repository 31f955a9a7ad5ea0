package io.moldau.server;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.PluginConfig;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Loads the module of plug-ins when a setting first names one: in the properties file, among the stored settings, or in a
 * change. The module then hears of the steps that the broker has taken so far.
 */
final class LazyPlugins implements Plugins {

    private final Supplier<Plugins> module;
    private volatile Plugins loaded = NONE;
    private Consumer<Plugins> missed = plugins -> {};

    LazyPlugins(Supplier<Plugins> module) {
        this.module = module;
    }

    static LazyPlugins ofProcess() {
        return new LazyPlugins(() -> PluginLoader.get().entry("KafkaPlugins", Plugins.class));
    }

    @Override
    public List<Plugin<?>> all() {
        return loaded.all();
    }

    @Override
    public void prepare(BrokerConfig config) {
        loadFor(config);
        step(plugins -> plugins.prepare(config));
    }

    @Override
    public void configure(int brokerId, String clusterId, BrokerConfig config) {
        loadFor(config);
        step(plugins -> plugins.configure(brokerId, clusterId, config));
    }

    @Override
    public void start(List<Endpoint> advertised) {
        step(plugins -> plugins.start(advertised));
    }

    @Override
    public void validate(BrokerConfig proposed) {
        loadFor(proposed);
        loaded.validate(proposed);
    }

    @Override
    public void reconfigure(BrokerConfig config) {
        loadFor(config);
        loaded.reconfigure(config);
    }

    @Override
    public void close() {
        loaded.close();
    }

    private synchronized void step(Consumer<Plugins> step) {
        missed = missed.andThen(step);
        step.accept(loaded);
    }

    private synchronized void loadFor(BrokerConfig config) {
        if (loaded == NONE && PluginConfig.of(config.settings()).isNeeded()) {
            loaded = module.get();
            missed.accept(loaded);
        }
    }
}
