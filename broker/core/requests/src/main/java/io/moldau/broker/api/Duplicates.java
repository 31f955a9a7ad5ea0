package io.moldau.broker.api;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;

/** Finds the items that a request names more than once: it is ambiguous which one applies. */
public final class Duplicates {

    private Duplicates() {}

    /** The values are comparable, so that hash sets stay fast when a client sends many with equal hashes. */
    public static <T extends Comparable<T>> Set<T> in(Collection<T> values) {
        Set<T> seen = new HashSet<>();
        Set<T> duplicates = new HashSet<>();
        for (T value : values) {
            if (!seen.add(value)) {
                duplicates.add(value);
            }
        }
        return duplicates;
    }
}
