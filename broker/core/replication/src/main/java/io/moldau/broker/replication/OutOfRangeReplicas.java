package io.moldau.broker.replication;

import io.moldau.broker.partition.FollowerLog;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ListOffsetsRequest;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsPartition;
import io.moldau.protocol.message.ListOffsetsRequest.ListOffsetsTopic;
import io.moldau.protocol.message.ListOffsetsResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import io.moldau.protocol.message.ListOffsetsResponse.ListOffsetsTopicResponse;
import io.moldau.protocol.transport.client.Call;
import io.moldau.protocol.transport.client.RpcCallback;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Replicas whose log end offset lies outside their leader's log. Each first requests the leader's log end offset, and
 * truncates to it if its own is higher; otherwise it requests the leader's log start offset, and restarts there if its
 * own end is lower. Belongs to one {@link ReplicaFetcher}.
 */
final class OutOfRangeReplicas {

    /** The lowest version that checks the leader epoch. */
    private static final int LOWEST_LIST_OFFSETS = 4;

    private static final long LATEST = -1;
    private static final long EARLIEST = -2;

    /** Replicas that need the leader's log end offset; requested before any log start offset. */
    private final Map<TopicPartition, FetchedReplica> needEnd = new LinkedHashMap<>();

    private final Map<TopicPartition, FetchedReplica> needStart = new LinkedHashMap<>();

    /** The replicas in the request in flight. */
    private Map<TopicPartition, FetchedReplica> inFlight = new HashMap<>();

    private long requestedTimestamp;

    boolean isEmpty() {
        return needEnd.isEmpty() && needStart.isEmpty();
    }

    void add(FetchedReplica replica) {
        needEnd.put(replica.partition(), replica);
    }

    /** Does nothing if the replica is not out of range. */
    void remove(FetchedReplica replica) {
        needEnd.remove(replica.partition(), replica);
        needStart.remove(replica.partition(), replica);
    }

    /** The next request, as a call whose response {@link #forEach} takes. */
    Call<ListOffsetsResponse> call(int brokerId, int timeoutMs, RpcCallback<ListOffsetsResponse> callback) {
        return Call.of(request(brokerId), ListOffsetsResponse.class, timeoutMs, callback)
                .withVersions(LOWEST_LIST_OFFSETS, ApiKey.LIST_OFFSETS.highestVersion());
    }

    private ListOffsetsRequest request(int brokerId) {
        requestedTimestamp = needEnd.isEmpty() ? EARLIEST : LATEST;
        inFlight = new HashMap<>(needEnd.isEmpty() ? needStart : needEnd);
        Map<String, List<ListOffsetsPartition>> topics = new LinkedHashMap<>();
        for (FetchedReplica replica : inFlight.values()) {
            topics.computeIfAbsent(replica.wireId().topic(), topic -> new ArrayList<>())
                    .add(ListOffsetsPartition.builder()
                            .partitionIndex(replica.wireId().partition())
                            .currentLeaderEpoch(replica.leaderEpoch())
                            .timestamp(requestedTimestamp)
                            .build());
        }
        List<ListOffsetsTopic> requestTopics = new ArrayList<>(topics.size());
        topics.forEach((topic, partitions) -> requestTopics.add(new ListOffsetsTopic(topic, partitions)));
        return ListOffsetsRequest.builder()
                .replicaId(brokerId)
                .topics(requestTopics)
                .build();
    }

    /** Passes on the response of each replica that was not removed since the request. */
    void forEach(ListOffsetsResponse response, BiConsumer<FetchedReplica, ListOffsetsPartitionResponse> action) {
        for (ListOffsetsTopicResponse topic : response.topics()) {
            for (ListOffsetsPartitionResponse answer : topic.partitions()) {
                FetchedReplica replica = find(topic.name(), answer.partitionIndex());
                if (replica != null) {
                    action.accept(replica, answer);
                }
            }
        }
    }

    private @Nullable FetchedReplica find(String topic, int partition) {
        TopicPartition id = new TopicPartition(topic, partition);
        FetchedReplica replica = inFlight.get(id);
        return replica != null && (needEnd.get(id) == replica || needStart.get(id) == replica) ? replica : null;
    }

    /**
     * Applies a response without an error to the replica's log.
     *
     * @return whether the replica is back in range
     * @throws io.moldau.protocol.api.ApiException if the log refuses it
     */
    boolean apply(FetchedReplica replica, ListOffsetsPartitionResponse answer) {
        remove(replica);
        FollowerLog log = replica.log();
        long end = log.position().endOffset();
        if (requestedTimestamp == EARLIEST) {
            if (answer.offset() > end) {
                log.restartAt(answer.offset());
            }
        } else if (answer.offset() < end) {
            log.truncateTo(answer.offset());
        } else {
            needStart.put(replica.partition(), replica);
            return false;
        }
        return true;
    }
}
