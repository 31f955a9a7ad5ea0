package io.moldau.broker.coordinator.group;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * How many groups there are.
 *
 * @param byState classic groups by Kafka's names of their states
 * @param consumerByState likewise those of the consumer protocol
 * @param shareByState likewise the share groups
 * @param offsets committed offsets of all groups
 */
public record GroupCounts(
        Map<String, Integer> byState,
        Map<String, Integer> consumerByState,
        Map<String, Integer> shareByState,
        int offsets) {

    /** Counts of classic groups alone. */
    public GroupCounts(Map<String, Integer> byState, int offsets) {
        this(byState, Map.of(), Map.of(), offsets);
    }

    /** The number of classic groups. */
    public int groups() {
        return byState.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** The number of groups of the consumer protocol. */
    public int consumerGroups() {
        return consumerByState.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** The number of share groups. */
    public int shareGroups() {
        return shareByState.values().stream().mapToInt(Integer::intValue).sum();
    }

    public int inState(String state) {
        return byState.getOrDefault(state, 0);
    }

    /** The counts of several shards together. */
    public static GroupCounts sum(List<GroupCounts> shards) {
        Map<String, Integer> all = new HashMap<>();
        Map<String, Integer> consumer = new HashMap<>();
        Map<String, Integer> share = new HashMap<>();
        int offsets = 0;
        for (GroupCounts shard : shards) {
            shard.byState().forEach((state, groups) -> all.merge(state, groups, Integer::sum));
            shard.consumerByState().forEach((state, groups) -> consumer.merge(state, groups, Integer::sum));
            shard.shareByState().forEach((state, groups) -> share.merge(state, groups, Integer::sum));
            offsets += shard.offsets();
        }
        return new GroupCounts(all, consumer, share, offsets);
    }
}
