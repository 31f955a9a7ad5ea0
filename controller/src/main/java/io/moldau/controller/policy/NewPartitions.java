package io.moldau.controller.policy;

import java.util.List;

/**
 * A request for more partitions of a topic.
 *
 * @param count of partitions that the topic has afterwards
 * @param assignments the replicas of each new partition in turn
 * @param isAssigned false to leave the choice to the controller; then there are no assignments
 */
public record NewPartitions(String topic, int count, List<List<Integer>> assignments, boolean isAssigned) {

    public NewPartitions {
        assignments = List.copyOf(assignments);
    }

    /** Empty assignments leave the choice to the controller. */
    public NewPartitions(String topic, int count, List<List<Integer>> assignments) {
        this(topic, count, assignments, !assignments.isEmpty());
    }
}
