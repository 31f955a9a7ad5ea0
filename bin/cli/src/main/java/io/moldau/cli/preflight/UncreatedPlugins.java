package io.moldau.cli.preflight;

import io.moldau.broker.plugin.AuthenticationPlugins;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredentials;
import java.util.List;
import java.util.Map;

/** Lets a trial of the listeners pass over their plug-ins, which {@link PluginChecks} examines without running them. */
final class UncreatedPlugins implements Plugins, AuthenticationPlugins {

    @Override
    public List<Plugin<?>> all() {
        return List.of();
    }

    @Override
    public AuthenticationPlugins authentication() {
        return this;
    }

    @Override
    public void check(BrokerConfig config, String listener, ScramCredentials credentials) {}

    @Override
    public Plugin<PrincipalPort> principalBuilder(BrokerConfig config, Endpoint listener) {
        throw onlyForTrials();
    }

    @Override
    public Map<String, Served> serverMechanisms(BrokerConfig config, String listener, ScramCredentials credentials) {
        throw onlyForTrials();
    }

    @Override
    public ClientMechanism interBrokerMechanism(BrokerConfig config, String listener) {
        throw onlyForTrials();
    }

    private static IllegalStateException onlyForTrials() {
        return new IllegalStateException("a trial creates no plug-in");
    }
}
