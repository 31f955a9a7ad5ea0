package io.moldau.controller.active;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.publish.BrokerChannel;
import io.moldau.controller.publish.BrokerChannel.ProbeResult;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.DescribeLogEndsResponse;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndPartitionResult;
import io.moldau.protocol.message.DescribeLogEndsResponse.LogEndTopicResult;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrPartitionError;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrTopicError;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaResponse;
import io.moldau.protocol.message.StopReplicaResponse.StopReplicaPartitionError;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataResponse;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Brokers that record each request of a controller as one line of text, and answer without errors unless a test says
 * otherwise.
 */
final class FakeBrokers implements BrokerChannel {

    private final Loop loop;
    private final Set<Integer> silent = new HashSet<>();
    private final Set<Integer> refusing = new HashSet<>();
    private Map<Integer, BrokerRegistration> live = Map.of();
    private Consumer<BrokerRegistration> onRefused = broker -> {};
    private ErrorCode deletionError = ErrorCode.NONE;

    /** The replicas on failed log directories: a broker's id and a partition's name. */
    private final Set<String> offline = new HashSet<>();

    /** Where all logs of a broker end; 0 unless a test says otherwise. */
    final Map<Integer, Long> endOffsets = new TreeMap<>();

    /** The highest leader epoch in all logs of a broker; 0 unless a test says otherwise. */
    final Map<Integer, Integer> logEpochs = new TreeMap<>();

    /** The topic id of all logs of a broker; none unless a test says otherwise. */
    final Map<Integer, Uuid> topicIds = new TreeMap<>();

    /** The brokers whose machines answer no probe. */
    final Set<Integer> unreachable = new HashSet<>();

    /** The brokers that refuse every role, because their logs are of other topics. */
    final Set<Integer> withOtherTopic = new HashSet<>();

    /** The id of all topics in the metadata of the brokers. */
    Uuid lastKnownTopicId = Uuid.ZERO;

    /** How long the brokers take to describe their logs. */
    long logEndsDelayMs;

    final List<String> received = new ArrayList<>();

    FakeBrokers(Loop loop) {
        this.loop = loop;
    }

    void silence(int brokerId) {
        silent.add(brokerId);
    }

    void failDeletionsWith(ErrorCode error) {
        deletionError = error;
    }

    /** The log directory of a replica fails: from now on its broker answers with a storage error. */
    void failLogDir(int brokerId, String partition) {
        offline.add(brokerId + " " + partition);
    }

    /** The broker answers again. */
    void unsilence(int brokerId) {
        silent.remove(brokerId);
    }

    void mendLogDirs() {
        offline.clear();
    }

    /** The requests received since the last call. */
    List<String> drain() {
        List<String> lines = List.copyOf(received);
        received.clear();
        return lines;
    }

    /** The broker refuses connections from now on; those that exist break. */
    void refuse(int brokerId) {
        refusing.add(brokerId);
        live.values().stream()
                .filter(broker -> broker.id() == brokerId)
                .toList()
                .forEach(broker -> loop.execute(() -> onRefused.accept(broker)));
    }

    void accept(int brokerId) {
        refusing.remove(brokerId);
    }

    @Override
    public void connect(Collection<BrokerRegistration> brokers, Consumer<BrokerRegistration> refused) {
        onRefused = refused;
        Map<Integer, BrokerRegistration> next = new TreeMap<>();
        brokers.forEach(broker -> next.put(broker.id(), broker));
        brokers.stream()
                .filter(broker -> refusing.contains(broker.id()) && !live.containsKey(broker.id()))
                .forEach(broker -> loop.execute(() -> refused.accept(broker)));
        live = next;
    }

    @Override
    public void probe(BrokerRegistration broker, Consumer<ProbeResult> onResult) {
        ProbeResult otherwise = unreachable.contains(broker.id()) ? ProbeResult.SILENT : ProbeResult.ACCEPTED;
        loop.execute(() -> onResult.accept(refusing.contains(broker.id()) ? ProbeResult.REFUSED : otherwise));
    }

    @Override
    public void send(int brokerId, ApiMessage request, Consumer<ApiMessage> onResponse) {
        received.add(brokerId + " " + describe(request));
        if (logEndsDelayMs > 0 && request instanceof DescribeLogEndsRequest) {
            loop.schedule(logEndsDelayMs, () -> onResponse.accept(respond(brokerId, request)));
        } else if (!silent.contains(brokerId)) {
            loop.execute(() -> onResponse.accept(respond(brokerId, request)));
        }
    }

