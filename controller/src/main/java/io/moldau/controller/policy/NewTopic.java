package io.moldau.controller.policy;

import java.util.List;
import java.util.Map;

/**
 * A request for a new topic.
 *
 * @param partitions how many; -1 when there are {@code assignments}
 * @param replicationFactor of each partition; -1 when there are {@code assignments}
 * @param assignments the replicas of each partition, the preferred leader first; empty to leave the choice to the
 *     controller
 * @param configs settings that differ from the defaults, already found valid
 */
public record NewTopic(
        String name,
        int partitions,
        int replicationFactor,
        Map<Integer, List<Integer>> assignments,
        Map<String, String> configs) {

    public NewTopic {
        assignments = Map.copyOf(assignments);
        configs = Map.copyOf(configs);
    }
}
