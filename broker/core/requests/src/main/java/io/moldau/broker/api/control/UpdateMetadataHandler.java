package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.UpdateMetadataRequest;

/** Handles UpdateMetadata: the controller sends the live brokers, its own id, and the leaders of partitions. */
public final class UpdateMetadataHandler implements ApiHandler<UpdateMetadataRequest> {

    private final ControllerRequests controllerRequests;

    public UpdateMetadataHandler(ControllerRequests controllerRequests) {
        this.controllerRequests = controllerRequests;
    }

    @Override
    public void handle(Request request, UpdateMetadataRequest message) {
        controllerRequests.handle(message, request.header().apiVersion(), request::respond);
    }
}
