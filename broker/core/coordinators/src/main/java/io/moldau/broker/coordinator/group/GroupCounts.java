package io.moldau.broker.coordinator.group;

import io.moldau.broker.coordinator.group.record.StoredGroups;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How many groups there are.
 *
 * @param offsets committed offsets of all groups
 */
public record GroupCounts(Map<Key, Integer> counts, int offsets) {

    /** Kafka's names of a type of group and of a state. */
    public record Key(String type, String state) {}

    /** The number of classic groups. */
    public int groups() {
        return ofType(StoredGroups.CLASSIC);
    }

    public int ofType(String type) {
        return counts.entrySet().stream()
                .filter(each -> each.getKey().type().equals(type))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    public int inState(String type, String state) {
        return counts.getOrDefault(new Key(type, state), 0);
    }

    /** The counts of several shards together. */
    public static GroupCounts sum(List<GroupCounts> shards) {
        Map<Key, Integer> all = new HashMap<>();
        shards.forEach(shard -> shard.counts().forEach((key, groups) -> all.merge(key, groups, Integer::sum)));
        return new GroupCounts(
                all, shards.stream().mapToInt(GroupCounts::offsets).sum());
    }
}
