package io.moldau.plugins;

import io.moldau.broker.plugin.AuthenticationPlugins;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.config.AuthenticationClasses;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.PasswordEncoder;
import io.moldau.config.PluginConfig;
import io.moldau.config.Settings;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.sasl.SaslMechanisms;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The principal builders, SASL handlers and logins of all listeners. Any thread. */
final class AuthenticationAdapter implements Adapter, AuthenticationPlugins {

    /** What an instance is made for. A broker loads a listener several times, and a plug-in must not notice that. */
    private record Purpose(String listener, String kind, Map<String, @Nullable Object> settings) {
        static Purpose of(BrokerConfig config, String listener, String kind) {
            Map<String, @Nullable Object> settings = new HashMap<>(KafkaValues.ofListener(config, listener));
            settings.keySet().removeIf(name -> !name.contains("sasl.") && !name.contains("principal."));
            return new Purpose(listener, kind, settings);
        }
    }

    private final PluginHost host;
    private final Map<Purpose, Plugin<PrincipalPort>> builders = new ConcurrentHashMap<>();
    private final Map<Purpose, SaslPlugins> mechanisms = new ConcurrentHashMap<>();

    AuthenticationAdapter(PluginHost host) {
        this.host = host;
    }

    @Override
    public void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config) {
        // The listeners ask for their plug-ins when they are loaded.
    }

    @Override
    public void validate(PluginHost host, BrokerConfig proposed) {
        for (PluginConfig.Named named : PluginConfig.of(proposed.settings()).of(AuthenticationClasses.BUILDER)) {
            Principals.constructorOf(host, named.setting(), named.className());
        }
    }

    @Override
    public Plugin<PrincipalPort> principalBuilder(BrokerConfig config, Endpoint listener) {
        return builders.computeIfAbsent(
                Purpose.of(config, listener.listener(), listener.security().name()),
                absent -> Principals.offer(host, config, listener));
    }

    @Override
    public Map<String, Served> serverMechanisms(BrokerConfig config, String listener, ScramCredentials credentials) {
        Settings broker = decrypted(config);
        return ofEach(
                broker, listener, name -> of(config, broker, listener, name).server(broker, credentials));
    }

    @Override
    public void check(BrokerConfig config, String listener, ScramCredentials credentials) {
        Settings broker = decrypted(config);
        ofEach(
                broker,
                listener,
                name -> new SaslPlugins(host, config, broker, listener, name).check(broker, credentials));
    }

    @Override
    public ClientMechanism interBrokerMechanism(BrokerConfig config, String listener) {
        Settings broker = decrypted(config);
        return of(config, broker, listener, SaslMechanisms.betweenBrokers(broker, listener))
                .client(broker);
    }

    private static Settings decrypted(BrokerConfig config) {
        return new PasswordEncoder(config.settings()).decrypted(logged -> {}); // by the listeners
    }

    private static <T> Map<String, T> ofEach(Settings broker, String listener, Function<String, T> step) {
        Map<String, T> all = new LinkedHashMap<>();
        for (String name : SaslMechanisms.enabled(broker, listener)) {
            try {
                all.put(name, step.apply(name));
            } catch (ConfigException e) {
                List<String> problems = e.problems().stream()
                        .map(problem -> name + " in sasl.enabled.mechanisms of listener " + listener + ": " + problem)
                        .toList();
                throw new ConfigException(problems);
            }
        }
        return all;
    }

    private SaslPlugins of(BrokerConfig config, Settings broker, String listener, String mechanism) {
        return mechanisms.computeIfAbsent(
                Purpose.of(config, listener, mechanism),
                absent -> new SaslPlugins(host, config, broker, listener, mechanism));
    }

    @Override
    public void stop() {
        mechanisms.values().forEach(SaslPlugins::close);
    }
}
