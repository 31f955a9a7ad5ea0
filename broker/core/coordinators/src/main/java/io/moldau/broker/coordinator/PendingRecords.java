package io.moldau.broker.coordinator;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The records of open transactions, by key (KIP-98). When a transaction commits, its records take effect in log order:
 * a record is dropped if a later record of the same key is already in effect. Confined to one thread at a time.
 *
 * @param <K> the key of a record
 * @param <V> its value
 */
public final class PendingRecords<K, V> {

    /**
     * A record of an open transaction.
     *
     * @param order increases with each record, as offsets do
     */
    record Pending<K, V>(long producerId, K key, V value, long order) {}

    /** By key, then by producer. Never an empty map. */
    private final Map<K, Map<Long, Pending<K, V>>> byKey = new HashMap<>();

    private final Map<Long, Set<K>> keysOf = new HashMap<>();
    private long nextOrder;

    /** Adds a record, which replaces the producer's earlier record of the same key. */
    public void put(long producerId, K key, V value) {
        byKey.computeIfAbsent(key, any -> new HashMap<>(2))
                .put(producerId, new Pending<>(producerId, key, value, nextOrder++));
        keysOf.computeIfAbsent(producerId, any -> new HashSet<>()).add(key);
    }

    /** Removes a producer's record of a key. */
    public void remove(long producerId, K key) {
        Map<Long, Pending<K, V>> pending = byKey.get(key);
        if (pending != null) {
            pending.remove(producerId);
            if (pending.isEmpty()) {
                byKey.remove(key);
            }
        }
    }

    /** Drops all pending records of a key, because a later record of the key has taken effect. */
    public void supersede(K key) {
        if (!byKey.isEmpty()) {
            byKey.remove(key);
        }
    }

    /** Whether an open transaction has a record of the key. */
    public boolean isPending(K key) {
        return byKey.containsKey(key);
    }

    /** The records of all open transactions, in log order; a copy. */
    public List<V> values() {
        return inOrder().stream().map(Pending::value).toList();
    }

    /** Ends a committed transaction and returns those of its records that take effect, by key. */
    public Map<K, V> commit(long producerId) {
        Map<K, V> committed = new HashMap<>();
        for (K key : keysOf.getOrDefault(producerId, Set.of())) {
            Map<Long, Pending<K, V>> pending = byKey.get(key);
            Pending<K, V> own = pending == null ? null : pending.get(producerId);
            if (pending != null && own != null) {
                committed.put(key, own.value());
                pending.values().removeIf(each -> each.order() <= own.order());
                if (pending.isEmpty()) {
                    byKey.remove(key);
                }
            }
        }
        keysOf.remove(producerId);
        return committed;
    }

    /** Ends an aborted transaction and drops its records. */
    public void abort(long producerId) {
        Set<K> keys = keysOf.remove(producerId);
        if (keys != null) {
            keys.forEach(key -> remove(producerId, key));
        }
    }

    /** All records in log order; a copy. */
    List<Pending<K, V>> inOrder() {
        List<Pending<K, V>> all = new ArrayList<>();
        byKey.values().forEach(pending -> all.addAll(pending.values()));
        all.sort(Comparator.comparingLong(Pending::order));
        return all;
    }
}
