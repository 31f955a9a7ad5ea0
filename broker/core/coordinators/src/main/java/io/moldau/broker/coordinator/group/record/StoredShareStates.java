package io.moldau.broker.coordinator.group.record;

import io.moldau.broker.coordinator.sharestate.SharePartitionKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The delivery states that result from the records of one partition of {@code __consumer_offsets}. */
public final class StoredShareStates {
    /** No inner map is empty. */
    private final Map<String, Map<SharePartitionKey, StoredShareState>> byGroup = new HashMap<>();

    void replay(ShareStateRecord record) {
        Map<SharePartitionKey, StoredShareState> states =
                byGroup.computeIfAbsent(record.group(), group -> new HashMap<>());
        StoredShareState stored = record.stored();
        if (stored != null) {
            states.put(record.key(), stored);
            return;
        }
        states.remove(record.key());
        if (states.isEmpty()) {
            byGroup.remove(record.group());
        }
    }

    public @Nullable StoredShareState get(SharePartitionKey key) {
        return byGroup.getOrDefault(key.group(), Map.of()).get(key);
    }

    /** The states of a group; a sorted copy. */
    public SortedMap<SharePartitionKey, StoredShareState> of(String group) {
        return new TreeMap<>(byGroup.getOrDefault(group, Map.of()));
    }

    /** Shows every state, in no order, to an action that appends nothing. */
    public void forEach(BiConsumer<SharePartitionKey, StoredShareState> action) {
        byGroup.values().forEach(states -> states.forEach(action));
    }

    /** The records that delete the states of a group. */
    public List<GroupRecord> tombstones(String group) {
        return of(group).keySet().stream()
                .<GroupRecord>map(key -> new ShareStateRecord(key, null))
                .toList();
    }
}
