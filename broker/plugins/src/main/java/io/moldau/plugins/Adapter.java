package io.moldau.plugins;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import java.util.List;

/** Creates the plug-ins of one kind, if the settings name any. Its methods may block; no loop calls them. */
interface Adapter {

    /** @throws io.moldau.config.ConfigException if a plug-in cannot work */
    void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config);

    /** The listeners are open. */
    default void start(List<Endpoint> advertised) {}
}
