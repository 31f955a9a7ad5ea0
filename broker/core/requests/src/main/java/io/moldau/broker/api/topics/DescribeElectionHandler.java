package io.moldau.broker.api.topics;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.controller.active.Controller;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.policy.UncleanElection;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeElectionRequest;
import io.moldau.protocol.message.DescribeElectionResponse;
import io.moldau.protocol.message.DescribeElectionResponse.ElectionCandidate;
import io.moldau.protocol.message.DescribeElectionResponse.PlannedElection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Answers DescribeElection: where the logs of partitions without a leader end, and which of them an unclean election
 * would choose. An API of Moldau's own, which only the controller answers.
 */
public final class DescribeElectionHandler implements ApiHandler<DescribeElectionRequest> {

    private final Controller controller;

    public DescribeElectionHandler(Controller controller) {
        this.controller = controller;
    }

    @Override
    public void handle(Request request, DescribeElectionRequest message) {
        List<TopicPartition> partitions = message.topics().stream()
                .flatMap(topic -> topic.partitions().stream().map(number -> new TopicPartition(topic.name(), number)))
                .toList();
        controller.describeElection(
                partitions,
                plans -> request.respond(plans.map(DescribeElectionHandler::response)
                        .orElseGet(() -> failed(ErrorCode.NOT_CONTROLLER))));
    }

    private static DescribeElectionResponse response(Map<TopicPartition, UncleanElection.Plan> plans) {
        List<PlannedElection> partitions = new ArrayList<>(plans.size());
        plans.forEach((key, plan) -> partitions.add(new PlannedElection(
                key.topic(),
                key.partition(),
                plan.leader().error().code(),
                plan.leader().message(),
                Objects.requireNonNullElse(plan.leader().value(), LeaderAndIsr.NO_LEADER),
                plan.candidates().stream()
                        .map(each -> new ElectionCandidate(
                                each.brokerId(),
                                each.status().id(),
                                each.wasInSync(),
                                each.log().lastLeaderEpoch(),
                                each.log().endOffset(),
                                each.log().highWatermark()))
                        .toList())));
        return DescribeElectionResponse.builder().partitions(partitions).build();
    }

    @Override
    public ApiMessage failure(DescribeElectionRequest message, ApiException error) {
        return failed(error.error());
    }

    private static DescribeElectionResponse failed(ErrorCode error) {
        return DescribeElectionResponse.builder().errorCode(error.code()).build();
    }
}
