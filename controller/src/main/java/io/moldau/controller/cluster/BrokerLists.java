package io.moldau.controller.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Work on the short lists of broker ids in a partition's state. A failover does it for each partition, in code that has
 * hardly run before, where a stream costs many times as much as a loop.
 */
public final class BrokerLists {
    private BrokerLists() {}

    /** The brokers that pass a test, in their order: the same list if all do. The caller must not change it. */
    public static List<Integer> filter(List<Integer> brokers, IntPredicate wanted) {
        List<Integer> found = new ArrayList<>(brokers.size());
        for (int i = 0; i < brokers.size(); i++) {
            if (wanted.test(brokers.get(i))) {
                found.add(brokers.get(i));
            }
        }
        return found.size() == brokers.size() ? brokers : found.isEmpty() ? List.of() : found;
    }
}
