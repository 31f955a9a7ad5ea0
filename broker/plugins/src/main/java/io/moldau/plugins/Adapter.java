package io.moldau.plugins;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import java.util.List;

/** Creates the plug-ins of one kind, if the settings name any. Its methods may block; no loop calls them. */
interface Adapter {

    /** Before the broker's first connection, with the properties file alone. */
    default void prepare(PluginHost host, BrokerConfig config) {}

    /** Creates and configures them; throws a {@link io.moldau.config.ConfigException} if one cannot work. */
    void configure(PluginHost host, int brokerId, String clusterId, BrokerConfig config);

    /** The listeners are open. */
    default void start(List<Endpoint> advertised) {}

    /** Throws a {@link io.moldau.config.ConfigException} to refuse a change, such as one to a class that is missing. */
    default void validate(PluginHost host, BrokerConfig proposed) {}

    /** Creates and releases plug-ins after a change of the settings; the host reconfigures those that stay. */
    default void reconfigure(PluginHost host, BrokerConfig config) {}

    /** Ends the adapter's own threads, before the host closes the plug-ins. Does not wait for a plug-in. */
    default void stop() {}
}
