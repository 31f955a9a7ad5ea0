package io.moldau.controller.publish;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrLiveLeader;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaPartitionState;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Merges the requests that wait for one broker. A request has the state of a partition and not a change, so that the
 * latest one is enough. The result has at most one request of each kind, in the order UpdateMetadata (a broker follows
 * only leaders that it knows), StopReplica without and with deletion, LeaderAndIsr for the partitions that are not
 * stopped, and DescribeLogEnds for every partition that was asked for.
 */
final class RequestMerge {

    /** With the id, because a topic may be deleted and created again in between. */
    private record Topic(String name, Uuid id) {}

    private final Map<Topic, Map<Integer, UpdateMetadataPartitionState>> metadata = new LinkedHashMap<>();
    private final Map<Topic, Integer> znodeVersions = new HashMap<>();

    /** By name, then by id: StopReplica names topics. */
    private final Map<String, Map<Uuid, Map<Integer, LeaderAndIsrPartitionState>>> leaderAndIsr = new LinkedHashMap<>();

    private final Map<Integer, LeaderAndIsrLiveLeader> leaders = new LinkedHashMap<>();
    private final Map<TopicPartition, StopReplicaPartitionState> stops = new LinkedHashMap<>();
    private final Set<TopicPartition> asked = new LinkedHashSet<>();
    private @Nullable UpdateMetadataRequest lastMetadata;
    private @Nullable LeaderAndIsrRequest lastLeaderAndIsr;
    private @Nullable StopReplicaRequest lastStop;
    private @Nullable DescribeLogEndsRequest lastLogEnds;

    private RequestMerge() {}

    /**
     * The requests that have the same effect as {@code requests}.
     *
     * @param requests of one controller epoch, in their order
     */
    static List<ApiMessage> merge(List<ApiMessage> requests) {
        RequestMerge merge = new RequestMerge();
        requests.forEach(merge::add);
        return merge.result();
    }

    private void add(ApiMessage request) {
        if (request instanceof UpdateMetadataRequest update) {
            add(update);
        } else if (request instanceof LeaderAndIsrRequest roles) {
            add(roles);
        } else if (request instanceof StopReplicaRequest stop) {
            add(stop);
        } else if (request instanceof DescribeLogEndsRequest logEnds) {
            lastLogEnds = logEnds;
            logEnds.topics()
                    .forEach(topic ->
                            topic.partitions().forEach(number -> asked.add(new TopicPartition(topic.name(), number))));
        } else {
            throw new IllegalArgumentException("not a request of a controller: " + request.apiKey());
        }
    }

    private void add(UpdateMetadataRequest request) {
        lastMetadata = request;
        for (UpdateMetadataTopicState topic : request.topicStates()) {
            Topic key = new Topic(topic.topicName(), topic.topicId());
            znodeVersions.put(key, topic.znodeVersion());
            Map<Integer, UpdateMetadataPartitionState> states =
                    metadata.computeIfAbsent(key, first -> new LinkedHashMap<>());
            topic.partitionStates().forEach(state -> states.put(state.partitionIndex(), state));
        }
    }

    private void add(LeaderAndIsrRequest request) {
        lastLeaderAndIsr = request;
        request.liveLeaders().forEach(leader -> leaders.put(leader.brokerId(), leader));
        for (LeaderAndIsrTopicState topic : request.topicStates()) {
            Map<Integer, LeaderAndIsrPartitionState> states = leaderAndIsr
                    .computeIfAbsent(topic.topicName(), name -> new LinkedHashMap<>())
                    .computeIfAbsent(topic.topicId(), id -> new LinkedHashMap<>());
            for (LeaderAndIsrPartitionState state : topic.partitionStates()) {
                LeaderAndIsrPartitionState before = states.get(state.partitionIndex());
                states.put(state.partitionIndex(), before != null && before.isNew() ? asNew(state) : state);
            }
        }
    }

