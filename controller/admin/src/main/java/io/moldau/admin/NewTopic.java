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
        boolean validateOnly) {

    /**
     * The constructor of version 0.1.0.
     *
     * @deprecated pass an empty assignment
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // its annotation would be one more dependency
    public NewTopic(
            String name, int partitions, short replicationFactor, Map<String, String> config, boolean validateOnly) {
        this(name, partitions, replicationFactor, List.of(), config, validateOnly);
    }
}
