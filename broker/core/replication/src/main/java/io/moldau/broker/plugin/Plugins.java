package io.moldau.broker.plugin;

import io.moldau.config.BrokerConfig;
import io.moldau.config.Endpoint;
import io.moldau.protocol.runtime.Background;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The plug-ins that a broker's settings name. Any thread; no loop calls a method that blocks. */
public interface Plugins extends AutoCloseable {

    /** A broker without plug-ins. */
    Plugins NONE = List::of;

    /** The plug-ins that are created so far. */
    List<Plugin<?>> all();

    /** The plug-in behind a port, or null. Those that need the broker's id exist after {@link #configure}. */
    @SuppressWarnings("unchecked") // the filter checks the type
    default <P> @Nullable Plugin<P> find(Class<P> port) {
        return (Plugin<P>) all().stream()
                .filter(plugin -> port.isInstance(plugin.port()))
                .findFirst()
                .orElse(null);
    }

    /**
     * Creates the plug-ins that the broker needs before its first connection. Blocks.
     *
     * @param config without the stored settings
     * @throws io.moldau.config.ConfigException that names the key and the class of one that cannot work
     */
    default void prepare(BrokerConfig config) {}

    /**
     * Creates and configures the plug-ins, once the broker knows its id and its stored settings. Blocks.
     *
     * @throws io.moldau.config.ConfigException that names the key and the class of one that cannot work
     */
    default void configure(int brokerId, String clusterId, BrokerConfig config) {}

    /**
     * Tells the plug-ins that the listeners are open. Blocks.
     *
     * @param advertised with the ports that are bound
     */
    default void start(List<Endpoint> advertised) {}

    /**
     * The one thread that calls {@link #validate} and {@link #reconfigure}, so that a plug-in that hangs holds no other.
     *
     * @return null if neither these settings nor earlier ones name a plug-in
     */
    default @Nullable Background threadFor(BrokerConfig config) {
        return null;
    }

    /**
     * Asks the plug-ins about a change of the settings that is not stored yet. Blocks for a bounded time.
     *
     * @throws io.moldau.config.ConfigException with the reason of one that refuses
     */
    default void validate(BrokerConfig proposed) {}

    /** Tells the plug-ins of the settings in force, and logs their failures. Blocks for a bounded time. */
    default void reconfigure(BrokerConfig config) {}

    /** Creates the plug-ins of listeners; null where none can be loaded. Blocks: it may load the module. */
    default @Nullable AuthenticationPlugins authentication() {
        return null;
    }

    /**
     * Creates and configures the factory for a listener whose TLS settings name a plug-in. Blocks.
     *
     * @return null where no plug-in can be loaded
     * @throws io.moldau.config.ConfigException that names the key and the class, if it cannot work
     */
    default @Nullable EngineFactory engines(BrokerConfig config, Endpoint listener) {
        return null;
    }

    /** Closes the plug-ins, after the broker has stopped. Blocks for a bounded time. */
    @Override
    default void close() {}
}
