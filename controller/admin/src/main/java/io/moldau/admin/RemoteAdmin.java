package io.moldau.admin;

import io.moldau.config.QuotaEntity;
import io.moldau.config.QuotaType;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.security.acl.AclBinding;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the bucket of tiered storage through the brokers, and restores topics from it. Needs Alter on the cluster.
 * Futures fail as described in {@link Admin}, with INVALID_REQUEST if the brokers have no bucket, and with
 * UNSUPPORTED_VERSION on brokers of Kafka or of an earlier release.
 */
public interface RemoteAdmin {
    /** What a topic's directory in the bucket is good for. */
    enum State {
        TIERED,
        /** Tiering was turned off: the records have returned to the disks, or are about to. */
        OFF,
        /** The objects are being deleted. */
        DELETED,
        UNREADABLE
    }

    /**
     * A topic in the bucket.
     *
     * @param clusterId of the cluster that may write it; null if that is unknown
     * @param problem why it is unreadable
     * @param startOffsets of each partition
     * @param endOffsets of each partition, exclusive
     * @param uploadedUntilMs when the latest uploaded record was appended, or −1
     * @param settings its own, and the limits of retention that it has inherited; none from a broker before 0.8.0
     */
    record RemoteTopic(
            String name,
            Uuid id,
            @Nullable String clusterId,
            State state,
            @Nullable String problem,
            int replicationFactor,
            List<Long> startOffsets,
            List<Long> endOffsets,
            long bytes,
            long uploadedUntilMs,
            Map<String, String> settings) {
        /** Without settings. */
        public RemoteTopic(
                String name,
                Uuid id,
                @Nullable String clusterId,
                State state,
                @Nullable String problem,
                int replicationFactor,
                List<Long> startOffsets,
                List<Long> endOffsets,
                long bytes,
                long uploadedUntilMs) {
            this(
                    name,
                    id,
                    clusterId,
                    state,
                    problem,
                    replicationFactor,
                    startOffsets,
                    endOffsets,
                    bytes,
                    uploadedUntilMs,
                    Map.of());
        }
    }

    /**
     * How a topic is restored.
     *
     * @param replicationFactor −1 for the topic's, or the number of live brokers if that is lower
     * @param settings replace those that the topic had
     * @param takeOver whether to take the topic from another cluster, which then can no longer upload or delete
     * @param dryRun whether only to check
     */
    record Options(int replicationFactor, Map<String, String> settings, boolean takeOver, boolean dryRun) {}

    /**
     * The result of a restore.
     *
     * @param wasPresent whether the cluster had this very topic already
     */
    record Restored(boolean wasPresent, int replicationFactor) {}

    /** A topic without its records. */
    record Definition(String name, Uuid id, int partitions, int replicationFactor, Map<String, String> settings) {}

    /**
     * What a cluster has saved in the bucket beside its tiered topics.
     *
     * @param quotas by {@link QuotaType#key}
     * @param offsets the committed ones, by group
     * @param shareOffsets the start offsets, by share group
     * @param groupSettings by group
     * @param levels the stored ones, by feature
     */
    record SavedCluster(
            List<Definition> topics,
            List<AclBinding> acls,
            Map<QuotaEntity, Map<String, Double>> quotas,
            Map<String, Map<TopicPartition, Long>> offsets,
            Map<String, Map<TopicPartition, Long>> shareOffsets,
            Map<String, Map<String, String>> groupSettings,
            Map<String, Integer> levels) {
        /** With what release 0.7.0 saves. */
        public SavedCluster(
                List<Definition> topics,
                List<AclBinding> acls,
                Map<QuotaEntity, Map<String, Double>> quotas,
                Map<String, Map<TopicPartition, Long>> offsets) {
            this(topics, acls, quotas, offsets, Map.of(), Map.of(), Map.of());
        }
    }

    /** The topics in the bucket whose names pass a test, sorted by name. Reads the manifest of each partition. */
    CompletableFuture<List<RemoteTopic>> topics(Predicate<String> wanted);

    /** The ids of the clusters that have saved their state in the bucket, and {@code <id>.replaced-<ms>} for former states. */
    CompletableFuture<List<String>> clusters();

    /** What a cluster has saved; empty if the bucket has nothing of it. */
    CompletableFuture<Optional<SavedCluster>> cluster(String clusterId);

    /**
     * Creates a topic of the bucket in this cluster, with its id and its records. Needs Create on the cluster as well.
     * Can be repeated after any failure.
     *
     * <p>Fails with TOPIC_ALREADY_EXISTS if the name is taken, and with POLICY_VIOLATION if the topic is deleted, no longer
     * tiered, or another cluster's.
     */
    CompletableFuture<Restored> restore(String topic, Uuid id, Options options);

    /**
     * Makes this cluster the writer of its bucket after the alarm {@code bucket-contested}, {@code bucket-unknown} or {@code cluster-moved}.
     * Takes up to 25 s, and fails if
     * the other writer still runs.
     *
     * @param fromBackup whether partitions continue where the bucket ends; otherwise the records that the bucket has
     *     beyond a leader's log are set aside
     * @return whether the bucket was contested; if not, nothing has changed
     */
    default CompletableFuture<Boolean> own(boolean fromBackup) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("own"));
    }
}
