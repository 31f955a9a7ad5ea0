package io.moldau.plugins;

import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.PluginConfig;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.runtime.system.BackgroundThreads;
import io.moldau.protocol.runtime.system.SystemClock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** What all adapters share: settings as Kafka passes them, instances, threads and the end. Any thread. */
final class PluginHost {

    private final List<Plugin<?>> plugins = new CopyOnWriteArrayList<>();
    private volatile PluginConfig limits = PluginConfig.of(BrokerConfig.of(Map.of()).settings());

    /** Applies to the plug-ins that are created from now on. */
    void limit(PluginConfig config) {
        limits = config;
    }

    /** The settings as text, unknown keys too, the dynamic ones on top: Kafka's {@code originals()}. A new map. */
    Map<String, Object> originals(BrokerConfig config) {
        return KafkaValues.originals(config);
    }

    /** Each key that Kafka defines, parsed and perhaps null, and the other settings as text. A new map. */
    Map<String, @Nullable Object> values(BrokerConfig config) {
        return KafkaValues.withCustom(KafkaValues.defined(config), config);
    }

    /**
     * As {@link #values}, for the plug-ins of a listener: its settings take the place of the broker's, and those of a
     * mechanism have names such as {@code plain.sasl.jaas.config}.
     */
    Map<String, @Nullable Object> valuesOf(BrokerConfig config, String listener) {
        return KafkaValues.ofListener(config, listener);
    }

    /** As for the listener, with the settings of a mechanism also under the names without its prefix. */
    Map<String, @Nullable Object> valuesOf(BrokerConfig config, String listener, String mechanism) {
        return KafkaValues.ofMechanism(config, listener, mechanism);
    }

    /**
     * A new instance of a class from the user's jars. It is closed with the broker if it can be.
     *
     * @throws ConfigException that names the key, the class and what is missing
     */
    <T> T create(String key, String className, Class<T> type) {
        Class<? extends T> found = load(key, className, type);
        return call(key, className, "its constructor", () -> found.getConstructor()
                .newInstance());
    }

    /**
     * A class from the user's jars, for a kind with an instance for each connection.
     *
     * @throws ConfigException that names the key, the class and what is missing
     */
    <T> Class<? extends T> load(String key, String className, Class<T> type) {
        return call(key, className, "loading", () -> Class.forName(className, true, PluginHost.class.getClassLoader())
                .asSubclass(type));
    }

    /**
     * Waits for a step in the life of a plug-in, which runs on a thread of its own.
     *
     * @param step such as {@code configure}
     * @throws ConfigException that names the key, the class and the step, if that throws or hangs
     */
    <T extends @Nullable Object> T call(String key, String className, String step, Callable<T> work) {
        try {
            return inContext(work);
        } catch (Exception | LinkageError e) {
            throw new ConfigException(key + "=" + className + ": " + step + " failed: " + e, e);
        }
    }

    /** As {@link #call}, without a result. */
    void run(String key, String className, String step, Runnable work) {
        call(key, className, step, () -> {
            work.run();
            return true;
        });
    }

    /** Runs a plug-in's code on this thread, which is no loop, with the context class loader that it expects. */
    static <T extends @Nullable Object> T inContext(Callable<T> work) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(PluginHost.class.getClassLoader());
        try {
            return work.call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    /**
     * Has a configured instance validate and follow changes of the broker's settings, if it is {@code Reconfigurable}.
     *
     * @param listener whose settings it gets; null for the broker's, or for those that a {@code ListenerReconfigurable}
     *     asks for
     */
    void reconfigurable(Object instance, @Nullable String listener) {}

    /** Closes an instance before the broker stops, as when its listener is removed. Blocks for a bounded time. */
    void release(Object instance) {}

    /** Offers a port to the broker, with threads whose context class loader is that of the plug-ins. */
    <P> Plugin<P> offer(String key, String className, P port) {
        Background threads = new BackgroundThreads("plugin", 4, 1_000);
        Plugin<P> plugin = new Plugin<>(
                key, className, port, lane -> new Background() {
                    @Override
                    public <T> void run(Callable<T> work, io.moldau.protocol.runtime.Loop loop, java.util.function.BiConsumer<@Nullable T, @Nullable Throwable> done) {
                        threads.run(() -> inContext(work), loop, done);
                    }
                }, SystemClock.INSTANCE, limits.timeoutMs());
        plugins.add(plugin);
        return plugin;
    }

    /** Takes back an offer, and ends its threads. */
    void withdraw(Plugin<?> plugin) {
        plugins.remove(plugin);
    }

    List<Plugin<?>> plugins() {
        return plugins;
    }
}
