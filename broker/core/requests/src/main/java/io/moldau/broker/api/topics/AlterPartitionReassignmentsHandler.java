package io.moldau.broker.api.topics;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.active.Controller;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.moldau.protocol.message.AlterPartitionReassignmentsResponse;
import io.moldau.protocol.message.AlterPartitionReassignmentsResponse.ReassignablePartitionResponse;
import io.moldau.protocol.message.AlterPartitionReassignmentsResponse.ReassignableTopicResponse;
import io.moldau.protocol.message.ApiMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks the controller to start or cancel reassignments of partitions, and answers when they have started (KIP-455). */
public final class AlterPartitionReassignmentsHandler implements ApiHandler<AlterPartitionReassignmentsRequest> {

    private final Controller controller;

    public AlterPartitionReassignmentsHandler(Controller controller) {
        this.controller = controller;
    }

    @Override
    public void handle(Request request, AlterPartitionReassignmentsRequest message) {
        answer(message, request::respond);
    }

    /** Answers once, on the controller's loop. */
    void answer(AlterPartitionReassignmentsRequest message, Consumer<AlterPartitionReassignmentsResponse> respond) {
        Map<TopicPartition, Optional<List<Integer>>> targets = new LinkedHashMap<>();
        for (ReassignableTopic topic : message.topics()) {
            for (ReassignablePartition partition : topic.partitions()) {
                TopicPartition key = new TopicPartition(topic.name(), partition.partitionIndex());
                Optional<List<Integer>> target = Optional.ofNullable(partition.replicas());
                if (targets.put(key, target) != null) {
                    throw new ApiException(ErrorCode.INVALID_REQUEST, "the request names a partition twice");
                }
            }
        }
        controller.reassign(
                targets,
                message.allowReplicationFactorChange(),
                answer -> respond.accept(answer.map(results -> response(message, results))
                        .orElseGet(() -> failed(message, ErrorCode.NOT_CONTROLLER))));
    }

    private static AlterPartitionReassignmentsResponse response(
            AlterPartitionReassignmentsRequest message, Map<TopicPartition, Result<Boolean>> results) {
        Map<String, List<ReassignablePartitionResponse>> topics = new LinkedHashMap<>();
        results.forEach((key, result) -> topics.computeIfAbsent(key.topic(), name -> new ArrayList<>())
                .add(ReassignablePartitionResponse.builder()
                        .partitionIndex(key.partition())
                        .errorCode(result.error().code())
                        .errorMessage(result.message())
                        .build()));
        List<ReassignableTopicResponse> responses = new ArrayList<>(topics.size());
        topics.forEach((name, partitions) -> responses.add(new ReassignableTopicResponse(name, partitions)));
        return AlterPartitionReassignmentsResponse.builder()
                .allowReplicationFactorChange(message.allowReplicationFactorChange())
                .responses(responses)
                .build();
    }

    @Override
    public ApiMessage failure(AlterPartitionReassignmentsRequest message, ApiException error) {
        return failed(message, error.error());
    }

    /** Names each partition: Kafka's admin client reports the error only for those in the response. */
    private static AlterPartitionReassignmentsResponse failed(
            AlterPartitionReassignmentsRequest message, ErrorCode error) {
        List<ReassignableTopicResponse> topics = new ArrayList<>();
        for (ReassignableTopic topic : message.topics()) {
            topics.add(new ReassignableTopicResponse(
                    topic.name(),
                    topic.partitions().stream()
                            .map(partition ->
                                    new ReassignablePartitionResponse(partition.partitionIndex(), error.code(), null))
                            .toList()));
        }
        return AlterPartitionReassignmentsResponse.builder()
                .errorCode(error.code())
                .errorMessage(error.message())
                .responses(topics)
                .build();
    }
}
