package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.active.Controller;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.policy.IsrChangeRequest;
import io.moldau.controller.policy.IsrChangeResult;
import io.moldau.controller.policy.Result;
import io.moldau.controller.policy.TopicReference;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.AlterPartitionRequest;
import io.moldau.protocol.message.AlterPartitionRequest.BrokerState;
import io.moldau.protocol.message.AlterPartitionResponse;
import io.moldau.protocol.message.AlterPartitionResponse.PartitionData;
import io.moldau.protocol.message.AlterPartitionResponse.TopicData;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes the ISR of partitions on request of their leaders, if this broker is the controller (KIP-497). */
public final class AlterPartitionHandler implements ApiHandler<AlterPartitionRequest> {

    private final Controller controller;

    public AlterPartitionHandler(Controller controller) {
        this.controller = controller;
    }

    @Override
    public void handle(Request request, AlterPartitionRequest message) {
        answer(message, request::respond);
    }

    /** Answers once, on the controller's loop. */
    public void answer(AlterPartitionRequest message, Consumer<? super AlterPartitionResponse> respond) {
        List<IsrChangeRequest> changes = new ArrayList<>();
        for (AlterPartitionRequest.TopicData topic : message.topics()) {
            topic.partitions().forEach(partition -> changes.add(change(topic, partition)));
        }
        controller.changeIsr(
                message.brokerId(),
                message.brokerEpoch(),
                changes,
                answer -> respond.accept(response(changes, answer)));
    }

    private static IsrChangeRequest change(
            AlterPartitionRequest.TopicData topic, AlterPartitionRequest.PartitionData partition) {
        List<Integer> isr = partition.newIsrWithEpochs().isEmpty()
                ? partition.newIsr()
                : partition.newIsrWithEpochs().stream()
                        .map(BrokerState::brokerId)
                        .toList();
        return new IsrChangeRequest(
                topic.topicName(),
                topic.topicId(),
                partition.partitionIndex(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                isr,
                brokerEpochs(partition),
                partition.leaderRecoveryState());
    }

    private static Map<Integer, Long> brokerEpochs(AlterPartitionRequest.PartitionData partition) {
        Map<Integer, Long> epochs = new HashMap<>();
        for (BrokerState member : partition.newIsrWithEpochs()) {
            if (member.brokerEpoch() >= 0) {
                epochs.put(member.brokerId(), member.brokerEpoch());
            }
        }
        return epochs;
    }

    static AlterPartitionResponse response(
            List<IsrChangeRequest> changes, Optional<Result<List<IsrChangeResult>>> answer) {
        List<IsrChangeResult> answers = answer.map(Result::value).orElse(null);
        if (answers == null) {
            ErrorCode error = answer.map(Result::error).orElse(ErrorCode.NOT_CONTROLLER);
            return AlterPartitionResponse.builder().errorCode(error.code()).build();
        }
        Map<TopicReference, List<PartitionData>> topics = new LinkedHashMap<>();
        for (int i = 0; i < changes.size(); i++) {
            if (answers.get(i).error() == ErrorCode.UNKNOWN_SERVER_ERROR) {
                // Every leader repeats a proposal that has no answer. Kafka 2.8 fails to repeat one with an error.
                continue;
            }
            topics.computeIfAbsent(
                            new TopicReference(
                                    changes.get(i).topicName(), changes.get(i).topicId()),
                            topic -> new ArrayList<>())
                    .add(partition(changes.get(i), answers.get(i)));
        }
        if (topics.isEmpty() && !changes.isEmpty()) {
            // With an error for the whole request the leader pauses first.
            return AlterPartitionResponse.builder()
                    .errorCode(ErrorCode.UNKNOWN_SERVER_ERROR.code())
                    .build();
        }
        List<TopicData> data = new ArrayList<>(topics.size());
        topics.forEach((topic, partitions) -> data.add(new TopicData(topic.name(), topic.id(), partitions)));
        return AlterPartitionResponse.builder().topics(data).build();
    }

    private static PartitionData partition(IsrChangeRequest change, IsrChangeResult answer) {
        PartitionData.Builder data = PartitionData.builder()
                .partitionIndex(change.partition())
                .errorCode(answer.error().code());
        LeaderAndIsr now = answer.leadership();
        return now == null
                ? data.build()
                : data.leaderId(now.leader())
                        .leaderEpoch(now.leaderEpoch())
                        .isr(now.isr())
                        .leaderRecoveryState(now.recoveryState().id())
                        .partitionEpoch(now.partitionEpoch())
                        .build();
    }
}
