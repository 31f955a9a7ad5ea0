package io.moldau.consumer.fetch;

import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.FetchSessionEpoch;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.FetchRequest.FetchPartition;
import io.moldau.protocol.message.FetchRequest.FetchTopic;
import io.moldau.protocol.message.FetchRequest.ForgottenTopic;
import io.moldau.protocol.message.FetchResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The client half of a fetch session (KIP-227): the broker remembers the partitions of earlier requests, so that a
 * request names only those that changed. Whenever the two halves may differ, the next request is a full one. On the
 * loop only.
 */
final class FetchSession {

    /**
     * One partition of a fetch request.
     *
     * @param leaderEpoch of the leader, as this consumer knows it, or −1
     * @param lastEpoch of the record before the offset, or −1: the leader reports a log that diverges from there
     * @param generation identifies the last seek; not sent to the broker
     */
    record PartitionRequest(Uuid topicId, long offset, int leaderEpoch, int lastEpoch, int generation) {

        boolean isSameOnTheWire(@Nullable PartitionRequest other) {
            return other != null
                    && topicId.equals(other.topicId)
                    && offset == other.offset
                    && leaderEpoch == other.leaderEpoch
                    && lastEpoch == other.lastEpoch;
        }
    }

    /** The fields of a request that depend on the session. */
    record Delta(FetchSessionEpoch epoch, List<FetchTopic> topics, List<ForgottenTopic> forgotten) {}

    private final int partitionMaxBytes;
    private FetchSessionEpoch epoch = FetchSessionEpoch.NONE;
    private boolean byId;
    /** What the broker's half of the session holds. */
    private Map<TopicPartition, PartitionRequest> known = Map.of();

    FetchSession(int partitionMaxBytes) {
        this.partitionMaxBytes = partitionMaxBytes;
    }

    /**
     * The next request.
     *
     * @param version of the request: from 13 on it names topics by id
     */
    Delta next(Map<TopicPartition, PartitionRequest> requested, int version) {
        boolean useIds = version >= FetchTopic.TOPIC_ID_SINCE;
        if (byId != useIds) {
            reset();
            byId = useIds;
        }
        boolean full = epoch.isFull();
        Map<TopicPartition, PartitionRequest> changed = new LinkedHashMap<>();
        requested.forEach((partition, request) -> {
            if (full || !request.isSameOnTheWire(known.get(partition))) {
                changed.put(partition, request);
            }
        });
        List<ForgottenTopic> forgotten = full ? List.of() : forgotten(requested);
        known = requested;
        return new Delta(epoch, topics(changed, version), forgotten);
    }

    /** A topic that was deleted and created again has another id: the old id is forgotten, the new one added. */
    private List<ForgottenTopic> forgotten(Map<TopicPartition, PartitionRequest> requested) {
        Map<String, List<Integer>> partitions = new LinkedHashMap<>();
        Map<String, Uuid> ids = new LinkedHashMap<>();
        known.forEach((partition, old) -> {
            PartitionRequest now = requested.get(partition);
            if (now == null || !now.topicId().equals(old.topicId())) {
                ids.put(partition.topic(), old.topicId());
                partitions
                        .computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                        .add(partition.partition());
            }
        });
        List<ForgottenTopic> topics = new ArrayList<>();
        partitions.forEach((topic, numbers) ->
                topics.add(new ForgottenTopic(topic, ids.getOrDefault(topic, Uuid.ZERO), List.copyOf(numbers))));
        return topics;
    }

    private List<FetchTopic> topics(Map<TopicPartition, PartitionRequest> requested, int version) {
        Map<String, List<FetchPartition>> partitions = new LinkedHashMap<>();
        Map<String, Uuid> ids = new LinkedHashMap<>();
        requested.forEach((partition, request) -> {
            ids.put(partition.topic(), request.topicId());
            partitions
                    .computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                    .add(FetchPartition.builder()
                            .partition(partition.partition())
                            .currentLeaderEpoch(request.leaderEpoch())
                            .fetchOffset(request.offset())
                            .lastFetchedEpoch(
                                    version >= FetchPartition.LAST_FETCHED_EPOCH_SINCE ? request.lastEpoch() : -1)
                            .partitionMaxBytes(partitionMaxBytes)
                            .build());
        });
        List<FetchTopic> topics = new ArrayList<>();
        partitions.forEach((topic, fetches) ->
                topics.add(new FetchTopic(topic, ids.getOrDefault(topic, Uuid.ZERO), List.copyOf(fetches))));
        return topics;
    }

    /** Takes the broker's response; false if the broker did not know the session, and fetched nothing. */
    boolean onResponse(FetchResponse response) {
        ErrorCode error = ErrorCode.of(response.errorCode());
        epoch = epoch.after(error, response.sessionId());
        if (epoch.isFull()) {
            known = Map.of();
        }
        return error == ErrorCode.NONE;
    }

    /** Makes the next request a full one: what the broker remembers is unknown. */
    void reset() {
        epoch = epoch.restarted();
        known = Map.of();
    }

    /** The id of the session to end, or {@link FetchSessionEpoch#NO_SESSION}. */
    int id() {
        return epoch.sessionId();
    }
}
