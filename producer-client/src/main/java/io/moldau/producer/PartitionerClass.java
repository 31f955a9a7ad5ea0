package io.moldau.producer;

import io.moldau.config.ConfigException;
import io.moldau.config.ProducerConfig;
import java.lang.reflect.InvocationTargetException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Makes the partitioner that {@code partitioner.class} names. */
final class PartitionerClass {

    private static final String KEY = "partitioner.class";
    private static final String KAFKA = "org.apache.kafka.clients.producer.";

    private PartitionerClass() {}

    /**
     * A new instance; null for the built-in partitioner.
     *
     * @throws ConfigException if the class cannot be used: with another partitioner, keys would reach other partitions
     */
    static @Nullable Partitioner of(ProducerConfig config) {
        String name = config.partitionerClass();
        if (name == null) {
            return null;
        }
        return switch (name) {
            case KAFKA + "internals.DefaultPartitioner" -> null;
            case KAFKA + "RoundRobinPartitioner" -> roundRobin();
            default -> load(name);
        };
    }

    /**
     * The partitioner that a program passes as an argument.
     *
     * @throws ConfigException if the configuration names one as well
     */
    static Partitioner given(Partitioner partitioner, ProducerConfig config) {
        if (config.partitionerClass() != null) {
            throw new ConfigException(KEY + ": must not be set, because the program passes a partitioner");
        }
        return Objects.requireNonNull(partitioner);
    }

    private static Partitioner roundRobin() {
        Map<String, int[]> nextByTopic = new HashMap<>();
        return (topic, key, value, partitions) -> {
            int[] next = nextByTopic.computeIfAbsent(topic, first -> new int[1]);
            int partition = next[0] % partitions;
            next[0] = partition + 1;
            return partition;
        };
    }

    private static Partitioner load(String name) {
        String setting = KEY + "=" + name + ": ";
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), Partitioner.class.getClassLoader());
        try {
            Class<?> type = Class.forName(name, false, loader);
            if (!Partitioner.class.isAssignableFrom(type)) {
                throw new ConfigException(setting + "must implement " + Partitioner.class.getName());
            }
            return type.asSubclass(Partitioner.class).getConstructor().newInstance();
        } catch (ClassNotFoundException e) {
            throw new ConfigException(setting + "the class path has no such class", e);
        } catch (InvocationTargetException e) {
            throw new ConfigException(setting + "its constructor failed: " + e.getCause(), e);
        } catch (ReflectiveOperationException e) {
            throw new ConfigException(setting + "must be public, with a public constructor without parameters", e);
        } catch (LinkageError e) {
            throw new ConfigException(setting + "cannot be loaded: " + e, e);
        }
    }
}
