package io.moldau.sim;

import io.moldau.broker.Broker;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of a broker's replicas in a JVM with compressed pointers, whatever else runs in this one. */
final class HeapSize {
    private static final int HEADER_BYTES = 12;
    private static final int MAP_ENTRY_BYTES = 40;

    /** The metadata and the store count for the cluster's partitions, and the rest is the simulation's. */
    private static final Pattern COUNTED = Pattern.compile(
            "io\\.moldau\\.(broker\\.(Broker$|LogGraph|log\\.|partition\\.|replication\\.)|protocol\\.(api|wire)\\.|config\\.RecordFormats).*");

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> waiting = new ArrayDeque<>();

    private HeapSize() {}

    /** The bytes of the partitions, logs, checkpoints and fetchers. */
    static long ofReplicas(Broker broker) {
        var walk = new HeapSize();
        long bytes = 0;
        for (Object next = broker; next != null; next = walk.waiting.poll()) {
            bytes += (walk.visit(next) + 7) / 8 * 8;
        }
        return bytes;
    }

    private void add(@Nullable Object object) {
        if (object != null && seen.add(object)) {
            waiting.add(object);
        }
    }

    private long visit(Object object) {
        if (object instanceof Map<?, ?> map) {
            map.keySet().forEach(this::add);
            map.values().forEach(this::add);
            return (long) MAP_ENTRY_BYTES * (1 + map.size());
        } else if (object instanceof Collection<?> elements) {
            elements.forEach(this::add);
            return 40 + (long) elements.size() * (object instanceof Set ? MAP_ENTRY_BYTES : Integer.BYTES);
        } else if (object instanceof String text) {
            return 40L + text.length();
        } else if (object.getClass().isArray()) {
            return 16 + Array.getLength(object) * widthOf(object.getClass().componentType());
        }
        return COUNTED.matcher(object.getClass().getName()).matches() ? visitFields(object) : 16;
    }

    private long visitFields(Object object) {
        long bytes = HEADER_BYTES;
        for (Class<?> type = object.getClass(); type.getName().startsWith("io.moldau"); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    bytes += widthOf(field.getType());
                    add(field.getType().isPrimitive() ? null : valueOf(field, object));
                }
            }
        }
        return bytes;
    }

    private static @Nullable Object valueOf(Field field, Object owner) {
        try {
            field.setAccessible(true);
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError(field.toString(), e);
        }
    }

    private static long widthOf(Class<?> type) {
        if (type == long.class || type == double.class) {
            return Long.BYTES;
        }
        return type == byte.class || type == boolean.class ? 1 : Integer.BYTES;
    }
}
