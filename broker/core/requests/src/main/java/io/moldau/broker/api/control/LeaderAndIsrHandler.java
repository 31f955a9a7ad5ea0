package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.LeaderAndIsrRequest;

/** Handles LeaderAndIsr: the controller sends the partitions that this broker leads or follows. */
public final class LeaderAndIsrHandler implements ApiHandler<LeaderAndIsrRequest> {

    private final ControllerRequests controllerRequests;

    public LeaderAndIsrHandler(ControllerRequests controllerRequests) {
        this.controllerRequests = controllerRequests;
    }

    @Override
    public void handle(Request request, LeaderAndIsrRequest message) {
        controllerRequests.handle(message, request.header().apiVersion(), request::respond);
    }
}
