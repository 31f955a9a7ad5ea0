package io.moldau.report;

import io.moldau.admin.Admin;
import io.moldau.admin.ConfigResource;
import io.moldau.admin.ConfigValue;
import io.moldau.admin.Futures;
import io.moldau.admin.TierDescription;
import io.moldau.admin.TopicDescription;
import io.moldau.admin.UnreachableException;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.relations.PartitionRow;
import io.moldau.protocol.relations.TopicRow;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A topic, its partitions and its configuration.
 *
 * @param config null for a key without a value
 * @param tiers of the partitions that are tiered, as far as their leaders have answered
 */
public record TopicReport(
        TopicDescription topic, Map<String, @Nullable String> config, Map<TopicPartition, TierDescription> tiers) {
    static final int DEFAULT_MIN_IN_SYNC = 1;
    private static final int NO_LEADER = -1;

    /**
     * Asks for the current state.
     *
     * @param allConfig whether to include settings that the topic does not override
     * @throws NotFoundException if the topic does not exist
     */
    public static TopicReport of(Admin admin, String name, boolean allConfig) {
        return of(
                admin,
                TopicFinder.find(admin, name),
                Futures.await(admin.configs().describe(ConfigResource.topic(name))),
                allConfig);
    }

    /**
     * Asks for the {@link #document} of a topic with the settings that it overrides, which are null if ACLs hide them.
     *
     * @throws NotFoundException if the topic does not exist
     */
    public static Map<String, @Nullable Object> permittedDocument(Admin admin, String name) {
        TopicDescription topic = TopicFinder.find(admin, name);
        Optional<List<ConfigValue>> values =
                Futures.await(Futures.ifPermitted(admin.configs().describe(ConfigResource.topic(name))));
        Map<String, @Nullable Object> document =
                of(admin, topic, values.orElse(List.of()), false).document();
        if (values.isEmpty()) {
            document.put("config", null);
        }
        return document;
    }

    private static TopicReport of(Admin admin, TopicDescription topic, List<ConfigValue> values, boolean allConfig) {
        Map<String, @Nullable String> config = new LinkedHashMap<>();
        for (ConfigValue value : values) {
            if (allConfig || value.isSetByTopic()) {
                config.put(value.name(), value.value());
            }
        }
        boolean mayBeTiered = values.stream()
                .anyMatch(value -> value.isSetByTopic() && value.name().equals(TopicTiering.ENABLE));
        return new TopicReport(topic, config, mayBeTiered ? tiersOf(admin, topic) : Map.of());
    }

    private static Map<TopicPartition, TierDescription> tiersOf(Admin admin, TopicDescription topic) {
        List<TopicPartition> led = topic.partitions().stream()
                .filter(each -> !each.isOffline())
                .map(each -> new TopicPartition(topic.name(), each.partition()))
                .toList();
        try {
            return new TreeMap<>(Futures.await(admin.logs().tiers(led)));
        } catch (ApiException | UnreachableException e) {
            return Map.of(); // the partitions matter most when a leader is in trouble, or is Kafka
        }
    }

    /** One row for each tiered partition; as text, sizes have units. */
    public Listing tierListing(Format format) {
        Listing listing = new Listing(
                "partition",
                "state",
                "start",
                "local_start",
                "uploaded_end",
                "local_bytes",
                "remote_bytes",
                "remote_segments",
                "lag_bytes",
                "failure");
        tiers.forEach((partition, each) -> listing.row(
                partition.partition(),
                each.state(),
                each.startOffset(),
                each.localStartOffset(),
                known(each.uploadedEnd()),
                size(each.localBytes(), format),
                size(each.remoteBytes(), format),
                known(each.remoteSegments()),
                size(each.lagBytes(), format),
                each.failure()));
        return listing;
    }

    private static @Nullable Long known(long number) {
        return number < 0 ? null : number;
    }

    private static @Nullable Object size(long bytes, Format format) {
        return bytes >= 0 && format == Format.TEXT ? Quantity.bytes(bytes) : known(bytes);
    }

    /** One row for each topic. */
    public static Listing list(List<TopicDescription> topics, boolean internal) {
        Stream<TopicRow> rows = topics.stream()
                .filter(topic -> internal || !topic.internal())
                .map(topic -> new TopicRow(
                        topic.name(),
                        topic.id(),
                        topic.internal(),
                        topic.partitions().size(),
                        topic.replicationFactor()));
        return Listing.of(TopicRow.VIEW, rows, "topic", "partitions", "replication_factor");
    }

    /**
     * One row for each partition of several topics.
     *
     * @param unhealthy only those without a leader, or with a replica that is not in sync
     */
    public static Listing partitions(List<TopicDescription> topics, boolean unhealthy) {
        Stream<PartitionRow> rows = topics.stream()
                .flatMap(topic -> rows(topic, DEFAULT_MIN_IN_SYNC))
                .filter(row -> !unhealthy || row.isOffline() || row.isUnderReplicated());
        return Listing.of(
                        PartitionRow.VIEW,
                        rows,
                        "topic",
                        "partition",
                        "leader",
                        "leader_epoch as epoch",
                        "replicas",
                        "isr as in_sync")
                .orElse("leader", NO_LEADER);
    }

    /** One row for each partition. */
    public Listing partitions(Format format) {
        return Listing.of(
                        PartitionRow.VIEW,
                        rows(topic, DEFAULT_MIN_IN_SYNC),
                        "partition",
                        "leader",
                        "leader_epoch as epoch",
                        "replicas",
                        "isr as in_sync")
                .orElse("leader", format == Format.TEXT ? "none" : NO_LEADER);
    }

    /** The partitions of a topic as the relation has them. */
    static Stream<PartitionRow> rows(TopicDescription topic, int minInSync) {
        return topic.partitions().stream()
                .map(each -> new PartitionRow(
                        new TopicPartition(topic.name(), each.partition()),
                        topic.id(),
                        each.leader(),
                        each.leaderEpoch(),
                        each.replicas(),
                        each.inSync(),
                        minInSync));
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
        if (!tiers.isEmpty()) {
            document.put("tiers", tierListing(Format.JSON).maps());
        }
        return document;
    }
}
