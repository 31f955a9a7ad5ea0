package io.moldau.broker.plugin;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.ServerMechanism;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Creates the plug-ins of listeners. They do not wait for {@link Plugins#configure}, since brokers authenticate to each
 * other before their quorum runs; the same settings give the same instances again. Any thread. The methods block, and
 * throw a {@link io.moldau.config.ConfigException} if a plug-in cannot work.
 */
public interface AuthenticationPlugins {

    /**
     * An enabled SASL mechanism.
     *
     * @param plugin through which its exchanges are evaluated; null if it is built in
     */
    record Served(ServerMechanism server, @Nullable Plugin<?> plugin) {}

    /** The principal builder that the settings of a listener name. */
    Plugin<PrincipalPort> principalBuilder(BrokerConfig config, Endpoint listener);

    /** All mechanisms of a listener by name, also those that are built in. */
    Map<String, Served> serverMechanisms(BrokerConfig config, String listener, ScramCredentials credentials);

    /** Fails like {@link #serverMechanisms}, as far as that shows without creating a plug-in. */
    void check(BrokerConfig config, String listener, ScramCredentials credentials);

    /** The mechanism with which this broker authenticates to others. It has logged in. */
    ClientMechanism interBrokerMechanism(BrokerConfig config, String listener);
}