    private static LeaderAndIsrPartitionState asNew(LeaderAndIsrPartitionState state) {
        return LeaderAndIsrPartitionState.builder()
                .partitionIndex(state.partitionIndex())
                .controllerEpoch(state.controllerEpoch())
                .leader(state.leader())
                .leaderEpoch(state.leaderEpoch())
                .isr(state.isr())
                .partitionEpoch(state.partitionEpoch())
                .replicas(state.replicas())
                .addingReplicas(state.addingReplicas())
                .removingReplicas(state.removingReplicas())
                .isNew(true)
                .leaderRecoveryState(state.leaderRecoveryState())
                .uncleanEpoch(state.uncleanEpoch())
                .restartEpoch(state.restartEpoch())
                .build();
    }

    /** Replaces an earlier LeaderAndIsr for the same partitions. A later one follows the StopReplica. */
    private void add(StopReplicaRequest request) {
        lastStop = request;
        for (StopReplicaTopicState topic : request.topicStates()) {
            var ofTopic = leaderAndIsr.getOrDefault(topic.topicName(), Map.of()).values();
            for (StopReplicaPartitionState state : topic.partitionStates()) {
                TopicPartition key = new TopicPartition(topic.topicName(), state.partitionIndex());
                ofTopic.forEach(states -> states.remove(key.partition()));
                StopReplicaPartitionState before = stops.get(key);
                boolean keepsDeleting = before != null && before.deletePartition() && !state.deletePartition();
                if (!keepsDeleting) {
                    stops.put(key, state);
                }
            }
        }
    }

    private List<ApiMessage> result() {
        List<ApiMessage> result = new ArrayList<>();
        if (lastMetadata != null) {
            result.add(mergedMetadata(lastMetadata));
        }
        if (lastStop != null) {
            addStop(result, lastStop, false);
            addStop(result, lastStop, true);
        }
        if (lastLeaderAndIsr != null) {
            result.add(mergedLeaderAndIsr(lastLeaderAndIsr));
        }
        if (lastLogEnds != null) {
            result.add(new DescribeLogEndsRequest(
                    lastLogEnds.controllerEpoch(), lastLogEnds.brokerEpoch(), BrokerMessages.logEndTopics(asked)));
        }
        return result;
    }

    private UpdateMetadataRequest mergedMetadata(UpdateMetadataRequest last) {
        List<UpdateMetadataTopicState> topics = new ArrayList<>(metadata.size());
        metadata.forEach((topic, states) -> topics.add(new UpdateMetadataTopicState(
                topic.name(),
                topic.id(),
                List.copyOf(states.values()),
                Objects.requireNonNull(znodeVersions.get(topic)))));
        return BrokerMessages.copyOf(last).topicStates(topics).build();
    }

    private LeaderAndIsrRequest mergedLeaderAndIsr(LeaderAndIsrRequest last) {
        List<LeaderAndIsrTopicState> topics = new ArrayList<>(leaderAndIsr.size());
        leaderAndIsr.forEach((name, byId) -> byId.forEach((id, states) -> {
            if (!states.isEmpty()) {
                topics.add(new LeaderAndIsrTopicState(name, id, List.copyOf(states.values())));
            }
        }));
        return BrokerMessages.copyOf(last)
                .topicStates(topics)
                .liveLeaders(List.copyOf(leaders.values()))
                .build();
    }

    private void addStop(List<ApiMessage> result, StopReplicaRequest last, boolean delete) {
        Map<String, List<StopReplicaPartitionState>> byTopic = new LinkedHashMap<>();
        stops.forEach((key, state) -> {
            if (state.deletePartition() == delete) {
                byTopic.computeIfAbsent(key.topic(), name -> new ArrayList<>()).add(state);
            }
        });
        if (byTopic.isEmpty()) {
            return;
        }
        List<StopReplicaTopicState> topics = new ArrayList<>(byTopic.size());
        byTopic.forEach((name, states) -> topics.add(new StopReplicaTopicState(name, states)));
        result.add(StopReplicaRequest.builder()
                .controllerId(last.controllerId())
                .controllerEpoch(last.controllerEpoch())
                .brokerEpoch(last.brokerEpoch())
                .topicStates(topics)
                .build());
    }
}
