package io.moldau.plugins;

import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.PluginConfig;
import io.moldau.config.PluginConfig.Named;
import io.moldau.protocol.runtime.system.SystemClock;
import java.lang.reflect.Constructor;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What all adapters share: settings as Kafka passes them, instances, threads and the end. Any thread. */
final class PluginHost {

    private static final Logger LOG = LoggerFactory.getLogger(PluginHost.class);

    /** A plug-in may load its policies or keys from afar when it is configured. */
    private static final int TIMEOUTS_OF_STEP = 6;

    private static final int TIMEOUTS_OF_CLOSE = 3;

    /** The settings whose values a plug-in's message must not show. Shorter values would hide parts of other words. */
    private static final Pattern SECRET =
            Pattern.compile("(?i).*(password|secret|credentials?|token|key|jaas\\.config)");

    private static final int SHORTEST_SECRET = 4;

    /** An object of a plug-in. Not a record, whose equals would run the plug-in's. */
    private static final class Instance {
        final Named name;
        final Object object;

        Instance(Named name, Object object) {
            this.name = name;
            this.object = object;
        }
    }

    private final List<Plugin<?>> plugins = new CopyOnWriteArrayList<>();
    private final Map<Plugin<?>, LaneThreads> lanes = new ConcurrentHashMap<>();
    private final Deque<Instance> instances = new ConcurrentLinkedDeque<>();
    private final Reconfigurables reconfigurables = new Reconfigurables(this);
    private volatile BrokerConfig config = BrokerConfig.of(Map.of());
    private volatile PluginConfig limits = PluginConfig.of(config.settings());

    /** Applies to the plug-ins that are created from now on. */
    void limit(PluginConfig wanted) {
        limits = wanted;
    }

    /** Notes the settings in force, with which plug-ins are configured from now on. */
    void use(BrokerConfig inForce) {
        config = inForce;
        limit(PluginConfig.of(inForce.settings()));
    }

    /** @throws ConfigException with the reason of the first plug-in that refuses these settings */
    void validate(BrokerConfig proposed) {
        reconfigurables.validate(config, proposed);
    }

    /** Passes the settings in force to the plug-ins that follow them, and logs their failures. */
    void reconfigure() {
        reconfigurables.reconfigure(config);
    }

    /** The settings as text, unknown keys too, the dynamic ones on top: Kafka's {@code originals()}. A new map. */
    Map<String, Object> originals(BrokerConfig settings) {
        return KafkaValues.originals(settings);
    }

    /** Each key that Kafka defines, parsed and perhaps null, and the other settings as text. A new map. */
    Map<String, @Nullable Object> values(BrokerConfig settings) {
        return KafkaValues.withCustom(KafkaValues.defined(settings), settings);
    }

    /**
     * As {@link #values}, for the plug-ins of a listener: its settings take the place of the broker's, and those of a
     * mechanism have names such as {@code plain.sasl.jaas.config}.
     */
    Map<String, @Nullable Object> valuesOf(BrokerConfig settings, String listener) {
        return KafkaValues.ofListener(settings, listener);
    }

    /** As for the listener, with the settings of a mechanism also under the names without its prefix. */
    Map<String, @Nullable Object> valuesOf(BrokerConfig settings, String listener, String mechanism) {
        return KafkaValues.ofMechanism(settings, listener, mechanism);
    }

    /**
     * A new instance of a class from the user's jars. It is closed with the broker if it can be.
     *
     * @throws ConfigException that names the key, the class and what is missing
     */
    <T> T create(String key, String className, Class<T> type) {
        Class<? extends T> found = load(key, className, type);
        Constructor<? extends T> constructor = call(key, className, "loading", () -> constructorOf(found));
        if (constructor == null) {
            throw new ConfigException(key + "=" + className
                    + ": must be a public class that is not abstract, with a public constructor without arguments");
        }
        T instance = call(key, className, "its constructor", constructor::newInstance);
        instances.push(new Instance(new Named(key, key, className), instance));
        return instance;
    }

    private static <T> @Nullable Constructor<T> constructorOf(Class<T> type) {
        try {
            Constructor<T> constructor = type.getConstructor();
            return constructor.canAccess(null) && !Modifier.isAbstract(type.getModifiers()) ? constructor : null;
        } catch (NoSuchMethodException e) {
            return null;
        }
    }

    /** As {@link #create}, configured with the {@link #originals}. */
    <T extends Configurable> T configured(PluginConfig.Named named, Class<T> type, BrokerConfig config) {
        T instance = create(named.key(), named.className(), type);
        run(named.key(), named.className(), "configure", () -> instance.configure(originals(config)));
        return instance;
    }

    /**
     * A class from the user's jars, for a kind with an instance for each connection.
     *
     * @throws ConfigException that names the key, the class and what is missing
     */
    <T> Class<? extends T> load(String key, String className, Class<T> type) {
        ClassLoader loader = PluginHost.class.getClassLoader();
        // A client may name the class, so none is initialized before it has the right type.
        Class<?> found = call(key, className, "loading", () -> {
            Class<?> named = Class.forName(className, false, loader);
            return type.isAssignableFrom(named) ? Class.forName(className, true, loader) : named;
        });
        if (!type.isAssignableFrom(found)) {
            throw new ConfigException(key + "=" + className + ": does not implement " + type.getName());
        }
        return found.asSubclass(type);
    }

