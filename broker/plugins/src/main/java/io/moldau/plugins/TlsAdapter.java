package io.moldau.plugins;

import io.moldau.broker.plugin.EngineFactory;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.SecurityProviderCreator;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Installs the security providers, and gives listeners the engines of an {@link SslEngineFactory}. Any thread. */
final class TlsAdapter implements Adapter {
    private static final Logger LOG = LoggerFactory.getLogger(TlsAdapter.class);

    private final Set<List<String>> installed = ConcurrentHashMap.newKeySet();

    /** By the name of the class: listeners have their own instances, and share its threads and metrics. */
    private final Map<String, Plugin<?>> plugins = new ConcurrentHashMap<>();

    @Override
    public void prepare(PluginHost host, BrokerConfig config) {
        install(host, config.settings(), host.values(config));
        for (Endpoint endpoint : config.network().listeners()) {
            String name = endpoint.listener();
            install(host, config.settings().ofListener(name), host.valuesOf(config, name));
        }
    }

    @Override
    public void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config) {
        prepare(host, config);
        if (!plugins.isEmpty()) {
            host.reconfigure(); // the listener of the quorum has opened without the stored settings
        }
    }

    /** The first of a list becomes the most preferred provider of the process. */
    private void install(PluginHost host, Settings settings, Map<String, @Nullable Object> values) {
        String key = SslConfig.PROVIDERS;
        List<String> creators = creatorsIn(settings);
        if (!installed.add(creators)) {
            return;
        }
        for (int i = 0; i < creators.size(); i++) {
            String name = creators.get(i);
            int position = i + 1;
            SecurityProviderCreator creator = host.create(key, name, SecurityProviderCreator.class);
            host.run(key, name, "configure", () -> creator.configure(values));
            host.run(key, name, "getProvider", () -> {
                Provider provider = Objects.requireNonNull(creator.getProvider(), "it has returned null");
                if (Security.insertProviderAt(provider, position) > 0) {
                    LOG.info("security provider {} is installed at position {}", provider.getName(), position);
                }
            });
        }
    }

    private static List<String> creatorsIn(Settings settings) {
        return Stream.of(Objects.toString(settings.findString(SslConfig.PROVIDERS), "")
                        .split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    /**
     * The engines of a listener. With security providers alone, Kafka's own factory makes them: their key and trust
     * managers may block as well, and may need no store.
     */
    EngineFactory engines(PluginHost host, BrokerConfig config, Endpoint listener) {
        Settings own = config.settings().ofListener(listener.listener());
        String className = Objects.requireNonNullElse(SslConfig.engineFactoryIn(own), SslConfig.DEFAULT_ENGINE_FACTORY);
        Map<String, @Nullable Object> values = host.valuesOf(config, listener.listener());
        values.put(SslConfig.ENGINE_FACTORY, host.load(SslConfig.ENGINE_FACTORY, className, SslEngineFactory.class));
        Plugin<?> plugin = plugins.computeIfAbsent(className, any -> host.offer(SslConfig.ENGINE_FACTORY, any, any));
        return new ListenerEngines(host, plugin, config, listener, values);
    }
}
