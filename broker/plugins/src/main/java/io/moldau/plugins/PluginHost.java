package io.moldau.plugins;

import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.SystemClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** What all adapters share: settings as Kafka passes them, instances, threads and the end. Any thread. */
final class PluginHost {

    private final List<Plugin<?>> plugins = new CopyOnWriteArrayList<>();

    /** The settings as text, unknown keys too: Kafka's {@code originals()}. */
    Map<String, Object> originals(BrokerConfig config) {
        return Map.copyOf(config.settings().explicit());
    }

    /**
     * A new instance of a class from the user's jars. It is closed with the broker if it can be.
     *
     * @throws ConfigException that names the key, the class and what is missing
     */
    <T> T create(String key, String className, Class<T> type) {
        try {
            return Class.forName(className, true, PluginHost.class.getClassLoader())
                    .asSubclass(type)
                    .getConstructor()
                    .newInstance();
        } catch (ReflectiveOperationException | LinkageError | ClassCastException e) {
            throw new ConfigException(key + "=" + className + ": " + e, e);
        }
    }

    /** Offers a port to the broker, with threads whose context class loader is that of the plug-ins. */
    <P> Plugin<P> offer(String key, String className, P port) {
        Background threads = new BackgroundThreads("plugin", 4, 1_000);
        Plugin<P> plugin = new Plugin<>(key, className, port, lane -> threads, SystemClock.INSTANCE, 10_000);
        plugins.add(plugin);
        return plugin;
    }

    List<Plugin<?>> plugins() {
        return plugins;
    }
}
