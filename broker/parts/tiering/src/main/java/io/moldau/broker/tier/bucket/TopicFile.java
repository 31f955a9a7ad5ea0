package io.moldau.broker.tier.bucket;

import io.moldau.config.TopicConfig;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a cluster needs to create a topic again. Immutable.
 *
 * @param version of the format
 * @param clusterId of the cluster that may write into the topic's directory
 * @param settings the topic's own
 * @param inherited the limits of retention that the topic has from its brokers
 */
public record TopicFile(
        int version,
        String name,
        String id,
        String clusterId,
        int partitions,
        int replicationFactor,
        SortedMap<String, String> settings,
        SortedMap<String, String> inherited) {

    public static final int VERSION = 1;

    /** Of the object, in the topic's directory. */
    public static final String NAME = "topic.json";

    /** A file, and the version that a conditional write of the next one names. */
    public record Stored(TopicFile file, String version) {}

    /** The file in a topic's directory, or null if there is none; on the bucket's loop. */
    public static CompletableFuture<@Nullable Stored> read(Bucket bucket, String directory) {
        String key = directory + NAME;
        return bucket.call(store -> store.get(key))
                .thenApply(found -> found == null
                        ? null
                        : new Stored(BucketJson.read(key, found.bytes(), TopicFile.class, VERSION), found.version()));
    }

    /**
     * What replaces an earlier description of this topic. Unconfirmed settings may be all that a recovery has left, so the
     * earlier ones stay, as unconfirmed.
     */
    public TopicFile after(@Nullable TopicFile earlier) {
        if (earlier == null || !Boolean.parseBoolean(settings.get(TopicConfig.UNCONFIRMED))) {
            return this;
        }
        SortedMap<String, String> kept = new TreeMap<>(earlier.settings);
        kept.put(TopicConfig.UNCONFIRMED, "true");
        return new TopicFile(version, name, id, clusterId, partitions, replicationFactor, kept, earlier.inherited);
    }

    /** The same topic in another cluster. */
    public TopicFile ownedBy(String cluster) {
        return new TopicFile(version, name, id, cluster, partitions, replicationFactor, settings, inherited);
    }
}
