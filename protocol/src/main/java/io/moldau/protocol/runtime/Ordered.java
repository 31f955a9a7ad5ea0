package io.moldau.protocol.runtime;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Unmodifiable copies that keep the order of their source, and refuse null. The order of {@link Set#copyOf} and {@link
 * Map#copyOf} differs in each JVM: where it decides what happens first, a seed no longer repeats its simulation.
 */
public final class Ordered {
    private Ordered() {}

    /** The distinct elements, in their order. */
    public static <T> Set<T> copyOf(Collection<? extends T> elements) {
        Set<T> copy = new LinkedHashSet<>(elements);
        copy.forEach(Objects::requireNonNull);
        return Collections.unmodifiableSet(copy);
    }

    /** The entries, in their order. */
    public static <K, V> Map<K, V> copyOf(Map<? extends K, ? extends V> entries) {
        Map<K, V> copy = new LinkedHashMap<>();
        entries.forEach((key, value) -> copy.put(Objects.requireNonNull(key), Objects.requireNonNull(value)));
        return Collections.unmodifiableMap(copy);
    }
}
