package io.moldau.broker.control;

import io.moldau.broker.partition.IsrChanges;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterPartitionRequest;
import io.moldau.protocol.message.AlterPartitionRequest.BrokerState;
import io.moldau.protocol.message.AlterPartitionRequest.TopicData;
import io.moldau.protocol.message.AlterPartitionResponse;
import io.moldau.protocol.message.AlterPartitionResponse.PartitionData;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.runtime.Loop;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the leaders' ISR proposals to the controller: one AlterPartition request is in flight, and proposals that
 * arrive meanwhile go into the next one. A leader has one proposal at a time, so there are at most as many as
 * partitions. On the controller loop.
 */
public final class IsrRequests implements IsrChanges {

    /** A later controller may know other versions, so the proposals go into a new request. */
    private static final AlterPartitionResponse UNSUPPORTED = AlterPartitionResponse.builder()
            .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
            .build();

    private static final long UNKNOWN_BROKER_EPOCH = -1;

    /** The errors that go to the leader; after any other error the proposal is sent again. */
    private static final Set<ErrorCode> FINAL = EnumSet.of(
            ErrorCode.NONE,
            ErrorCode.OPERATION_NOT_ATTEMPTED,
            ErrorCode.INELIGIBLE_REPLICA,
            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
            ErrorCode.UNKNOWN_TOPIC_ID,
            ErrorCode.FENCED_LEADER_EPOCH,
            ErrorCode.INVALID_UPDATE_VERSION,
            ErrorCode.INVALID_REQUEST,
            ErrorCode.NEW_LEADER_ELECTED);

    private static final Logger LOG = LoggerFactory.getLogger(IsrRequests.class);

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final BooleanSupplier hasTopicIds;
    private final ControllerChannel controller;
    private final Loop loop;
    private Map<Key, PendingProposal> waiting = new LinkedHashMap<>();
    private boolean busy;

    private record Topic(String name, Uuid id) {}

    private record Key(Topic topic, int partition) {}

    private record PendingProposal(IsrProposal proposal, Consumer<IsrResult> callback) {}

