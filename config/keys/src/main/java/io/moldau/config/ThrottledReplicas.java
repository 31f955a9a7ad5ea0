package io.moldau.config;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The throttled replicas of a topic: all, or some by partition and broker. Immutable. */
public final class ThrottledReplicas {

    private static final String ALL_REPLICAS = "*";
    private static final ThrottledReplicas ALL = new ThrottledReplicas(true, Set.of());
    private static final ThrottledReplicas NONE = new ThrottledReplicas(false, Set.of());

    private final boolean all;
    private final Set<Replica> replicas;

    private record Replica(int partition, int brokerId) {}

    private ThrottledReplicas(boolean all, Set<Replica> replicas) {
        this.all = all;
        this.replicas = replicas;
    }

    /** Parses elements that are valid by the key's table: {@code *}, or {@code partition:broker}, or empty. */
    static ThrottledReplicas of(List<String> elements) {
        if (elements.contains(ALL_REPLICAS)) {
            return ALL;
        }
        Set<Replica> replicas = new HashSet<>();
        for (String element : elements) {
            int colon = element.indexOf(':');
            if (colon > 0) {
                replicas.add(new Replica(number(element.substring(0, colon)), number(element.substring(colon + 1))));
            }
        }
        return replicas.isEmpty() ? NONE : new ThrottledReplicas(false, Set.copyOf(replicas));
    }

    /** Numbers beyond an int match no partition and no broker. */
    private static int number(String digits) {
        try {
            return Integer.parseInt(digits);
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    /** Whether the replica of this partition on this broker is throttled. */
    public boolean contains(int partition, int brokerId) {
        return all || (!replicas.isEmpty() && replicas.contains(new Replica(partition, brokerId)));
    }
}
