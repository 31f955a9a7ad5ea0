package io.moldau.broker.tier.restore;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.broker.tier.bucket.WriterFile;
import io.moldau.config.BrokerConfig;
import io.moldau.config.ConfigException;
import io.moldau.config.KeyTable;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.controller.policy.NewTopic;
import io.moldau.controller.policy.TopicNames;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.RestoreTopicRequest;
import io.moldau.protocol.message.RestoreTopicResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a topic of the bucket in this cluster, under its id. Each step can be repeated, and the topic exists only
 * after the last one. Its leaders then continue where the bucket ends: see {@link Resumption}. On the controller loop.
 */
public final class TopicRestore {
    private static final Logger LOG = LoggerFactory.getLogger(TopicRestore.class);

    /** How often a manifest is read again that its former owner keeps changing. */
    private static final int ATTEMPTS = 10;

    /** These name the brokers of the former cluster. */
    private static final Set<String> DROPPED =
            Set.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

    /** What a restore needs of the cluster. Its futures complete on the controller loop. */
    public interface Cluster {
        String id();

        BrokerConfig config();

        /**
         * The controller's state.
         *
         * @throws ApiException if this broker is not the controller, or the cluster cannot tier topics
         */
        ClusterImage image();

        /** Whether the cluster has deleted a topic, and is yet to delete its objects. */
        CompletableFuture<Boolean> hasDeleted(Uuid topicId);

        /** Notes in the metadata store that each partition of a topic has a manifest. */
        CompletableFuture<Boolean> noteUse(Uuid topicId, int partitions);

        /** Fails with the controller's or a policy's refusal. */
        CompletableFuture<Boolean> create(String client, NewTopic topic, boolean validateOnly);
    }

    private final RemoteTopics topics;
    private final Cluster cluster;

    public TopicRestore(RemoteTopics topics, Cluster cluster) {
        this.topics = topics;
        this.cluster = cluster;
    }

