package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignablePartition;
import io.moldau.protocol.message.AlterPartitionReassignmentsRequest.ReassignableTopic;
import io.moldau.protocol.message.AlterPartitionReassignmentsResponse;
import io.moldau.protocol.message.DescribeElectionRequest;
import io.moldau.protocol.message.DescribeElectionResponse;
import io.moldau.protocol.message.ElectLeadersRequest;
import io.moldau.protocol.message.ElectLeadersRequest.TopicPartitions;
import io.moldau.protocol.message.ElectLeadersResponse;
import io.moldau.protocol.message.ListPartitionReassignmentsRequest;
import io.moldau.protocol.message.ListPartitionReassignmentsResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** {@link PartitionAdmin} over Kafka's protocol: every request goes to the controller. */
final class ClusterPartitions implements PartitionAdmin {

    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;

    private final RequestRouter router;

    ClusterPartitions(RequestRouter router) {
        this.router = router;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Reassignment>> reassignments() {
        ListPartitionReassignmentsRequest request = ListPartitionReassignmentsRequest.builder()
                .timeoutMs(router.timeoutMs())
                .build();
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        ListPartitionReassignmentsResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()))
                .thenApply(answer -> {
                    Map<TopicPartition, Reassignment> moving = new TreeMap<>();
                    answer.topics()
                            .forEach(topic -> topic.partitions()
                                    .forEach(each -> moving.put(
                                            new TopicPartition(topic.name(), each.partitionIndex()),
                                            new Reassignment(
                                                    each.replicas(), each.addingReplicas(), each.removingReplicas()))));
                    return moving;
                });
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> reassign(Map<TopicPartition, List<Integer>> targets) {
        return alter(targets);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> cancel(Collection<TopicPartition> partitions) {
        Map<TopicPartition, @Nullable List<Integer>> cancellations = new HashMap<>();
        partitions.forEach(partition -> cancellations.put(partition, null));
        return alter(cancellations);
    }

    private CompletableFuture<Map<TopicPartition, ApiException>> alter(
            Map<TopicPartition, ? extends @Nullable List<Integer>> targets) {
        AlterPartitionReassignmentsRequest request = AlterPartitionReassignmentsRequest.builder()
                .timeoutMs(router.timeoutMs())
                .topics(TopicPartition.byTopic(
                                targets.keySet(),
                                each -> new ReassignablePartition(each.partition(), targets.get(each)))
                        .entrySet()
                        .stream()
                        .map(topic -> new ReassignableTopic(topic.getKey(), topic.getValue()))
                        .toList())
                .build();
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        AlterPartitionReassignmentsResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode(), answer.errorMessage()))
                .thenApply(answer -> {
                    Map<TopicPartition, ApiException> errors = new TreeMap<>();
                    answer.responses()
                            .forEach(topic -> topic.partitions()
                                    .forEach(each -> addError(
                                            new TopicPartition(topic.name(), each.partitionIndex()),
                                            each.errorCode(),
                                            each.errorMessage(),
                                            errors)));
                    return errors;
                });
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ApiException>> elect(
            Collection<TopicPartition> partitions, boolean unclean) {
        ElectLeadersRequest request = ElectLeadersRequest.builder()
                .electionType(unclean ? UNCLEAN : PREFERRED)
                .topicPartitions(TopicPartition.byTopic(partitions, TopicPartition::partition).entrySet().stream()
                        .map(topic -> new TopicPartitions(topic.getKey(), topic.getValue()))
                        .toList())
                .timeoutMs(router.timeoutMs())
                .build();
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        ElectLeadersResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode()))
                .thenApply(answer -> {
                    Map<TopicPartition, ApiException> errors = new TreeMap<>();
                    answer.replicaElectionResults()
                            .forEach(topic -> topic.partitionResult()
                                    .forEach(each -> addError(
                                            new TopicPartition(topic.topic(), each.partitionId()),
                                            each.errorCode(),
                                            each.errorMessage(),
                                            errors)));
                    return errors;
                });
    }

    @Override
    public CompletableFuture<Map<TopicPartition, ElectionPlan>> planUncleanElection(
            Collection<TopicPartition> partitions) {
        DescribeElectionRequest request = new DescribeElectionRequest(
                TopicPartition.byTopic(partitions, TopicPartition::partition).entrySet().stream()
                        .map(topic -> new DescribeElectionRequest.ElectionTopic(topic.getKey(), topic.getValue()))
                        .toList());
        return router.sendToController(
                        request,
                        request.apiKey().highestVersion(),
                        DescribeElectionResponse.class,
                        answer -> ResponseErrors.check(answer.errorCode()))
                .thenApply(answer -> {
                    Map<TopicPartition, ElectionPlan> plans = new TreeMap<>();
                    Map<TopicPartition, ApiException> errors = new TreeMap<>();
                    for (DescribeElectionResponse.PlannedElection each : answer.partitions()) {
                        TopicPartition partition = new TopicPartition(each.topic(), each.partition());
                        addError(partition, each.errorCode(), each.errorMessage(), errors);
                        plans.put(
                                partition,
                                new ElectionPlan(
                                        each.leader(),
                                        errors.get(partition),
                                        each.candidates().stream()
                                                .map(ClusterPartitions::candidate)
                                                .toList()));
                    }
                    return plans;
                });
    }

    private static ElectionPlan.Candidate candidate(DescribeElectionResponse.ElectionCandidate replica) {
        ElectionPlan.Status[] known = ElectionPlan.Status.values();
        return new ElectionPlan.Candidate(
                replica.brokerId(),
                replica.status() >= 0 && replica.status() < known.length
                        ? known[replica.status()]
                        : ElectionPlan.Status.SILENT,
                replica.wasInSync(),
                replica.lastLeaderEpoch(),
                replica.endOffset(),
                replica.highWatermark());
    }

    private static void addError(
            TopicPartition partition, short code, @Nullable String message, Map<TopicPartition, ApiException> errors) {
        try {
            ResponseErrors.check(code, message);
        } catch (ApiException e) {
            errors.put(partition, e);
        }
    }
}
