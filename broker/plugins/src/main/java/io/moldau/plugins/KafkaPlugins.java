package io.moldau.plugins;

import io.moldau.broker.plugin.AuthenticationPlugins;
import io.moldau.broker.plugin.EngineFactory;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The entry to this module, which the broker's process creates by reflection. */
public final class KafkaPlugins implements Plugins {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaPlugins.class);

    private volatile Map<String, String> known = Map.of();
    private final PluginHost host = new PluginHost();
    private final AuthenticationAdapter authentication = new AuthenticationAdapter(host);
    private final TlsAdapter tls = new TlsAdapter();

    /** The security providers come first: the others may load a key store or a mechanism. */
    private final List<Adapter> adapters = List.of(
            tls,
            authentication,
            new PolicyAdapter(),
            new SelectorAdapter(),
            new QuotaAdapter(),
            new AuthorizerAdapter(),
            new ReporterAdapter());

    /** Loads no plug-in yet. */
    public KafkaPlugins() {}

    @Override
    public List<Plugin<?>> all() {
        return host.plugins();
    }

    @Override
    public AuthenticationPlugins authentication() {
        return authentication;
    }

    @Override
    public void prepare(BrokerConfig config) {
        host.use(config);
        adapters.forEach(adapter -> adapter.prepare(host, config));
    }

    @Override
    public void configure(int brokerId, String clusterId, BrokerConfig config) {
        host.use(config);
        known = config.settings().written();
        adapters.forEach(adapter -> adapter.configure(host, brokerId, clusterId, config));
    }

    @Override
    public void start(List<Endpoint> advertised) {
        adapters.forEach(adapter -> adapter.start(advertised));
    }

    @Override
    public void validate(BrokerConfig proposed) {
        adapters.forEach(adapter -> adapter.validate(host, proposed));
        host.validate(proposed);
    }

    @Override
    public void reconfigure(BrokerConfig config) {
        Map<String, String> written = config.settings().written();
        if (!written.equals(known)) {
            known = written;
            host.use(config);
            eachAlone("follow a change of the settings", adapter -> adapter.reconfigure(host, config));
            host.reconfigure();
        }
    }

    @Override
    public EngineFactory engines(BrokerConfig config, Endpoint listener) {
        return tls.engines(host, config, listener);
    }

    @Override
    public void close() {
        eachAlone("stop", Adapter::stop);
        host.close();
    }

    private void eachAlone(String purpose, Consumer<Adapter> step) {
        for (Adapter adapter : adapters) {
            try {
                step.accept(adapter);
            } catch (RuntimeException e) {
                LOG.warn("a plug-in did not {}", purpose, e);
            }
        }
    }
}
