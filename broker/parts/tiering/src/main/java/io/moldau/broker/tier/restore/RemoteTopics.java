package io.moldau.broker.tier.restore;

import io.moldau.broker.tier.bucket.Bucket;
import io.moldau.broker.tier.bucket.ClusterFile;
import io.moldau.broker.tier.bucket.Manifest;
import io.moldau.broker.tier.bucket.RemotePartition;
import io.moldau.broker.tier.bucket.RemoteSegment;
import io.moldau.broker.tier.bucket.TopicFile;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse.RemoteTopicSetting;
import io.moldau.protocol.message.DescribeRemoteTopicsResponse.RemoteTopicState;
import io.moldau.protocol.wire.Uuid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads which topics a bucket has. Remembers nothing; its futures complete on the bucket's loop. */
public record RemoteTopics(Bucket bucket) {
    /** The name of a topic and its id. */
    private static final Pattern DIRECTORY = Pattern.compile("([\\w.-]{1,249})-([\\w-]{22})");

    private static final Pattern PARTITION = Pattern.compile("\\d{1,5}");

    /** No cluster creates a topic with more. */
    private static final int MAX_PARTITIONS = 100_000;

    /** The names of the topics' directories. */
    public CompletableFuture<List<String>> directories() {
        return names(Bucket.TOPICS)
                .thenApply(names -> names.stream()
                        .filter(name -> DIRECTORY.matcher(name).matches())
                        .toList());
    }

    /** The ids of the clusters that have a {@link ClusterFile}. */
    public CompletableFuture<List<String>> clusters() {
        return names(ClusterFile.DIRECTORY)
                .thenApply(names -> names.stream()
                        .filter(name -> name.endsWith(ClusterFile.SUFFIX))
                        .map(name -> name.substring(0, name.length() - ClusterFile.SUFFIX.length()))
                        .toList());
    }

    /** The objects and directories directly in a directory. */
    CompletableFuture<List<String>> names(String directory) {
        return names(directory, null, new ArrayList<>());
    }

    private CompletableFuture<List<String>> names(String directory, @Nullable String from, List<String> found) {
        return bucket.call(store -> store.list(directory, false, from)).thenCompose(page -> {
            page.objects().forEach(entry -> found.add(entry.key().substring(directory.length())));
            page.directories().forEach(key -> found.add(key.substring(directory.length(), key.length() - 1)));
            return page.next() == null
                    ? CompletableFuture.completedFuture(found)
                    : names(directory, page.next(), found);
        });
    }

    /** The number of a topic's partitions; the latest ones may be missing from its file. */
    static int partitions(TopicFile file, List<String> names) {
        if (file.partitions() < 1 || file.partitions() > MAX_PARTITIONS) {
            throw new UncheckedIOException(
                    new IOException(TopicFile.NAME + " gives the topic " + file.partitions() + " partitions"));
        }
        return names.stream()
                .filter(name -> PARTITION.matcher(name).matches())
                .map(name -> Integer.parseInt(name) + 1)
                .reduce(file.partitions(), Math::max);
    }

    List<RemotePartition> partitionsOf(String topic, Uuid id, int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> bucket.partition(new TopicPartition(topic, number), id))
                .toList();
    }

    /** Describes these {@link #directories}. One that cannot be read has the state "unreadable". */
    public CompletableFuture<List<RemoteTopicState>> describe(List<String> directories) {
        return Steps.each(directories, directory -> withTopicOf(directory, this::describe));
    }

    /** Passes on the name and the id of the topic of one of the {@link #directories}. */
    static <T> T withTopicOf(String directory, BiFunction<String, Uuid, T> action) {
        Matcher parts = DIRECTORY.matcher(directory);
        if (!parts.matches()) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "a topic's directory is its name, a dash and its id");
        }
        return action.apply(parts.group(1), Uuid.parse(parts.group(2)));
    }

    private CompletableFuture<RemoteTopicState> describe(String topic, Uuid id) {
        String directory = Bucket.directoryOf(topic, id);
        RemoteTopicState.Builder state = RemoteTopicState.builder().name(topic).topicId(id);
        return names(directory)
                .thenCompose(names -> names.contains(Bucket.DELETED)
                        ? CompletableFuture.completedFuture(
                                state.state("deleted").build())
                        : file(topic, id).thenCompose(stored -> {
                            TopicFile file = stored.file();
                            state.clusterId(file.clusterId())
                                    .replicationFactor(file.replicationFactor())
                                    .settings(TopicRestore.settingsOf(file).entrySet().stream()
                                            .map(each -> new RemoteTopicSetting(each.getKey(), each.getValue()))
                                            .toList())
                                    .state(isTiered(file.settings()) ? "tiered" : "off");
                            return Steps.each(partitionsOf(topic, id, partitions(file, names)), RemoteTopics::manifest)
                                    .thenApply(manifests -> withRecords(state, manifests));
                        }))
                .exceptionally(error -> state.state("unreadable")
                        .problem(Steps.cause(error).getMessage())
                        .build());
    }

    /** Fails if the directory has no such file, or that of another topic. */
    CompletableFuture<TopicFile.Stored> file(String topic, Uuid id) {
        String directory = Bucket.directoryOf(topic, id);
        return TopicFile.read(bucket, directory).thenApply(stored -> {
            String key = directory + TopicFile.NAME;
            if (stored == null) {
                throw new ApiException(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, key + " is missing");
            } else if (!stored.file().name().equals(topic)
                    || !stored.file().id().equals(id.toString())) {
                throw new ApiException(ErrorCode.INCONSISTENT_TOPIC_ID, key + " describes another topic");
            }
            return stored;
        });
    }

    static boolean isTiered(Map<String, String> settings) {
        return Boolean.parseBoolean(
                settings.getOrDefault(TopicTiering.ENABLE, "").strip());
    }

    /** Not the manifest itself, of which a topic may have too many to keep. */
    private record Extent(long startOffset, long endOffset, long bytes, long lastAppendMs) {}

    private static CompletableFuture<Extent> manifest(RemotePartition partition) {
        return partition.manifest().thenApply(stored -> {
            if (stored == null) {
                return new Extent(0, 0, 0, -1);
            }
            Manifest manifest = stored.manifest();
            long lastMs = manifest.segments().stream()
                    .mapToLong(RemoteSegment::lastAppendMs)
                    .max()
                    .orElse(-1);
            return new Extent(manifest.startOffset(), manifest.endOffset(), manifest.sizeInBytes(), lastMs);
        });
    }

    private static RemoteTopicState withRecords(RemoteTopicState.Builder state, List<Extent> partitions) {
        return state.startOffsets(partitions.stream().map(Extent::startOffset).toList())
                .endOffsets(partitions.stream().map(Extent::endOffset).toList())
                .bytes(partitions.stream().mapToLong(Extent::bytes).sum())
                .uploadedUntilMs(partitions.stream()
                        .mapToLong(Extent::lastAppendMs)
                        .max()
                        .orElse(-1))
                .build();
    }
}
