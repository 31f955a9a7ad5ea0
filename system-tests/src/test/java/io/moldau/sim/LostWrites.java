package io.moldau.sim;

import io.moldau.protocol.api.TopicPartition;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Keeps the faults within the guarantees of replication: a machine may lose writes only while, for each partition, an
 * in-sync replica on another machine has all records. A broker that has lost writes does not count as such a replica
 * until the controller has removed it from the ISR.
 */
final class LostWrites {

    private final StoreView store;

    /** For each broker that has lost writes: the partitions whose ISR it has not left yet. */
    private final Map<Integer, Set<TopicPartition>> tainted = new TreeMap<>();

    LostWrites(StoreView store) {
        this.store = store;
    }

    /**
     * Reads the ISRs again; called after each event, so that it misses no moment in which a broker was out of an ISR.
     */
    void review() {
        if (!tainted.isEmpty()) {
            tainted.forEach((broker, partitions) ->
                    partitions.removeIf(partition -> !store.inSync(partition).contains(broker)));
            tainted.values().removeIf(Set::isEmpty);
        }
    }

    /** Whether a broker has lost writes of a partition and has not left its ISR yet. */
    boolean isTainted(int broker, TopicPartition partition) {
        return tainted.getOrDefault(broker, Set.of()).contains(partition);
    }

    /**
     * Whether every broker in the ISR has lost writes: the controller may have shrunk the ISR to one broker at the
     * moment in which that broker lost power. The partition then correctly stays offline until all replicas are back
     * or, if one has lost its disk, until an operator decides.
     */
    boolean isStranded(TopicPartition partition) {
        Set<Integer> isr = store.inSync().get(partition);
        return isr != null
                && isr.size() <= tainted.size()
                && isr.stream().allMatch(member -> isTainted(member, partition));
    }

    /** Whether a broker in the ISR other than this one has all records of a partition. */
    boolean hasComplete(TopicPartition partition, int except) {
        return store.inSync(partition).stream().anyMatch(member -> member != except && !isTainted(member, partition));
    }

    /** Whether a broker may lose writes now. */
    boolean mayLose(int broker) {
        return store.inSync().keySet().stream().allMatch(partition -> hasComplete(partition, broker));
    }

    /** A broker loses writes of one partition now. */
    void onLoss(int broker, TopicPartition partition) {
        if (store.inSync(partition).contains(broker)) {
            tainted.computeIfAbsent(broker, id -> new TreeSet<>()).add(partition);
        }
    }

    /** A broker loses writes now. */
    void onLoss(int broker) {
        tainted.put(
                broker,
                store.inSync().entrySet().stream()
                        .filter(entry -> entry.getValue().contains(broker))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toCollection(TreeSet::new)));
    }
}
