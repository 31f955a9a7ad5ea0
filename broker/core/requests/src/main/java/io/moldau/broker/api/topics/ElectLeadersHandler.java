package io.moldau.broker.api.topics;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.metadata.MetadataCache;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.network.Request;
import io.moldau.controller.active.Controller;
import io.moldau.controller.policy.ElectionType;
import io.moldau.controller.policy.Result;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.ElectLeadersRequest;
import io.moldau.protocol.message.ElectLeadersRequest.TopicPartitions;
import io.moldau.protocol.message.ElectLeadersResponse;
import io.moldau.protocol.message.ElectLeadersResponse.PartitionResult;
import io.moldau.protocol.message.ElectLeadersResponse.ReplicaElectionResult;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Asks the controller to elect leaders, and answers when this broker's metadata has them or the request times out
 * (KIP-460).
 */
public final class ElectLeadersHandler implements ApiHandler<ElectLeadersRequest> {

    private final Controller controller;
    private final MetadataCache metadata;

    public ElectLeadersHandler(Controller controller, MetadataCache metadata) {
        this.controller = controller;
        this.metadata = metadata;
    }

    @Override
    public void handle(Request request, ElectLeadersRequest message) {
        answer(message, request::respond);
    }

    /**
     * Answers once, on the controller's loop. When the request is for all partitions, the response has only those where
     * an election took place or failed.
     */
    void answer(ElectLeadersRequest message, Consumer<ElectLeadersResponse> respond) {
        ElectionType choice = choice(message.electionType());
        Optional<List<TopicPartition>> partitions = Optional.ofNullable(message.topicPartitions())
                .map(topics -> topics.stream()
                        .flatMap(topic -> topic.partitions().stream()
                                .map(partition -> new TopicPartition(topic.topic(), partition)))
                        .toList());
        controller.electLeaders(choice, partitions, answer -> {
            if (answer.isEmpty()) {
                respond.accept(failed(message, ErrorCode.NOT_CONTROLLER));
                return;
            }
            Map<TopicPartition, Result<Integer>> results = answer.get();
            if (partitions.isEmpty()) {
                results.values().removeIf(result -> result.error() == ErrorCode.ELECTION_NOT_NEEDED);
            }
            metadata.await(
                    image -> results.entrySet().stream().allMatch(entry -> isKnown(image, entry)),
                    message.timeoutMs(),
                    shown -> respond.accept(response(results)));
        });
    }

    private static ElectionType choice(byte electionType) {
        return Stream.of(ElectionType.values())
                .filter(choice -> choice.id() == electionType)
                .findFirst()
                .orElseThrow(() -> new ApiException(ErrorCode.INVALID_REQUEST, "unknown type of election"));
    }

    /** An election counts even if this broker's metadata does not have its result when the request times out. */
    private static boolean isKnown(MetadataImage image, Map.Entry<TopicPartition, Result<Integer>> elected) {
        Integer leader = elected.getValue().value();
        PartitionMetadata known =
                image.partition(elected.getKey().topic(), elected.getKey().partition());
        return leader == null || (known != null && known.leader() == leader);
    }

    private static ElectLeadersResponse response(Map<TopicPartition, Result<Integer>> results) {
        Map<String, List<PartitionResult>> topics = new LinkedHashMap<>();
        results.forEach((key, result) -> topics.computeIfAbsent(key.topic(), name -> new ArrayList<>())
                .add(PartitionResult.builder()
                        .partitionId(key.partition())
                        .errorCode(result.error().code())
                        .errorMessage(result.message())
                        .build()));
        List<ReplicaElectionResult> elected = new ArrayList<>(topics.size());
        topics.forEach((topic, partitions) -> elected.add(new ReplicaElectionResult(topic, partitions)));
        return ElectLeadersResponse.builder().replicaElectionResults(elected).build();
    }

    @Override
    public ApiMessage failure(ElectLeadersRequest message, ApiException error) {
        return failed(message, error.error());
    }

    /** Sets the error for the request and for each partition: the first version has no field for the former. */
    private static ElectLeadersResponse failed(ElectLeadersRequest message, ErrorCode error) {
        List<TopicPartitions> requested = message.topicPartitions() == null ? List.of() : message.topicPartitions();
        return ElectLeadersResponse.builder()
                .errorCode(error.code())
                .replicaElectionResults(requested.stream()
                        .map(topic -> new ReplicaElectionResult(topic.topic(), failed(topic.partitions(), error)))
                        .toList())
                .build();
    }

    private static List<PartitionResult> failed(List<Integer> partitions, ErrorCode error) {
        return partitions.stream()
                .map(partition -> new PartitionResult(partition, error.code(), error.message()))
                .toList();
    }
}
