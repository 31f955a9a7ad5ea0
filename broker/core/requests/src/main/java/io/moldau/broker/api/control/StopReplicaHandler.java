package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaResponse;

/**
 * Handles StopReplica: the controller sends the replicas that this broker stops serving, and which of them to delete.
 */
public final class StopReplicaHandler implements ApiHandler<StopReplicaRequest> {

    private final ControllerRequests controllerRequests;

    public StopReplicaHandler(ControllerRequests controllerRequests) {
        this.controllerRequests = controllerRequests;
    }

    @Override
    public ApiKey api() {
        return ApiKey.STOP_REPLICA;
    }

    @Override
    public void handle(Request request, StopReplicaRequest message) {
        controllerRequests.handle(message, request.header().apiVersion(), request::respond);
    }

    @Override
    public ApiMessage failure(StopReplicaRequest message, ApiException error) {
        return StopReplicaResponse.builder().errorCode(error.error().code()).build();
    }
}
