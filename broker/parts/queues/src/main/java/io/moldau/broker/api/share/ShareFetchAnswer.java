package io.moldau.broker.api.share;

import io.moldau.broker.api.fetch.FileRecords;
import io.moldau.broker.share.Acquired;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ShareFetchResponse;
import io.moldau.protocol.message.ShareFetchResponse.AcquiredRecords;
import io.moldau.protocol.message.ShareFetchResponse.LeaderIdAndEpoch;
import io.moldau.protocol.message.ShareFetchResponse.NodeEndpoint;
import io.moldau.protocol.message.ShareFetchResponse.PartitionData;
import io.moldau.protocol.message.ShareFetchResponse.ShareFetchableTopicResponse;
import io.moldau.protocol.record.MemoryRecords;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Collects the response to a share fetch. Used by one thread at a time. */
final class ShareFetchAnswer {
    private static final class Entry {
        ErrorCode error = ErrorCode.NONE;
        AcknowledgeOperation.Result acknowledged = AcknowledgeOperation.Result.CONFIRMED;
        List<AcquiredRecords> ranges = List.of();

        @Nullable
        FileRecords records;
    }

    private final Map<TopicIdPartition, Entry> entries = new LinkedHashMap<>();

    private Entry entry(TopicIdPartition id) {
        return entries.computeIfAbsent(id, first -> new Entry());
    }

    /** Includes a partition even if there is nothing to say about it. */
    void name(TopicIdPartition id) {
        entries.putIfAbsent(id, new Entry());
    }

    void acknowledged(TopicIdPartition id, AcknowledgeOperation.Result result) {
        entry(id).acknowledged = result;
    }

    void failed(TopicIdPartition id, ErrorCode error) {
        entry(id).error = error;
    }

    /** Takes the slice. */
    void acquired(TopicIdPartition id, Acquired acquired) {
        Entry entry = entry(id);
        entry.records = new FileRecords(acquired.slice());
        entry.ranges = new ArrayList<>(acquired.ranges().size());
        for (Acquired.Range range : acquired.ranges()) {
            entry.ranges.add(
                    new AcquiredRecords(range.firstOffset(), range.lastOffset(), (short) range.deliveryCount()));
        }
    }

    ShareFetchResponse response(CurrentLeaders leaders, int lockDurationMs) {
        Map<Uuid, List<PartitionData>> byTopic = new LinkedHashMap<>();
        entries.forEach((id, entry) -> byTopic.computeIfAbsent(id.topicId(), first -> new ArrayList<>())
                .add(new PartitionData(
                        id.partition(),
                        entry.error.code(),
                        null,
                        entry.acknowledged.error().code(),
                        entry.acknowledged.message(),
                        leaders.of(id, entry.error, LeaderIdAndEpoch::new),
                        entry.records == null ? MemoryRecords.EMPTY : entry.records,
                        entry.ranges)));
        List<ShareFetchableTopicResponse> topics = new ArrayList<>();
        byTopic.forEach((topic, partitions) -> topics.add(new ShareFetchableTopicResponse(topic, partitions)));
        return ShareFetchResponse.builder()
                .acquisitionLockTimeoutMs(lockDurationMs)
                .responses(topics)
                .nodeEndpoints(
                        leaders.nodes(node -> new NodeEndpoint(node.id(), node.host(), node.port(), node.rack())))
                .build();
    }

    /** Closes the slices of a response that is not sent, except those that were written. */
    void closeSlices() {
        for (Entry entry : entries.values()) {
            if (entry.records != null) {
                entry.records.release();
            }
        }
    }
}
