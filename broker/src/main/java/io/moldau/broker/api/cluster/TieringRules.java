package io.moldau.broker.api.cluster;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.FeatureLevels;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.config.Feature;
import io.moldau.config.RemoteConfig;
import io.moldau.config.TopicTiering;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses the changes of settings that tiered storage cannot follow in this cluster. What a topic has already is never
 * refused, nor is the end of its tiering. Any thread.
 */
public final class TieringRules {
    private static final String OFF = "tiered storage is off on this broker";

    /** The rules of a broker without a bucket. */
    static final TieringRules NONE = new TieringRules(false, () -> Optional.of(OFF));

    private final boolean hasBucket;
    private final Supplier<Optional<String>> whyNotInForce;

    private TieringRules(boolean hasBucket, Supplier<Optional<String>> whyNotInForce) {
        this.hasBucket = hasBucket;
        this.whyNotInForce = whyNotInForce;
    }

    public static TieringRules of(FeatureLevels levels, boolean hasBucket) {
        String name = Feature.REMOTE.name();
        return new TieringRules(
                hasBucket,
                () -> levels.obstacleToTiering()
                        .or(() -> levels.allowed(Feature.REMOTE) > 0
                                ? Optional.empty()
                                : Optional.of(
                                        "the feature " + name + " is at level 0; run moldau feature raise " + name)));
    }

    /** Why a topic cannot be created with these overrides. */
    Optional<String> problemOfNew(String topic, Map<String, String> overrides, MetadataImage cluster) {
        return hasBucket && topic.equals(RemoteConfig.KAFKA_METADATA_TOPIC)
                ? Optional.of("this name marks a cluster that Kafka has tiered, in which no broker would start")
                : problemOf(topic, Map.of(), overrides, cluster);
    }

    /** Why the overrides of a topic cannot change so. */
    Optional<String> problemOf(
            String topic, Map<String, String> before, Map<String, String> after, MetadataImage cluster) {
        if (turnsOn(TopicTiering.ENABLE, before, after)) {
            return whyNotTiered(topic, cluster).map(reason -> TopicTiering.ENABLE + "=true: " + reason);
        } else if (hasBucket || before.containsKey(TopicTiering.ENABLE)) {
            return Optional.empty();
        }
        // Kafka with ZooKeeper refuses these, and then every other change of a topic that has one.
        return Stream.of(TopicTiering.COPY_DISABLE, TopicTiering.DELETE_ON_DISABLE)
                .filter(key -> turnsOn(key, before, after))
                .findFirst()
                .map(key -> key + "=true: " + OFF);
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