    /**
     * @param brokerEpoch of this broker's registration; read on the loop
     * @param hasTopicIds whether the controller sends topic ids; read on the loop
     * @param loop the controller loop
     */
    public IsrRequests(
            int brokerId,
            LongSupplier brokerEpoch,
            BooleanSupplier hasTopicIds,
            ControllerChannel controller,
            Loop loop) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.hasTopicIds = hasTopicIds;
        this.controller = controller;
        this.loop = loop;
    }

    @Override
    public void propose(TopicPartition partition, Uuid topicId, IsrProposal proposal, Consumer<IsrResult> callback) {
        loop.run(() -> {
            PendingProposal replaced = waiting.put(
                    new Key(new Topic(partition.topic(), topicId), partition.partition()),
                    new PendingProposal(proposal, callback));
            if (replaced != null) {
                // A leader waits for its own proposals, so this one belongs to an earlier leader epoch of the same
                // partition.
                replaced.callback().accept(IsrResult.refused(ErrorCode.OPERATION_NOT_ATTEMPTED));
            }
            sendNext();
        });
    }

    private void sendNext() {
        if (busy || waiting.isEmpty()) {
            return;
        }
        busy = true;
        Map<Key, PendingProposal> batch = waiting;
        waiting = new LinkedHashMap<>();
        boolean byId = hasTopicIds.getAsBoolean()
                && batch.keySet().stream().noneMatch(key -> key.topic().id().equals(Uuid.ZERO));
        ApiKey api = ApiKey.ALTER_PARTITION;
        controller.send(
                new ControllerCall(
                        api,
                        api.lowestVersion(),
                        byId ? api.highestVersion() : TopicData.TOPIC_ID_SINCE - 1,
                        version -> request(batch, version),
                        UNSUPPORTED),
                ControllerChannel.NO_TIMEOUT,
                answer -> onAnswer(batch, answer.orElseThrow()));
    }

    private AlterPartitionRequest request(Map<Key, PendingProposal> batch, int version) {
        Map<Topic, List<AlterPartitionRequest.PartitionData>> topics = new LinkedHashMap<>();
        batch.forEach((key, pending) -> topics.computeIfAbsent(key.topic(), topic -> new ArrayList<>())
                .add(partition(key.partition(), pending.proposal(), version)));
        List<TopicData> data = new ArrayList<>(topics.size());
        topics.forEach((topic, partitions) -> data.add(
                version < TopicData.TOPIC_ID_SINCE
                        ? new TopicData(topic.name(), Uuid.ZERO, partitions)
                        : new TopicData("", topic.id(), partitions)));
        return AlterPartitionRequest.builder()
                .brokerId(brokerId)
                .brokerEpoch(brokerEpoch.getAsLong())
                .topics(data)
                .build();
    }

    private static AlterPartitionRequest.PartitionData partition(int partition, IsrProposal proposal, int version) {
        AlterPartitionRequest.PartitionData.Builder data = AlterPartitionRequest.PartitionData.builder()
                .partitionIndex(partition)
                .leaderEpoch(proposal.leaderEpoch())
                .partitionEpoch(proposal.partitionEpoch());
        return version < AlterPartitionRequest.PartitionData.NEW_ISR_WITH_EPOCHS_SINCE
                ? data.newIsr(proposal.isr()).build()
                : data.newIsrWithEpochs(proposal.isr().stream()
                                .map(id -> new BrokerState(
                                        id, proposal.brokerEpochs().getOrDefault(id, UNKNOWN_BROKER_EPOCH)))
                                .toList())
                        .build();
    }

    private void onAnswer(Map<Key, PendingProposal> batch, ApiMessage answer) {
        AlterPartitionResponse response = (AlterPartitionResponse) answer;
        Map<Key, PartitionData> answers = new HashMap<>();
        if (response.errorCode() == ErrorCode.NONE.code()) {
            for (AlterPartitionResponse.TopicData topic : response.topics()) {
                Topic named = new Topic(topic.topicName(), topic.topicId());
                topic.partitions().forEach(data -> answers.put(new Key(named, data.partitionIndex()), data));
            }
        } else {
            LOG.debug("the controller refused AlterPartition: {}", ErrorCode.of(response.errorCode()));
        }
        boolean again = false;
        for (Map.Entry<Key, PendingProposal> entry : batch.entrySet()) {
            if (!tryComplete(entry.getValue(), find(answers, entry.getKey()))) {
                again = true;
                waiting.putIfAbsent(entry.getKey(), entry.getValue());
            }
        }
        if (again) {
            loop.schedule(ControllerChannel.RETRY_MS, this::finishRequest);
        } else {
            finishRequest();
        }
    }

    /** A response has either the id or the name of a topic. */
    private static @Nullable PartitionData find(Map<Key, PartitionData> answers, Key key) {
        PartitionData byId = answers.get(new Key(new Topic("", key.topic().id()), key.partition()));
        return byId != null ? byId : answers.get(new Key(new Topic(key.topic().name(), Uuid.ZERO), key.partition()));
    }

    private void finishRequest() {
        busy = false;
        sendNext();
    }

    /**
     * Passes the controller's result to the leader; false, to send the proposal again, without a result or after a
     * transient error.
     */
    private static boolean tryComplete(PendingProposal pending, @Nullable PartitionData data) {
        ErrorCode error = data == null ? ErrorCode.UNKNOWN_SERVER_ERROR : ErrorCode.of(data.errorCode());
        if (data == null || !FINAL.contains(error)) {
            return false;
        }
        pending.callback()
                .accept(new IsrResult(error, data.leaderId(), data.leaderEpoch(), data.isr(), data.partitionEpoch()));
        return true;
    }
}
