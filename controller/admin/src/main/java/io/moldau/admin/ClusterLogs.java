package io.moldau.admin;

import io.moldau.admin.LogDirDescription.ReplicaLog;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDir;
import io.moldau.protocol.message.AlterReplicaLogDirsRequest.AlterReplicaLogDirTopic;
import io.moldau.protocol.message.AlterReplicaLogDirsResponse;
import io.moldau.protocol.message.DeleteRecordsRequest;
import io.moldau.protocol.message.DeleteRecordsRequest.DeleteRecordsPartition;
import io.moldau.protocol.message.DeleteRecordsRequest.DeleteRecordsTopic;
import io.moldau.protocol.message.DeleteRecordsResponse;
import io.moldau.protocol.message.DeleteRecordsResponse.DeleteRecordsPartitionResult;
import io.moldau.protocol.message.DescribeLogDirsRequest;
import io.moldau.protocol.message.DescribeLogDirsResponse;
import io.moldau.protocol.message.DescribeLogDirsResponse.DescribeLogDirsResult;
import io.moldau.protocol.message.DescribeRetentionRequest;
import io.moldau.protocol.message.DescribeRetentionRequest.RetentionTopic;
import io.moldau.protocol.message.DescribeRetentionResponse;
import io.moldau.protocol.message.DescribeRetentionResponse.RetentionPartitionResult;
import io.moldau.protocol.message.DescribeRetentionResponse.RetentionSegment;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.Records;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * {@link LogAdmin} over Kafka's protocol: finds the leaders, and sends each a request for the partitions that it leads.
 */
final class ClusterLogs implements LogAdmin {

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;
    private static final int CONSUMER = -1;

    /** The replica id of clients that read a replica whether or not it leads. */
    private static final int ANY_REPLICA = -2;

    private final RequestRouter router;
    private final LeaderRouter leaders;

    ClusterLogs(RequestRouter router) {
        this.router = router;
        this.leaders = new LeaderRouter(router);
    }

    @Override
    public CompletableFuture<PartialResult<Map<TopicPartition, Long>>> starts(Collection<TopicPartition> partitions) {
        return leaders.sendToAnswering(Set.copyOf(partitions), (leader, led) -> offsetsAt(leader, led, EARLIEST));
    }

    @Override
    public CompletableFuture<PartialResult<Map<TopicPartition, Long>>> ends(Collection<TopicPartition> partitions) {
        return leaders.sendToAnswering(Set.copyOf(partitions), (leader, led) -> offsetsAt(leader, led, LATEST));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> offsetsAt(
            Collection<TopicPartition> partitions, long timestampMs) {
        return leaders.send(Set.copyOf(partitions), (leader, led) -> offsetsAt(leader, led, timestampMs));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> ends(int broker, Collection<TopicPartition> replicas) {
        ListOffsetsRequest request = listOffsets(ANY_REPLICA, replicas, LATEST);
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), ListOffsetsResponse.class, ClusterLogs::offsetsIn);
    }

    private CompletableFuture<Map<TopicPartition, Long>> offsetsAt(
            int leader, Set<TopicPartition> partitions, long timestampMs) {
        ListOffsetsRequest request = listOffsets(CONSUMER, partitions, timestampMs);
        return router.sendToBroker(
                leader, request, request.apiKey().highestVersion(), ListOffsetsResponse.class, answer -> {
                    answer.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .forEach(partition -> ResponseErrors.check(partition.errorCode()));
                    return offsetsIn(answer);
                });
    }

