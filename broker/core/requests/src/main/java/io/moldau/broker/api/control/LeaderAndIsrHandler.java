package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrResponse;

/** Handles LeaderAndIsr: the controller sends the partitions that this broker leads or follows. */
public final class LeaderAndIsrHandler implements ApiHandler<LeaderAndIsrRequest> {

    private final ControllerRequests controllerRequests;

    public LeaderAndIsrHandler(ControllerRequests controllerRequests) {
        this.controllerRequests = controllerRequests;
    }

    @Override
    public ApiKey api() {
        return ApiKey.LEADER_AND_ISR;
    }

    @Override
    public void handle(Request request, LeaderAndIsrRequest message) {
        controllerRequests.handle(message, request.header().apiVersion(), request::respond);
    }

    @Override
    public ApiMessage failure(LeaderAndIsrRequest message, ApiException error) {
        return LeaderAndIsrResponse.builder().errorCode(error.error().code()).build();
    }
}
