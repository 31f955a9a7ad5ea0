package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.StopReplicaRequest;

/**
 * Handles StopReplica: the controller sends the replicas that this broker stops serving, and which of them to delete.
 */
public final class StopReplicaHandler implements ApiHandler<StopReplicaRequest> {

    private final ControllerRequests controllerRequests;

    public StopReplicaHandler(ControllerRequests controllerRequests) {
        this.controllerRequests = controllerRequests;
    }

    @Override
    public void handle(Request request, StopReplicaRequest message) {
        controllerRequests.handle(message, request.header().apiVersion(), request::respond);
    }
}
