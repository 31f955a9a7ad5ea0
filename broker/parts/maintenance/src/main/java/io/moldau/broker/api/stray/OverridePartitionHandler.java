package io.moldau.broker.api.stray;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.active.Controller;
import io.moldau.controller.policy.PartitionOverride;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.OverridePartitionRequest;
import io.moldau.protocol.message.OverridePartitionResponse;
import java.util.Objects;

/** Answers OverridePartition on the controller: takes a partition's leader away, or appoints one. Stateless. */
public final class OverridePartitionHandler implements ApiHandler<OverridePartitionRequest> {

    private final Controller controller;

    public OverridePartitionHandler(Controller controller) {
        this.controller = controller;
    }

    @Override
    public void handle(Request request, OverridePartitionRequest message) {
        var override = new PartitionOverride(
                new TopicPartition(message.topic(), message.partition()),
                message.topicId(),
                message.expectedLeaderEpoch(),
                message.replicas(),
                message.leader(),
                message.minLeaderEpoch());
        controller.overridePartition(
                override,
                answer -> request.respond(answer.map(OverridePartitionHandler::response)
                        .orElseGet(() -> failure(message, new ApiException(ErrorCode.NOT_CONTROLLER)))));
        request.parked();
    }

    private static ApiMessage response(Result<Integer> result) {
        return new OverridePartitionResponse(
                result.error().code(), result.message(), Objects.requireNonNullElse(result.value(), -1));
    }

    @Override
    public ApiMessage failure(OverridePartitionRequest message, ApiException error) {
        return new OverridePartitionResponse(error.error().code(), error.getMessage(), -1);
    }
}
