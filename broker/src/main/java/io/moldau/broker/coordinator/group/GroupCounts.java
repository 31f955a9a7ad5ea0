package io.moldau.broker.coordinator.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How many groups there are.
 *
 * @param byState groups by Kafka's names of their states
 * @param offsets committed offsets of all groups
 */
public record GroupCounts(Map<String, Integer> byState, int offsets) {

    public int groups() {
        return byState.values().stream().mapToInt(Integer::intValue).sum();
    }

    public int inState(String state) {
        return byState.getOrDefault(state, 0);
    }

    /** The counts of several shards together. */
    public static GroupCounts sum(List<GroupCounts> shards) {
        Map<String, Integer> all = new HashMap<>();
        int offsets = 0;
        for (GroupCounts shard : shards) {
            shard.byState().forEach((state, groups) -> all.merge(state, groups, Integer::sum));
            offsets += shard.offsets();
        }
        return new GroupCounts(all, offsets);
    }
}