    private ApiMessage respond(int brokerId, ApiMessage request) {
        if (request instanceof LeaderAndIsrRequest roles) {
            return LeaderAndIsrResponse.builder()
                    .topics(roles.topicStates().stream()
                            .map(topic -> new LeaderAndIsrTopicError(
                                    topic.topicId(),
                                    topic.partitionStates().stream()
                                            .map(state -> takeRole(brokerId, topic, state))
                                            .toList()))
                            .toList())
                    .build();
        } else if (request instanceof UpdateMetadataRequest) {
            return UpdateMetadataResponse.builder().build();
        } else if (request instanceof StopReplicaRequest stop) {
            return StopReplicaResponse.builder()
                    .errorCode(deletionError.code())
                    .partitionErrors(stop.topicStates().stream()
                            .flatMap(topic -> topic.partitionStates().stream()
                                    .map(state -> new StopReplicaPartitionError(
                                            topic.topicName(),
                                            state.partitionIndex(),
                                            error(brokerId, topic.topicName(), state.partitionIndex())
                                                    .errorCode())))
                            .toList())
                    .build();
        }
        if (request instanceof DescribeLogEndsRequest logs) {
            return DescribeLogEndsResponse.builder()
                    .topics(logs.topics().stream()
                            .map(topic -> new LogEndTopicResult(
                                    topic.name(),
                                    topic.partitions().stream()
                                            .map(partition -> logEnd(brokerId, topic.name(), partition))
                                            .toList(),
                                    lastKnownTopicId))
                            .toList())
                    .build();
        }
        throw new AssertionError("unexpected " + request);
    }

    private LeaderAndIsrPartitionError takeRole(
            int brokerId,
            LeaderAndIsrRequest.LeaderAndIsrTopicState topic,
            LeaderAndIsrRequest.LeaderAndIsrPartitionState state) {
        ErrorCode refusal;
        if (withOtherTopic.contains(brokerId)) {
            refusal = ErrorCode.INCONSISTENT_TOPIC_ID;
        } else if (state.leader() == brokerId && state.leaderEpoch() < logEpochs.getOrDefault(brokerId, 0)) {
            refusal = ErrorCode.FENCED_LEADER_EPOCH;
        } else {
            return error(brokerId, topic.topicName(), state.partitionIndex());
        }
        return LeaderAndIsrPartitionError.builder()
                .partitionIndex(state.partitionIndex())
                .errorCode(refusal.code())
                .build();
    }

    private LeaderAndIsrPartitionError error(int brokerId, String topic, int partition) {
        boolean failed = offline.contains(brokerId + " " + topic + "-" + partition);
        return LeaderAndIsrPartitionError.builder()
                .partitionIndex(partition)
                .errorCode((failed ? ErrorCode.KAFKA_STORAGE_ERROR : ErrorCode.NONE).code())
                .build();
    }

    private LogEndPartitionResult logEnd(int brokerId, String topic, int partition) {
        return LogEndPartitionResult.builder()
                .partition(partition)
                .errorCode(error(brokerId, topic, partition).errorCode())
                .lastLeaderEpoch(logEpochs.getOrDefault(brokerId, 0))
                .topicId(topicIds.getOrDefault(brokerId, Uuid.ZERO))
                .highWatermark(0)
                .endOffset(endOffsets.getOrDefault(brokerId, 0L))
                .minInSyncReplicas(1)
                .build();
    }

    private static String describe(ApiMessage request) {
        StringBuilder line = new StringBuilder();
        if (request instanceof LeaderAndIsrRequest lai) {
            line.append("LeaderAndIsr");
            lai.topicStates()
                    .forEach(topic -> topic.partitionStates()
                            .forEach(p -> line.append(" ")
                                    .append(topic.topicName() + "-" + p.partitionIndex())
                                    .append(" leader=" + p.leader() + "/" + p.leaderEpoch())
                                    .append(" isr=" + p.isr())
                                    .append(p.isNew() ? " new" : "")));
        } else if (request instanceof UpdateMetadataRequest metadata) {
            line.append("UpdateMetadata controller=" + metadata.controllerId() + "/" + metadata.controllerEpoch());
            line.append(
                    " live=" + metadata.liveBrokers().stream().map(b -> b.id()).toList());
            metadata.topicStates()
                    .forEach(topic -> topic.partitionStates()
                            .forEach(p -> line.append(" ")
                                    .append(topic.topicName() + "-" + p.partitionIndex())
                                    .append(" leader=" + p.leader() + "/" + p.leaderEpoch())));
        } else if (request instanceof DescribeLogEndsRequest logs) {
            line.append("DescribeLogEnds");
            logs.topics()
                    .forEach(topic -> topic.partitions()
                            .forEach(partition -> line.append(" ").append(topic.name() + "-" + partition)));
        } else if (request instanceof StopReplicaRequest stop) {
            line.append("StopReplica");
            stop.topicStates()
                    .forEach(topic -> topic.partitionStates()
                            .forEach(p -> line.append(" ")
                                    .append(topic.topicName() + "-" + p.partitionIndex())
                                    .append(p.deletePartition() ? " delete" : "")));
        }
        return line.toString();
    }
}
