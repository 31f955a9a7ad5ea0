package io.moldau.server;

import io.moldau.broker.plugin.AuthenticationPlugins;
import io.moldau.broker.plugin.EngineFactory;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.PluginConfig;
import io.moldau.config.ReporterConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the module of plug-ins when a setting first names one: in the properties file, among the stored settings, or in a
 * change. The module then hears of the steps that the broker has taken so far.
 */
final class LazyPlugins implements Plugins {

    private static final Logger LOG = LoggerFactory.getLogger(LazyPlugins.class);

    /** Its thread ends when it is idle. Each task in its queue has a request that waits, or a stored change. */
    private final Background changes = new BackgroundThreads("plugin-settings", 1, Integer.MAX_VALUE);

    private final Supplier<Plugins> module;
    private volatile boolean hasChanges;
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
    public @Nullable Background threadFor(BrokerConfig config) {
        // From the first such change on, so that none overtakes it while the module loads.
        if (loaded != NONE || PluginConfig.of(config.settings()).isNeeded()) {
            hasChanges = true;
        }
        return hasChanges ? changes : null;
    }

    @Override
    public synchronized void validate(BrokerConfig proposed) {
        loadFor(proposed);
        loaded.validate(proposed);
    }

    @Override
    public synchronized void reconfigure(BrokerConfig config) {
        try {
            loadFor(config);
        } catch (ConfigException e) {
            LOG.warn("a stored setting has no effect: {}", e.getMessage());
        }
        loaded.reconfigure(config);
    }

    /** A login module in a JAAS file shows in no setting. */
    @Override
    public @Nullable AuthenticationPlugins authentication() {
        if (loaded == NONE) {
            load();
        }
        return loaded.authentication();
    }

    @Override
    public @Nullable EngineFactory engines(BrokerConfig config, Endpoint listener) {
        loadFor(config);
        return loaded.engines(config, listener);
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
        PluginConfig named = PluginConfig.of(config.settings());
        if (loaded == NONE && named.isNeeded()) {
            try {
                load();
            } catch (ConfigException e) {
                if (!named.classes().equals(named.of(ReporterConfig.KEY))) {
                    throw e;
                }
                LOG.warn("running without the metrics reporters: {}", e.getMessage());
            }
        }
    }

    private synchronized void load() {
        if (loaded == NONE) {
            loaded = module.get();
            missed.accept(loaded);
        }
    }
}
