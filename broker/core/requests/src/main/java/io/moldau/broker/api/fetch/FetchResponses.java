package io.moldau.broker.api.fetch;

import io.moldau.broker.api.LeaderHints;
import io.moldau.broker.partition.ReadResult;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.message.FetchResponse.AbortedTransaction;
import io.moldau.protocol.message.FetchResponse.EpochEndOffset;
import io.moldau.protocol.message.FetchResponse.FetchableTopicResponse;
import io.moldau.protocol.message.FetchResponse.LeaderIdAndEpoch;
import io.moldau.protocol.message.FetchResponse.NodeEndpoint;
import io.moldau.protocol.message.FetchResponse.PartitionData;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.record.Records;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds the response to a fetch, and records in the session what the response contains. Stateless. */
final class FetchResponses {

    /** Comparable, so that a hash table stays fast when a client chooses names with equal hashes. */
    private record Topic(Uuid id, String name) implements Comparable<Topic> {

        private static final Comparator<Topic> ORDER =
                Comparator.comparing(Topic::name).thenComparing(Topic::id);

        @Override
        public int compareTo(Topic other) {
            return ORDER.compare(this, other);
        }
    }

    /**
     * What a response has to look like.
     *
     * @param onlyChanged whether to omit unchanged partitions: see {@link FetchTarget#hasChanged}
     * @param hints names the leaders of partitions that other brokers lead
     */
    record Shape(int version, boolean onlyChanged, boolean readCommitted, LeaderHints hints) {}

    /** Older consumers would give up at this error, and retry at NOT_LEADER_OR_FOLLOWER. */
    private static final int STORAGE_ERROR_SINCE = 6;

    private FetchResponses() {}

    /** A response that consists of an error. */
    static FetchResponse failed(ErrorCode error) {
        return FetchResponse.builder().errorCode(error.code()).build();
    }

    /** An error for a request of any version: older versions can only carry errors of partitions. */
    static FetchResponse refused(FetchRequest request, int version, ErrorCode error) {
        return version >= FetchRequest.SESSION_ID_SINCE ? failed(error) : failedPartitions(request, error);
    }

    /** The same error for every partition that a request names. */
    static FetchResponse failedPartitions(FetchRequest request, ErrorCode error) {
        List<FetchableTopicResponse> topics = request.topics().stream()
                .map(topic -> new FetchableTopicResponse(
                        topic.topic(),
                        topic.topicId(),
                        topic.partitions().stream()
                                .map(partition -> PartitionData.builder()
                                        .partitionIndex(partition.partition())
                                        .errorCode(error.code())
                                        .highWatermark(-1)
                                        .records(MemoryRecords.EMPTY)
                                        .build())
                                .toList()))
                .toList();
        return FetchResponse.builder().responses(topics).build();
    }

    /**
     * Builds the response with the records, or errors, of the partitions that were read.
     *
     * @param results by the partition that was read; the response now owns their slices
     * @param messages the converted records of results without a slice
     */
    static FetchResponse of(
            FetchSession session,
            Shape shape,
            Map<FetchTarget, ReadResult> results,
            Map<FetchTarget, Records> messages,
            List<TopicPartition> calls) {
        List<FetchableTopicResponse> responses = new ArrayList<>();
        Map<Topic, List<PartitionData>> open = new HashMap<>();
        results.forEach((target, result) -> {
            if (shape.onlyChanged() && !target.hasChanged(result)) {
                return;
            }
            var topic = new Topic(target.key().topicId(), target.key().topic());
            // A full response has the order of its request, even where that names a topic twice.
            if (!shape.onlyChanged() && !open.containsKey(topic)) {
                open.clear();
            }
            open.computeIfAbsent(topic, absent -> {
                        List<PartitionData> partitions = new ArrayList<>();
                        responses.add(new FetchableTopicResponse(topic.name(), topic.id(), partitions));
                        return partitions;
                    })
                    .add(partition(target, result, messages.getOrDefault(target, MemoryRecords.EMPTY), shape));
            session.sent(target, result);
        });
        return FetchResponse.builder()
                .sessionId(session.id())
                .responses(responses)
                .calls(calls.isEmpty() ? List.of() : byTopic(calls))
                .nodeEndpoints(
                        shape.hints().nodes(node -> new NodeEndpoint(node.id(), node.host(), node.port(), node.rack())))
                .build();
    }

    private static List<FetchResponse.CalledTopic> byTopic(List<TopicPartition> calls) {
        Map<String, List<Integer>> topics = new LinkedHashMap<>();
        calls.forEach(id ->
                topics.computeIfAbsent(id.topic(), first -> new ArrayList<>()).add(id.partition()));
        return topics.entrySet().stream()
                .map(topic -> new FetchResponse.CalledTopic(topic.getKey(), topic.getValue()))
                .toList();
    }

    /** Releases the segment files of a response that is not sent, except those whose records were written. */
    static void release(FetchResponse response) {
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (partition.records() instanceof FileRecords records) {
                    records.release();
                }
            }
        }
    }

    private static List<AbortedTransaction> aborted(ReadResult result) {
        return result.aborted().stream()
                .map(each -> new AbortedTransaction(each.producerId(), each.firstOffset()))
                .toList();
    }

    private static PartitionData partition(FetchTarget target, ReadResult result, Records messages, Shape shape) {
        Records records = result.hasRecords() ? new FileRecords(result.slice()) : messages;
        boolean unknown = result.error() == ErrorCode.KAFKA_STORAGE_ERROR && shape.version() < STORAGE_ERROR_SINCE;
        PartitionData.Builder data = PartitionData.builder()
                .partitionIndex(target.key().partition())
                .errorCode((unknown ? ErrorCode.NOT_LEADER_OR_FOLLOWER : result.error()).code())
                .highWatermark(result.highWatermark())
                .lastStableOffset(result.lastStableOffset())
                .logStartOffset(result.logStartOffset())
                .orderedStartOffset(result.orderedStartOffset())
                .abortedTransactions(shape.readCommitted() ? aborted(result) : null)
                .preferredReadReplica(result.preferredReplica())
                .records(records);
        ReadResult.DivergingEpoch diverging = result.diverging();
        if (diverging != null) {
            data.divergingEpoch(new EpochEndOffset(diverging.epoch(), diverging.endOffset()));
        }
        TopicPartition id = target.resolved();
        if (id != null) {
            shape.hints()
                    .forError(result.error(), id.topic(), id.partition())
                    .ifPresent(known -> data.currentLeader(new LeaderIdAndEpoch(known.leader(), known.leaderEpoch())));
        }
        return data.build();
    }
}
