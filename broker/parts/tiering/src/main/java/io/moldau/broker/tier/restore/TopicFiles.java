package io.moldau.broker.tier.restore;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.broker.tier.TieredReplica;
import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.BucketJson;
import io.moldau.broker.tier.bucket.ObjectStore;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.config.ConfigEntry;
import io.moldau.config.ConfigSource;
import io.moldau.config.Settings;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes the topics of this cluster, and writes their {@link TopicFile}s. Remembers nothing; any thread. */
public record TopicFiles(String clusterId, Supplier<MetadataImage> image, Function<String, TopicConfig> configs) {
    /** The keys by which the defaults of other brokers could delete restored records. */
    private static final List<String> LIMITS = List.of("cleanup.policy", "retention.bytes", "retention.ms");

    /** Refused writes of a file in a row, after which the caller backs off. */
    private static final int MAX_REFUSALS = 4;

    /** Whether a topic's own settings turn its tiering on or off. */
    boolean mentionsTiering(TopicMetadata topic) {
        return configs.apply(topic.name()).settings().isSet(TopicTiering.ENABLE);
    }

    /** Some of the topics, sorted by name. */
    List<TopicFile> describe(Predicate<TopicMetadata> wanted) {
        return image.get().topics().values().stream()
                .filter(wanted)
                .flatMap(topic -> Stream.ofNullable(describe(topic.id())))
                .sorted(Comparator.comparing(TopicFile::name))
                .toList();
    }

    /** The topic as this broker knows it now; null if it is deleted, or a partition is not known yet. */
    @Nullable
    TopicFile describe(Uuid id) {
        TopicMetadata topic = image.get().topic(id);
        if (topic == null || topic.partitions().isEmpty()) {
            return null;
        }
        Settings settings = configs.apply(topic.name()).settings();
        SortedMap<String, String> own = new TreeMap<>();
        SortedMap<String, String> inherited = new TreeMap<>();
        for (ConfigEntry entry : settings.entriesOf(ConfigSource.DYNAMIC_TOPIC_CONFIG)) {
            if (entry.value() != null && !entry.key().sensitive()) {
                own.put(entry.key().name(), entry.value());
            }
        }
        for (ConfigEntry entry : settings.entries(LIMITS::contains)) {
            if (entry.value() != null && !own.containsKey(entry.key().name())) {
                inherited.put(entry.key().name(), entry.value());
            }
        }
        // A reassignment adds replicas for a while.
        int replicationFactor = topic.partitions().values().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElseThrow();
        int partitions = Collections.max(topic.partitions().keySet()) + 1;
        return new TopicFile(
                TopicFile.VERSION,
                topic.name(),
                id.toString(),
                clusterId,
                partitions,
                replicationFactor,
                own,
                inherited);
    }

    /**
     * Creates the file of a replica's topic if the bucket has none: before the partition's first manifest.
     *
     * @return completes on the replica's loop; fails if another cluster has taken the topic over
     */
    public CompletableFuture<Boolean> ensure(TieredReplica replica) {
        Uuid id = Objects.requireNonNull(replica.log().topicId());
        return write(replica.objects().bucket(), id, true).thenApply(written -> {
            if (!written) {
                throw new UncheckedIOException(
                        new IOException("the topic is unknown, or its directory belongs to another cluster"));
            }
            return true;
        });
    }

    /**
     * Makes the file of a topic describe it as it is when the last request ends.
     *
     * @return whether the bucket has that file, on its loop
     */
    CompletableFuture<Boolean> write(Bucket bucket, Uuid id, boolean mayCreate) {
        return write(bucket, id, mayCreate, 0);
    }

    private CompletableFuture<Boolean> write(Bucket bucket, Uuid id, boolean mayCreate, int refusals) {
        String directory = Bucket.directoryOf(image.get().nameOf(id), id);
        return TopicFile.read(bucket, directory).thenCompose(stored -> {
            TopicFile wanted = describe(id);
            if (wanted == null
                    || (stored == null ? !mayCreate : !stored.file().clusterId().equals(clusterId))) {
                return CompletableFuture.completedFuture(false);
            } else if (stored != null && stored.file().equals(wanted.after(stored.file()))) {
                return CompletableFuture.completedFuture(true);
            } else if (refusals == MAX_REFUSALS) {
                return CompletableFuture.failedFuture(new IOException(
                        "the store keeps refusing a conditional write of " + directory + TopicFile.NAME));
            }
            byte[] next = BucketJson.write(wanted.after(stored == null ? null : stored.file()));
            String expected = stored == null ? ObjectStore.ABSENT : stored.version();
            return bucket.call(store -> store.putIf(directory + TopicFile.NAME, next, expected))
                    .thenCompose(version -> version != null && wanted.equals(describe(id))
                            ? CompletableFuture.completedFuture(true)
                            : write(bucket, id, mayCreate, version == null ? refusals + 1 : 0));
        });
    }
}
