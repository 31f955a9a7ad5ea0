package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.active.Controller;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ControlledShutdownRequest;
import io.moldau.protocol.message.ControlledShutdownResponse;
import io.moldau.protocol.message.ControlledShutdownResponse.RemainingPartition;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Moves leadership away from a broker that is about to stop, if this broker is the controller. */
public final class ControlledShutdownHandler implements ApiHandler<ControlledShutdownRequest> {

    private final Controller controller;

    public ControlledShutdownHandler(Controller controller) {
        this.controller = controller;
    }

    @Override
    public void handle(Request request, ControlledShutdownRequest message) {
        answer(message, request::respond);
    }

    /** Answers once, on the controller's loop. */
    public void answer(ControlledShutdownRequest message, Consumer<? super ControlledShutdownResponse> respond) {
        controller.shutDownBroker(
                message.brokerId(), message.brokerEpoch(), answer -> respond.accept(response(answer)));
    }

    private static ControlledShutdownResponse response(Optional<Result<List<TopicPartition>>> answer) {
        List<TopicPartition> remaining = answer.map(Result::value).orElse(null);
        if (remaining == null) {
            ErrorCode error = answer.map(Result::error).orElse(ErrorCode.STALE_CONTROLLER_EPOCH);
            return ControlledShutdownResponse.builder().errorCode(error.code()).build();
        }
        return ControlledShutdownResponse.builder()
                .remainingPartitions(remaining.stream()
                        .map(partition -> new RemainingPartition(partition.topic(), partition.partition()))
                        .toList())
                .build();
    }
}
