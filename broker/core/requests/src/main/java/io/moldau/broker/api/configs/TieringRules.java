package io.moldau.broker.api.configs;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Refuses the changes of settings that tiered storage cannot follow in this cluster. What a topic has already is never
 * refused, nor is the end of its tiering. Any thread.
 */
public final class TieringRules {
    private static final String OFF = "tiered storage is off on this broker";

    /** The rules of a broker without a bucket. */
    public static final TieringRules NONE = new TieringRules(null, () -> Optional.of(OFF));

    /** Looks into the bucket. */
    public interface RemoteRecords {
        /** Whether a partition of a topic still has records there; completes on the controller loop, perhaps with a failure. */
        CompletableFuture<Boolean> exist(String topic);
    }

    private final @Nullable RemoteRecords bucket;
    private final Supplier<Optional<String>> whyNotInForce;

    private TieringRules(@Nullable RemoteRecords bucket, Supplier<Optional<String>> whyNotInForce) {
        this.bucket = bucket;
        this.whyNotInForce = whyNotInForce;
    }

    /** The rules of a broker; {@code bucket} is null if it has none. */
    public static TieringRules of(FeatureLevels levels, @Nullable RemoteRecords bucket) {
        String name = Feature.REMOTE.name();
        return new TieringRules(
                bucket,
                () -> levels.obstacleToTiering()
                        .or(() -> levels.allowed(Feature.REMOTE) > 0
                                ? Optional.empty()
                                : Optional.of(
                                        "the feature " + name + " is at level 0; run moldau feature raise " + name)));
    }

    /** What keeps tiered storage out of force, with the remedy; empty if it is in force. */
    public Optional<String> whyNotInForce() {
        return whyNotInForce.get();
    }

    /** Why a topic cannot be created with these overrides. */
    public Optional<String> problemOfNew(String topic, Map<String, String> overrides, MetadataImage cluster) {
        return bucket != null && topic.equals(RemoteConfig.KAFKA_METADATA_TOPIC)
                ? Optional.of("this name marks a cluster that Kafka has tiered, in which no broker would start")
                : problemOf(topic, Map.of(), overrides, cluster);
    }

    /** Why the overrides of a topic cannot change so. */
    Optional<String> problemOf(
            String topic, Map<String, String> before, Map<String, String> after, MetadataImage cluster) {
        if (turnsOn(TopicTiering.ENABLE, before, after)) {
            return whyNotTiered(topic, cluster).map(reason -> TopicTiering.ENABLE + "=true: " + reason);
        } else if (bucket != null || before.containsKey(TopicTiering.ENABLE)) {
            return Optional.empty();
        }
        // Kafka with ZooKeeper refuses these, and then every other change of a topic that has one.
        return Stream.of(TopicTiering.COPY_DISABLE, TopicTiering.DELETE_ON_DISABLE)
                .filter(key -> turnsOn(key, before, after))
                .findFirst()
                .map(key -> key + "=true: " + OFF);
    }

    /**
     * Checks that a topic may become compacted: that it is not tiered, and that its records have returned.
     *
     * @param overrides those before the change
     * @return the problem, at once or on the controller loop
     */
    CompletableFuture<Optional<String>> problemOfCompacting(String topic, Map<String, String> overrides) {
        String start = "topic " + topic + " cannot be compacted";
        if (TopicTiering.isOn(TopicTiering.ENABLE, overrides)) {
            return CompletableFuture.completedFuture(Optional.of(start + " while it is tiered; set "
                    + TopicTiering.ENABLE + "=false, and wait until its records have returned"));
        } else if (bucket == null) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return bucket.exist(topic).handle((exist, failure) -> {
            if (failure != null) {
                // Most topics were never tiered, and no cleaner touches a log that continues in the bucket.
                return Optional.of(start + " until the bucket answers whether its records have returned")
                        .filter(any -> overrides.containsKey(TopicTiering.ENABLE));
            }
            return Optional.of(start
                            + " until its records have returned from the bucket; moldau job list shows the progress")
                    .filter(any -> exist);
        });
    }

    private static boolean turnsOn(String key, Map<String, String> before, Map<String, String> after) {
        return TopicTiering.isOn(key, after) && !TopicTiering.isOn(key, before);
    }

    private Optional<String> whyNotTiered(String topic, MetadataImage cluster) {
        if (InternalTopics.contains(topic)) {
            return Optional.of("an internal topic cannot be tiered");
        } else if (cluster.topic(RemoteConfig.KAFKA_METADATA_TOPIC) != null) {
            return Optional.of(
                    "Kafka has tiered this cluster; delete the topic " + RemoteConfig.KAFKA_METADATA_TOPIC + " first");
        }
        return whyNotInForce.get();
    }
}
