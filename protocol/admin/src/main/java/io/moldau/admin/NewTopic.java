package io.moldau.admin;

import java.util.List;
import java.util.Map;

/**
 * A topic to create.
 *
 * @param partitions -1 for the cluster's default, and with an assignment
 * @param replicationFactor -1 for the cluster's default, and with an assignment
 * @param assignment the brokers of each partition, the preferred leader first; empty to leave the choice to the
 *     controller
 * @param config overrides of the cluster's topic configuration
 * @param validateOnly whether to check only and create nothing
 */
public record NewTopic(
        String name,
        int partitions,
        short replicationFactor,
        List<List<Integer>> assignment,
        Map<String, String> config,
        boolean validateOnly) {}