    private static ListOffsetsRequest listOffsets(
            int replicaId, Collection<TopicPartition> partitions, long timestampMs) {
        Map<String, List<ListOffsetsPartition>> topics =
                TopicPartition.byTopic(partitions, name -> listOffsets(name.partition(), timestampMs));
        return ListOffsetsRequest.builder()
                .replicaId(replicaId)
                .topics(topics.entrySet().stream()
                        .map(topic -> new ListOffsetsTopic(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
    }

    private static ListOffsetsPartition listOffsets(int partition, long timestampMs) {
        return ListOffsetsPartition.builder()
                .partitionIndex(partition)
                .timestamp(timestampMs)
                .build();
    }

    /** The offsets that were found; a partition with an error has none. */
    private static Map<TopicPartition, Long> offsetsIn(ListOffsetsResponse answer) {
        Map<TopicPartition, Long> offsets = new TreeMap<>();
        answer.topics()
                .forEach(topic -> topic.partitions().forEach(partition -> {
                    if (partition.offset() >= 0) {
                        offsets.put(new TopicPartition(topic.name(), partition.partitionIndex()), partition.offset());
                    }
                }));
        return offsets;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ReplicaBatches>> batches(
            int broker, Map<TopicPartition, Long> offsets, int maxBytes, int waitMs) {
        Map<String, List<FetchPartition>> topics = TopicPartition.byTopic(
                offsets.keySet(),
                name -> FetchPartition.builder()
                        .partition(name.partition())
                        .fetchOffset(offsets.getOrDefault(name, 0L))
                        .partitionMaxBytes(maxBytes)
                        .build());
        FetchRequest request = FetchRequest.builder()
                .replicaId(ANY_REPLICA)
                .maxWaitMs(waitMs)
                .minBytes(1)
                .topics(topics.entrySet().stream()
                        .map(topic -> FetchTopic.builder()
                                .topic(topic.getKey())
                                .partitions(topic.getValue())
                                .build())
                        .toList())
                .build();
        return router.sendToBroker(broker, request, TimestampLookup.LAST_FETCH_BY_NAME, FetchResponse.class, answer -> {
            ResponseErrors.check(answer.errorCode());
            Map<TopicPartition, ReplicaBatches> found = new TreeMap<>();
            answer.responses()
                    .forEach(topic -> topic.partitions().forEach(data -> {
                        if (data.errorCode() == ErrorCode.NONE.code()) {
                            found.put(
                                    new TopicPartition(topic.topic(), data.partitionIndex()),
                                    new ReplicaBatches(data.highWatermark(), storedBatches(data.records())));
                        }
                    }));
            return found;
        });
    }

    private static List<StoredBatch> storedBatches(@Nullable Records records) {
        List<StoredBatch> storedBatches = new ArrayList<>();
        if (records instanceof MemoryRecords bytes) {
            RecordBatches batches = new RecordBatches(bytes.buffer().nioBuffer());
            while (batches.next()) {
                RecordBatch batch = batches.batch();
                storedBatches.add(new StoredBatch(batch.lastOffset(), batch.crc()));
            }
        }
        return storedBatches;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> timestampsAt(Map<TopicPartition, Long> offsets) {
        return leaders.send(
                offsets.keySet(), (leader, led) -> new TimestampLookup(router, leader).timestamps(offsets, led));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, List<SegmentDescription>>> segments(
            Collection<TopicPartition> partitions) {
        return retention(
                partitions,
                false,
                each -> Optional.of(
                        each.segments().stream().map(ClusterLogs::description).toList()));
    }

    @Override
    public CompletableFuture<Map<TopicPartition, TierDescription>> tiers(Collection<TopicPartition> partitions) {
        return retention(
                partitions,
                true,
                each -> each.tiers().stream()
                        .findFirst()
                        .map(tiers -> new TierDescription(
                                tiers.state(),
                                tiers.logStartOffset(),
                                tiers.localStartOffset(),
                                tiers.uploadedEnd(),
                                tiers.localBytes(),
                                tiers.remoteBytes(),
                                tiers.remoteSegments(),
                                tiers.lagBytes(),
                                tiers.failure())));
    }

    private <T> CompletableFuture<Map<TopicPartition, T>> retention(
            Collection<TopicPartition> partitions,
            boolean tiersOnly,
            Function<RetentionPartitionResult, Optional<T>> read) {
        return leaders.send(Set.copyOf(partitions), (leader, led) -> {
            Map<String, List<Integer>> topics = TopicPartition.byTopic(led, TopicPartition::partition);
            DescribeRetentionRequest request = new DescribeRetentionRequest(
                    topics.entrySet().stream()
                            .map(topic -> new RetentionTopic(topic.getKey(), topic.getValue()))
                            .toList(),
                    tiersOnly);
            return router.sendToBroker(
                    leader, request, request.apiKey().highestVersion(), DescribeRetentionResponse.class, answer -> {
                        Map<TopicPartition, T> found = new TreeMap<>();
                        answer.topics()
                                .forEach(topic -> topic.partitions().forEach(each -> {
                                    ResponseErrors.check(each.errorCode(), each.errorMessage());
                                    read.apply(each)
                                            .ifPresent(value -> found.put(
                                                    new TopicPartition(topic.name(), each.partition()), value));
                                }));
                        return found;
                    });
        });
    }

    private static SegmentDescription description(RetentionSegment segment) {
        return new SegmentDescription(
                segment.baseOffset(),
                segment.endOffset(),
                segment.sizeInBytes(),
                segment.maxTimestampMs(),
                segment.ageStartMs(),
                segment.reason(),
                segment.dueMs(),
                segment.bytesUntilDue(),
                segment.localReason().isEmpty()
                        ? null
                        : new SegmentDescription.Local(
                                segment.localReason(), segment.localDueMs(), segment.localBytesUntilDue()));
    }

    @Override
    public CompletableFuture<Long> deleteRecords(TopicPartition partition, long before) {
        DeleteRecordsRequest request = new DeleteRecordsRequest(
                List.of(new DeleteRecordsTopic(
                        partition.topic(), List.of(new DeleteRecordsPartition(partition.partition(), before)))),
                router.timeoutMs());
        return leaders.send(
                        Set.of(partition),
                        (leader, led) -> router.sendToBroker(
                                leader,
                                request,
                                request.apiKey().highestVersion(),
                                DeleteRecordsResponse.class,
                                answer -> {
                                    DeleteRecordsPartitionResult result =
                                            answer.topics().get(0).partitions().get(0);
                                    ResponseErrors.check(result.errorCode());
                                    return Map.of(partition, result.lowWatermark());
                                }))
                .thenApply(starts -> {
                    Long start = starts.get(partition);
                    if (start == null) {
                        throw new ApiException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, partition + " does not exist or has no leader");
                    }
                    return start;
                });
    }

    @Override
    public CompletableFuture<PartialResult<List<LogDirDescription>>> directories() {
        return router.sendToEach(this::directories)
                .thenApply(answers -> answers.map(found -> found.stream()
                        .sorted(Comparator.comparingInt(LogDirDescription::broker)
                                .thenComparing(LogDirDescription::path))
                        .toList()));
    }

    @Override
    public CompletableFuture<List<LogDirDescription>> directories(int broker) {
        DescribeLogDirsRequest request =
                DescribeLogDirsRequest.builder().topics(null).build();
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), DescribeLogDirsResponse.class, answer -> {
                    ResponseErrors.check(answer.errorCode());
                    return answer.results().stream()
                            .map(result -> description(broker, result))
                            .toList();
                });
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> move(
            int broker, Map<TopicPartition, String> directories) {
        Map<String, List<TopicPartition>> byDirectory = new TreeMap<>();
        directories.forEach((partition, path) ->
                byDirectory.computeIfAbsent(path, any -> new ArrayList<>()).add(partition));
        AlterReplicaLogDirsRequest request = new AlterReplicaLogDirsRequest(byDirectory.entrySet().stream()
                .map(directory -> new AlterReplicaLogDir(
                        directory.getKey(),
                        TopicPartition.byTopic(directory.getValue(), TopicPartition::partition).entrySet().stream()
                                .map(topic -> new AlterReplicaLogDirTopic(topic.getKey(), topic.getValue()))
                                .toList()))
                .toList());
        return router.sendToBroker(
                broker, request, request.apiKey().highestVersion(), AlterReplicaLogDirsResponse.class, answer -> {
                    Map<TopicPartition, ApiException> refused = new TreeMap<>();
                    answer.results()
                            .forEach(topic -> topic.partitions().forEach(each -> {
                                var partition = new TopicPartition(topic.topicName(), each.partitionIndex());
                                ErrorCode error = ErrorCode.of(each.errorCode());
                                if (error != ErrorCode.NONE) {
                                    refused.put(partition, moveRefusal(error, directories.getOrDefault(partition, "")));
                                }
                            }));
                    return refused;
                });
    }

    /** The response has no messages, and the usual ones of these codes would mislead. */
    private static ApiException moveRefusal(ErrorCode error, String path) {
        return new ApiException(
                error,
                switch (error) {
                    case LOG_DIR_NOT_FOUND -> "the broker has no log directory " + path;
                    case INVALID_REPLICA_ASSIGNMENT -> path + " is cordoned";
                    case INVALID_TOPIC_EXCEPTION -> "the name of the topic is too long for the directory of a copy";
                    case KAFKA_STORAGE_ERROR ->
                        "a log directory of the broker is offline, or " + path + " cannot take the log";
                    default -> error.message();
                });
    }

    private static LogDirDescription description(int broker, DescribeLogDirsResult result) {
        Map<TopicPartition, ReplicaLog> replicas = new TreeMap<>();
        result.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(each -> replicas.put(
                                new TopicPartition(topic.name(), each.partitionIndex()),
                                new ReplicaLog(each.partitionSize(), each.offsetLag(), each.isFutureKey()))));
        return new LogDirDescription(
                broker,
                result.logDir(),
                result.errorCode() == ErrorCode.NONE.code(),
                result.totalBytes(),
                result.usableBytes(),
                replicas);
    }
}