    /** Restores a topic for a client. A refusal is an {@link ApiException}. */
    public CompletableFuture<RestoreTopicResponse> run(String client, RestoreTopicRequest order) {
        TopicNames.problemOf(order.topic()).ifPresent(problem -> {
            throw new ApiException(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
        });
        ClusterImage unused = cluster.image();
        return namesUnlessDeleted(order)
                .thenCompose(names -> topics.file(order.topic(), order.topicId())
                        .thenCompose(stored -> restore(client, order, stored, names)));
    }

    private CompletableFuture<List<String>> namesUnlessDeleted(RestoreTopicRequest order) {
        return cluster.hasDeleted(order.topicId())
                .thenCompose(pending -> topics.names(directory(order)).thenApply(names -> {
                    if (pending || names.contains(Bucket.DELETED)) {
                        throw refusal("the topic was deleted, and so are its objects");
                    }
                    return names;
                }));
    }

    private CompletableFuture<RestoreTopicResponse> restore(
            String client, RestoreTopicRequest order, TopicFile.Stored stored, List<String> names) {
        TopicFile file = stored.file();
        ClusterImage image = cluster.image();
        TopicImage existing = image.topic(order.topic());
        boolean isOwn = file.clusterId().equals(cluster.id());
        if (existing != null) {
            requireSame(existing, order, image, file);
            return CompletableFuture.completedFuture(RestoreTopicResponse.builder()
                    .present(true)
                    .replicationFactor(file.replicationFactor())
                    .build());
        }
        Map<String, String> settings = settings(file, order);
        if (!isOwn && !order.takeOver()) {
            throw refusal("it belongs to cluster " + file.clusterId()
                    + ", which may be alive; a take-over ends that cluster's uploads of the topic");
        }
        int partitions = RemoteTopics.partitions(file, names);
        int replicas = order.replicationFactor() == -1
                ? Math.min(file.replicationFactor(), image.brokers().size())
                : order.replicationFactor();
        IntFunction<NewTopic> inEpoch =
                epoch -> new NewTopic(order.topic(), partitions, replicas, Map.of(), settings, order.topicId(), epoch);
        CompletableFuture<Boolean> done = cluster.create(client, inEpoch.apply(1), true);
        if (!order.dryRun()) {
            done = done.thenCompose(valid -> takeOver(order, stored, partitions))
                    // The former owner looks at the file again after it has marked the topic as deleted.
                    .thenCompose(epoch -> namesUnlessDeleted(order)
                            .thenCompose(still -> cluster.noteUse(order.topicId(), partitions))
                            .thenCompose(noted ->
                                    cluster.create(client, inEpoch.apply(epoch + Resumption.EPOCH_GAP), false)))
                    .thenApply(created -> {
                        LOG.info("{} restores topic {} of cluster {}", client, order.topic(), file.clusterId());
                        return created;
                    });
        }
        return done.thenApply(created ->
                RestoreTopicResponse.builder().replicationFactor(replicas).build());
    }

    private void requireSame(TopicImage existing, RestoreTopicRequest order, ClusterImage image, TopicFile file) {
        String problem = null;
        if (image.deleting().contains(existing.name())) {
            problem = "a topic of this name is still being deleted";
        } else if (!existing.id().equals(order.topicId())) {
            problem = "this cluster has another topic of this name, with the id " + existing.id();
        } else if (!file.clusterId().equals(cluster.id())) {
            problem = "this cluster has the topic, and cluster " + file.clusterId()
                    + " has taken its directory over; delete it here first";
        }
        if (problem != null) {
            throw new ApiException(ErrorCode.TOPIC_ALREADY_EXISTS, problem);
        }
    }

    /** Those of a topic's settings that mean something in another cluster. */
    public static Map<String, String> portable(Map<String, String> settings) {
        Map<String, String> kept = new TreeMap<>(settings);
        kept.keySet().removeIf(key -> DROPPED.contains(key) || KeyTable.topic().find(key) == null);
        return kept;
    }

    /** Those that a restored topic gets, in a new map. */
    static Map<String, String> settingsOf(TopicFile file) {
        Map<String, String> settings = new TreeMap<>(file.inherited());
        settings.putAll(portable(file.settings()));
        return settings;
    }

    private Map<String, String> settings(TopicFile file, RestoreTopicRequest order) {
        Map<String, String> settings = settingsOf(file);
        order.settings().forEach(setting -> settings.put(setting.name(), setting.value()));
        if (!RemoteTopics.isTiered(settings)) {
            throw refusal("its tiering is turned off, so the bucket may lack its records; " + TopicTiering.ENABLE
                    + "=true restores those that are left");
        }
        try {
            if (!TopicTiering.of(TopicConfig.of(settings, cluster.config())).enabled()) {
                throw new ApiException(ErrorCode.INVALID_CONFIG, "a compacted topic cannot be tiered");
            }
        } catch (ConfigException e) {
            throw new ApiException(ErrorCode.INVALID_CONFIG, String.valueOf(e.getMessage()));
        }
        return settings;
    }

    /** Makes the directory this cluster's; completes with the highest leader epoch in it. */
    private CompletableFuture<Integer> takeOver(RestoreTopicRequest order, TopicFile.Stored stored, int partitions) {
        byte[] owned = BucketJson.write(stored.file().ownedBy(cluster.id()));
        return topics.bucket()
                .call(store -> store.putIf(directory(order) + TopicFile.NAME, owned, stored.version()))
                // A refusal may stem from a repetition of this very write.
                .thenCompose(version -> topics.file(order.topic(), order.topicId()))
                .thenCompose(now -> {
                    if (!now.file().clusterId().equals(cluster.id())) {
                        throw refusal("cluster " + now.file().clusterId() + " has just changed it; try again");
                    }
                    return Steps.each(
                            topics.partitionsOf(order.topic(), order.topicId(), partitions),
                            partition -> fence(partition, ATTEMPTS));
                })
                .thenCompose(epochs -> WriterFile.noteTakeOver(
                                topics.bucket(), stored.file().clusterId())
                        .thenApply(noted -> epochs.stream().reduce(0, Math::max)));
    }

    /** A partition without a manifest gets an empty one, so that the former owner cannot create it. */
    private CompletableFuture<Integer> fence(RemotePartition partition, int attempts) {
        return partition.manifest().thenCompose(stored -> {
            if (stored != null && stored.manifest().clusterId().equals(cluster.id())) {
                return CompletableFuture.completedFuture(stored.manifest().leaderEpoch());
            } else if (attempts == 0) {
                throw refusal("another cluster keeps writing " + partition.key(RemotePartition.MANIFEST));
            }
            Manifest before = stored == null ? Manifest.empty(cluster.id(), 0).withGeneration(1) : stored.manifest();
            // A later generation would make an orphan of an upload that the former owner has not listed yet.
            byte[] next = BucketJson.write(before.ownedBy(cluster.id()));
            String expected = stored == null ? ObjectStore.ABSENT : stored.version();
            return topics.bucket()
                    .call(store -> store.putIf(partition.key(RemotePartition.MANIFEST), next, expected))
                    .thenCompose(version -> version == null
                            ? fence(partition, attempts - 1)
                            : CompletableFuture.completedFuture(before.leaderEpoch()));
        });
    }

    private static String directory(RestoreTopicRequest order) {
        return Bucket.directoryOf(order.topic(), order.topicId());
    }

    private static ApiException refusal(String reason) {
        return new ApiException(ErrorCode.POLICY_VIOLATION, reason);
    }
}
