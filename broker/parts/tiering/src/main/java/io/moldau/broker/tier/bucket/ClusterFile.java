package io.moldau.broker.tier.bucket;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a new cluster needs beside the tiered topics, without any secret. Immutable.
 *
 * @param version of the format
 * @param topics all but the internal ones
 * @param shareOffsets the start offsets of share groups
 * @param groups the settings of groups, by their ids
 * @param levels the stored levels of features, by their names
 */
public record ClusterFile(
        int version,
        List<TopicFile> topics,
        List<Acl> acls,
        List<Quota> quotas,
        List<Offset> offsets,
        @Added("[]") List<Offset> shareOffsets,
        @Added("{}") Map<String, Map<String, String>> groups,
        @Added("{}") Map<String, Integer> levels) {
    public static final int VERSION = 1;

    /** Below it each cluster has its file. */
    public static final String DIRECTORY = "clusters/";

    public static final String SUFFIX = ".json";

    /** Between a cluster's id and a time, names a former state with settings that the metadata has lost. */
    public static final String REPLACED = ".replaced-";

    /** An ACL, with the protocol's codes for its constants. */
    public record Acl(
            byte resourceType,
            String resourceName,
            byte patternType,
            String principal,
            String host,
            byte operation,
            byte permission) {}

    /**
     * One limit of a user, a client id or an address.
     *
     * @param entity its names by their types; an empty name is the default
     */
    public record Quota(Map<String, String> entity, String key, double value) {}

    /** The offset that a group has committed in a partition, and when. */
    public record Offset(String group, String topic, int partition, long offset, long committedMs) {}

    /** With the fields of release 0.7.0. */
    public ClusterFile(int version, List<TopicFile> topics, List<Acl> acls, List<Quota> quotas, List<Offset> offsets) {
        this(version, topics, acls, quotas, offsets, List.of(), Map.of(), Map.of());
    }

    /** Whether this file has all ACLs, quotas and settings of groups that {@code other} has. */
    public boolean hasSettingsOf(ClusterFile other) {
        return Set.copyOf(acls).containsAll(other.acls)
                && Set.copyOf(quotas).containsAll(other.quotas)
                && groups.entrySet().containsAll(other.groups.entrySet());
    }

    public static String keyOf(String clusterId) {
        return DIRECTORY + clusterId + SUFFIX;
    }

    /** The file of a cluster, or null if there is none; on the bucket's loop. */
    public static CompletableFuture<@Nullable ClusterFile> read(Bucket bucket, String clusterId) {
        String key = keyOf(clusterId);
        return bucket.call(store -> store.get(key))
                .thenApply(found ->
                        found == null ? null : BucketJson.read(key, found.bytes(), ClusterFile.class, VERSION));
    }
}
