package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.TopicDescription.PartitionDescription;
import io.moldau.cli.ClusterOptions;
import io.moldau.cli.Format;
import io.moldau.cli.Listing;
import io.moldau.cli.TopicFinder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A topic, its partitions and its configuration.
 *
 * @param config null for a key without a value
 */
public record TopicReport(TopicDescription topic, Map<String, @Nullable String> config) {

    /**
     * Asks for the current state.
     *
     * @param allConfig whether to include settings that the topic does not override
     * @throws io.moldau.cli.Failure if the topic does not exist
     */
    public static TopicReport of(Admin admin, String name, boolean allConfig) {
        TopicDescription topic = TopicFinder.find(admin, name);
        Map<String, @Nullable String> config = new LinkedHashMap<>();
        for (ConfigValue value : ClusterOptions.await(admin.configs().describe(ConfigResource.topic(name)))) {
            if (allConfig || value.isSetByTopic()) {
                config.put(value.name(), value.value());
            }
        }
        return new TopicReport(topic, config);
    }

    /** One row for each topic. */
    public static Listing list(List<TopicDescription> topics, boolean internal) {
        Listing listing = new Listing("topic", "partitions", "replication_factor");
        for (TopicDescription topic : topics) {
            if (internal || !topic.internal()) {
                listing.row(topic.name(), topic.partitions().size(), topic.replicationFactor());
            }
        }
        return listing;
    }

    /**
     * One row for each partition of several topics.
     *
     * @param unhealthy only those without a leader, or with a replica that is not in sync
     */
    public static Listing partitions(List<TopicDescription> topics, boolean unhealthy) {
        Listing listing = new Listing("topic", "partition", "leader", "epoch", "replicas", "in_sync");
        for (TopicDescription topic : topics) {
            for (PartitionDescription partition : topic.partitions()) {
                if (!unhealthy || partition.isOffline() || partition.isUnderReplicated()) {
                    listing.row(
                            topic.name(),
                            partition.partition(),
                            partition.leader(),
                            partition.leaderEpoch(),
                            partition.replicas(),
                            partition.inSync());
                }
            }
        }
        return listing;
    }

    /** One row for each partition. */
    public Listing partitions(Format format) {
        Listing partitions = new Listing("partition", "leader", "epoch", "replicas", "in_sync");
        for (PartitionDescription partition : topic.partitions()) {
            partitions.row(
                    partition.partition(),
                    partition.isOffline() && format == Format.TEXT ? "none" : partition.leader(),
                    partition.leaderEpoch(),
                    partition.replicas(),
                    partition.inSync());
        }
        return partitions;
    }

    /** The whole report as JSON values. */
    public Map<String, @Nullable Object> document() {
        Map<String, @Nullable Object> document = new LinkedHashMap<>();
        document.put("topic", topic.name());
        document.put("id", topic.id());
        document.put("internal", topic.internal());
        document.put("replication_factor", topic.replicationFactor());
        document.put("config", config);
        document.put("partitions", partitions(Format.JSON).maps());
        return document;
    }
}