    /**
     * Waits for a step in the life of a plug-in, which runs on a thread of its own.
     *
     * @param step such as {@code configure}
     * @throws ConfigException that names the key, the class and the step, if that throws or hangs
     */
    <T extends @Nullable Object> T call(String key, String className, String step, Callable<T> work) {
        return call(key + "=" + className + ": " + step, className, (long) TIMEOUTS_OF_STEP * limits.timeoutMs(), work);
    }

    private <T extends @Nullable Object> T call(String what, String className, long timeoutMs, Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(() -> {
            try {
                return work.call();
            } catch (Throwable e) {
                throw new ConfigException(
                        what + " failed: " + withoutSecrets(Failures.explain(e, className)),
                        Failures.copy(e, this::withoutSecrets));
            }
        });
        Thread thread = thread("plugin-step", task);
        thread.start();
        try {
            return task.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof ConfigException named ? named : new ConfigException(what + " failed", e);
        } catch (TimeoutException e) {
            String place = Stream.of(thread.getStackTrace())
                    .filter(frame -> frame.getModuleName() == null)
                    .findFirst()
                    .map(frame -> ", and is in " + frame.getClassName() + "." + frame.getMethodName())
                    .orElse("");
            thread.interrupt();
            throw new ConfigException(
                    what + " has not returned after " + timeoutMs + " ms" + place + "; see " + PluginConfig.TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConfigException(what + " was interrupted", e);
        }
    }

    private String withoutSecrets(String message) {
        List<String> secrets = new ArrayList<>();
        KafkaValues.written(config).forEach((name, value) -> {
            if (SECRET.matcher(name).matches() && value.trim().length() >= SHORTEST_SECRET) {
                secrets.add(value.trim());
            }
        });
        secrets.sort(Comparator.comparingInt(String::length).reversed());
        return secrets.stream().reduce(message, (text, secret) -> text.replace(secret, "[hidden]"));
    }

    /** A daemon that has not started, with the context class loader of the plug-ins. */
    static Thread thread(String name, Runnable work) {
        Thread thread = new Thread(work, name);
        thread.setDaemon(true);
        thread.setContextClassLoader(PluginHost.class.getClassLoader());
        return thread;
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
    void reconfigurable(Object instance, @Nullable String listener) {
        if (instance instanceof Reconfigurable follower) {
            reconfigurables.add(find(instance).name, follower, listener, config);
        }
    }

    /**
     * Reconfigures and closes what stands for a plug-in of a listener, as if {@link #create} had made it.
     *
     * @param applied the settings with which it is configured
     */
    void adopt(String key, String className, Reconfigurable instance, String listener, BrokerConfig applied) {
        Named name = new Named(key, key, className);
        instances.push(new Instance(name, instance));
        reconfigurables.add(name, instance, listener, applied);
    }

    /** Closes an instance before the broker stops, as when its listener is removed. Blocks for a bounded time. */
    void release(Object instance) {
        Instance known = find(instance);
        instances.remove(known);
        close(known, limits.timeoutMs());
    }

    @SuppressWarnings("ReferenceEquality") // equals is the plug-in's code
    private Instance find(Object object) {
        return instances.stream()
                .filter(known -> known.object == object)
                .findFirst()
                .orElseGet(() -> new Instance(
                        new Named("class", "class", object.getClass().getName()), object));
    }

    private void close(Instance instance, long timeoutMs) {
        reconfigurables.remove(instance.object);
        // This interface has a close of its own.
        Object closing =
                instance.object instanceof ClientQuotaCallback quotas ? (AutoCloseable) quotas::close : instance.object;
        if (closing instanceof AutoCloseable closeable) {
            try {
                call(instance.name + ": close", instance.name.className(), timeoutMs, () -> {
                    closeable.close();
                    return true;
                });
            } catch (ConfigException e) {
                LOG.warn("{}", e.getMessage());
            }
        }
    }

    /** Offers a port to the broker, with threads whose context class loader is that of the plug-ins. */
    <P> Plugin<P> offer(String key, String className, P port) {
        String name = "plugin-" + className.substring(className.lastIndexOf('.') + 1);
        LaneThreads threads = new LaneThreads(name, limits.threads(), limits.timeoutMs(), SystemClock.INSTANCE);
        Plugin<P> plugin = new Plugin<>(key, className, port, threads, SystemClock.INSTANCE, limits.timeoutMs());
        lanes.put(plugin, threads);
        plugins.add(plugin);
        return plugin;
    }

    /** Takes back an offer, and ends its threads. */
    void withdraw(Plugin<?> plugin) {
        plugins.remove(plugin);
        LaneThreads threads = lanes.remove(plugin);
        if (threads != null) {
            threads.close();
        }
    }

    /** A copy. */
    List<Plugin<?>> plugins() {
        return List.copyOf(plugins);
    }

    /** Ends all calls, then closes the instances, the last one first. Blocks for a bounded time. */
    void close() {
        lanes.values().forEach(LaneThreads::close);
        long deadlineMs = SystemClock.INSTANCE.monotonicMs() + (long) TIMEOUTS_OF_CLOSE * limits.timeoutMs();
        for (Instance each = instances.poll(); each != null; each = instances.poll()) {
            close(each, Math.max(1, Math.min(limits.timeoutMs(), deadlineMs - SystemClock.INSTANCE.monotonicMs())));
        }
    }
}
