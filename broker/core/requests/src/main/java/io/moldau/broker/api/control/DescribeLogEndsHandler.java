package io.moldau.broker.api.control;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.control.ControllerRequests;
import io.moldau.broker.network.Request;
import io.moldau.protocol.message.DescribeLogEndsRequest;

/**
 * Handles DescribeLogEnds: the controller compares the logs of replicas that may all lack records. An API of
 * Moldau's own; Kafka's controllers have GetReplicaLogInfo, but not with ZooKeeper.
 */
public final class DescribeLogEndsHandler implements ApiHandler<DescribeLogEndsRequest> {

    private final ControllerRequests controllerRequests;

    public DescribeLogEndsHandler(ControllerRequests controllerRequests) {
        this.controllerRequests = controllerRequests;
    }

    @Override
    public void handle(Request request, DescribeLogEndsRequest message) {
        controllerRequests.handle(message, request::respond);
    }
}
