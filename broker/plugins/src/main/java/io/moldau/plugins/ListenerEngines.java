package io.moldau.plugins;

import io.moldau.broker.plugin.EngineFactory;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.SslConfig;
import io.moldau.protocol.runtime.Background;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.network.ConnectionMode;
import org.apache.kafka.common.security.auth.SslEngineFactory;
import org.apache.kafka.common.security.ssl.SslFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link SslEngineFactory} of one listener, and of the connections to that listener of other brokers. */
final class ListenerEngines implements EngineFactory {
    private static final Logger LOG = LoggerFactory.getLogger(ListenerEngines.class);

    private final PluginHost host;
    private final Plugin<?> plugin;
    private final String listener;
    private final String identification;
    private final Instances instances;

    /** Why the last poll has failed, so that each problem is logged once. */
    private volatile @Nullable String problem;

    /**
     * Creates and configures the factory. Blocks.
     *
     * @throws ConfigException if that fails, or if brokers use the listener and would not trust each other
     */
    ListenerEngines(
            PluginHost host,
            Plugin<?> plugin,
            BrokerConfig config,
            Endpoint endpoint,
            Map<String, @Nullable Object> values) {
        SslConfig ssl = SslConfig.ofListener(config.settings(), endpoint);
        this.host = host;
        this.plugin = plugin;
        this.listener = endpoint.listener();
        this.identification = ssl.endpointIdentification();
        SslFactory kafka = new SslFactory(
                ConnectionMode.SERVER,
                endpoint.security().hasSasl() ? ssl.clientAuth().name().toLowerCase(Locale.ROOT) : null,
                listener.equals(config.network().interBrokerListener()));
        this.instances = host.call(plugin.key(), plugin.className(), "configure", () -> {
            kafka.configure(values);
            return new Instances(kafka, values);
        });
        host.adopt(plugin.key(), plugin.className(), instances, listener, config);
    }

    @Override
    public SSLEngine create(boolean isClient, String peer, int port) {
        SslEngineFactory factory = instances.current;
        return isClient
                ? factory.createClientSslEngine(peer, port, identification)
                : factory.createServerSslEngine(peer, port);
    }

    @Override
    public Background threadsFor(String peer) {
        return plugin.lane(listener + " " + peer);
    }

    @Override
    public void reload() {
        host.run(plugin.key(), plugin.className(), "shouldBeRebuilt", instances::reload);
    }

    /** Only Kafka's own factory is known to deny {@code shouldBeRebuilt} while nothing has changed. */
    @Override
    public void poll() {
        if (!plugin.className().equals(SslConfig.DEFAULT_ENGINE_FACTORY)) {
            return;
        }
        try {
            reload();
            problem = null;
        } catch (ConfigException e) {
            if (!String.valueOf(e.getMessage()).equals(problem)) {
                LOG.error("listener {} keeps its present certificates: {}", listener, e.getMessage());
            }
            problem = e.getMessage();
        }
    }

    @Override
    public void close() {
        host.release(instances);
    }

    @Override
    public String toString() {
        return plugin.toString();
    }

    /** Kafka's own class replaces one instance by the next, so that a factory gets the calls and checks that it knows. */
    private static final class Instances implements Reconfigurable, AutoCloseable {
        private final SslFactory kafka;
        private volatile SslEngineFactory current;
        private Map<String, ?> inForce;

        Instances(SslFactory kafka, Map<String, ?> values) {
            this.kafka = kafka;
            this.current = kafka.sslEngineFactory();
            this.inForce = values;
        }

        @Override
        public void configure(Map<String, ?> values) {}

        @Override
        public Set<String> reconfigurableConfigs() {
            return current.reconfigurableConfigs();
        }

        @Override
        public synchronized void validateReconfiguration(Map<String, ?> values) {
            kafka.validateReconfiguration(values);
        }

        @Override
        public synchronized void reconfigure(Map<String, ?> values) {
            kafka.reconfigure(values);
            current = kafka.sslEngineFactory();
            inForce = values;
        }

        synchronized void reload() {
            reconfigure(inForce);
        }

        @Override
        public void close() {
            kafka.close();
        }
    }
}
