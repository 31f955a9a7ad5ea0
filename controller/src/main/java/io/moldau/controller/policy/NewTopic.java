package io.moldau.controller.policy;

import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request for a new topic.
 *
 * @param partitions how many; -1 when there are {@code assignments}
 * @param replicationFactor of each partition; -1 when there are {@code assignments}
 * @param assignments the replicas of each partition, the preferred leader first; empty to leave the choice to the
 *     controller
 * @param configs settings that differ from the defaults, already found valid
 * @param id that a restored topic keeps; null for a new one
 * @param leaderEpoch of the first leaders; above 0 they look for earlier records in the bucket
 */
public record NewTopic(
        String name,
        int partitions,
        int replicationFactor,
        Map<Integer, List<Integer>> assignments,
        Map<String, String> configs,
        @Nullable Uuid id,
        int leaderEpoch) {

    /** A topic without a past. */
    public NewTopic(
            String name,
            int partitions,
            int replicationFactor,
            Map<Integer, List<Integer>> assignments,
            Map<String, String> configs) {
        this(name, partitions, replicationFactor, assignments, configs, null, 0);
    }

    public NewTopic {
        assignments = Map.copyOf(assignments);
        configs = Map.copyOf(configs);
    }
}
