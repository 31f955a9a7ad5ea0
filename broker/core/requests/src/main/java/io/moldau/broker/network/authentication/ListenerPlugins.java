package io.moldau.broker.network.authentication;

import io.moldau.broker.plugin.AuthenticationPlugins;
import io.moldau.broker.plugin.AuthenticationPlugins.Served;
import io.moldau.broker.plugin.EngineFactory;
import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.Plugins;
import io.moldau.broker.plugin.PrincipalPort;
import io.moldau.config.AuthenticationClasses;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.Endpoint;
import io.moldau.config.Settings;
import io.moldau.config.SslConfig;
import io.moldau.protocol.security.ClientMechanism;
import io.moldau.protocol.security.ScramCredentials;
import io.moldau.protocol.security.SecurityPort;
import io.moldau.protocol.security.sasl.SaslMechanisms;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Chooses between plug-ins and what is built in. Only a listener that names a plug-in asks for their module; without the
 * module it is refused. Any thread; the methods block, take the settings also with their passwords decrypted, and throw
 * {@link ConfigException}.
 *
 * @param isTrial whether the settings may never be used, so that no plug-in is created for them
 */
public record ListenerPlugins(SecurityPort port, Plugins plugins, boolean isTrial) {

    @Nullable
    Plugin<PrincipalPort> builder(BrokerConfig config, Settings broker, Endpoint listener) {
        String key = AuthenticationClasses.BUILDER;
        String name = AuthenticationClasses.plugIn(broker.ofListener(listener.listener()), key);
        if (name == null) {
            return null;
        }
        AuthenticationPlugins module = plugins.authentication();
        if (module == null) {
            throw new ConfigException(key + "=" + name
                    + ": Moldau loads no plug-ins here, and would give clients other names than their ACLs have");
        }
        return isTrial ? null : module.principalBuilder(config, listener);
    }

    Map<String, Served> mechanisms(
            BrokerConfig config, Settings broker, String listener, ScramCredentials credentials) {
        AuthenticationPlugins module = moduleFor(broker, listener);
        if (module != null && isTrial) {
            module.check(config, listener, credentials);
            return Map.of();
        } else if (module != null) {
            return module.serverMechanisms(config, listener, credentials);
        }
        Map<String, Served> builtIn = new LinkedHashMap<>();
        port.serverMechanisms(broker, listener, credentials)
                .forEach((name, server) -> builtIn.put(name, new Served(server, null)));
        return builtIn;
    }

    /** The mechanism with which this broker authenticates to others; null in a trial of a listener with plug-ins. */
    public @Nullable ClientMechanism interBroker(BrokerConfig config, Settings broker, String listener) {
        AuthenticationPlugins module = moduleFor(broker, listener);
        if (module != null && isTrial) {
            SaslMechanisms.betweenBrokers(broker, listener);
            return null;
        } else if (module != null) {
            return module.interBrokerMechanism(config, listener);
        }
        return port.interBrokerMechanism(broker, listener);
    }

    /** The factory of a listener whose TLS settings name a plug-in; null in a trial, after which none stays open. */
    @Nullable
    EngineFactory engines(BrokerConfig config, Endpoint listener) {
        EngineFactory factory = plugins.engines(config, listener);
        if (factory == null && !isTrial) {
            throw new ConfigException(
                    SslConfig.ENGINE_FACTORY + ", " + SslConfig.PROVIDERS + ": Moldau loads no plug-ins here");
        } else if (factory != null && isTrial) {
            factory.close();
        }
        return isTrial ? null : factory;
    }

    private @Nullable AuthenticationPlugins moduleFor(Settings broker, String listener) {
        return SaslMechanisms.hasPlugIns(broker, listener) ? plugins.authentication() : null;
    }
}
