package io.moldau.broker.control;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.LeaderAndIsrResponse;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrPartitionError;
import io.moldau.protocol.message.LeaderAndIsrResponse.LeaderAndIsrTopicError;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaPartitionState;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaPartitionV0;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataEndpoint;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Translates the requests of a Kafka controller with an older {@code inter.broker.protocol.version} into the layout of
 * the latest version, which is the only one that the rest of the broker knows. Stateless.
 */
final class OlderLayouts {
    private static final int NO_EPOCH = -1;

    private OlderLayouts() {}

    /**
     * The request in the latest layout. Topic ids that its version lacks are zero.
     *
     * @param image with all earlier requests of the controller applied
     */
    static ApiMessage request(ApiMessage request, int version, MetadataImage image) {
        if (request instanceof LeaderAndIsrRequest roles && version < LeaderAndIsrRequest.TOPIC_STATES_SINCE) {
            return grouped(roles);
        } else if (request instanceof UpdateMetadataRequest update
                && version < UpdateMetadataRequest.TOPIC_STATES_SINCE) {
            return grouped(update, version);
        } else if (request instanceof StopReplicaRequest stop && version < StopReplicaRequest.TOPIC_STATES_SINCE) {
            return withEpochs(stop, image);
        }
        return request;
    }

    /**
     * The response in the layout of {@code version}.
     *
     * @param request in the latest layout; the topics of the response are in its order
     */
    static ApiMessage response(ApiMessage request, ApiMessage response, int version) {
        if (!(request instanceof LeaderAndIsrRequest roles
                && response instanceof LeaderAndIsrResponse answer
                && version < LeaderAndIsrResponse.TOPICS_SINCE)) {
            return response;
        }
        List<LeaderAndIsrPartitionError> errors = new ArrayList<>();
        for (int i = 0; i < answer.topics().size(); i++) {
            LeaderAndIsrTopicError topic = answer.topics().get(i);
            String name = roles.topicStates().get(i).topicName();
            topic.partitionErrors()
                    .forEach(error -> errors.add(
                            new LeaderAndIsrPartitionError(name, error.partitionIndex(), error.errorCode())));
        }
        return LeaderAndIsrResponse.builder()
                .errorCode(answer.errorCode())
                .partitionErrors(errors)
                .build();
    }

    private static LeaderAndIsrRequest grouped(LeaderAndIsrRequest request) {
        return LeaderAndIsrRequest.builder()
                .controllerId(request.controllerId())
                .controllerEpoch(request.controllerEpoch())
                .topicStates(byTopic(
                        request.ungroupedPartitionStates(),
                        LeaderAndIsrPartitionState::topicName,
                        (name, states) -> new LeaderAndIsrTopicState(name, Uuid.ZERO, states)))
                .liveLeaders(request.liveLeaders())
                .build();
    }

    private static UpdateMetadataRequest grouped(UpdateMetadataRequest request, int version) {
        return UpdateMetadataRequest.builder()
                .controllerId(request.controllerId())
                .controllerEpoch(request.controllerEpoch())
                .topicStates(byTopic(
                        request.ungroupedPartitionStates(),
                        UpdateMetadataPartitionState::topicName,
                        (name, states) ->
                                new UpdateMetadataTopicState(name, Uuid.ZERO, states, TopicMetadata.UNKNOWN_VERSION)))
                .liveBrokers(request.liveBrokers().stream()
                        .map(broker -> version < UpdateMetadataEndpoint.LISTENER_SINCE
                                ? withListeners(broker, version)
                                : broker)
                        .toList())
                .build();
    }

    /** A listener without a name has that of its protocol, and the first version knows plaintext only. */
    private static UpdateMetadataBroker withListeners(UpdateMetadataBroker broker, int version) {
        List<UpdateMetadataEndpoint> unnamed = version < UpdateMetadataBroker.ENDPOINTS_SINCE
                ? List.of(new UpdateMetadataEndpoint(
                        broker.v0Port(), broker.v0Host(), "", SecurityProtocol.PLAINTEXT.id()))
                : broker.endpoints();
        List<UpdateMetadataEndpoint> named = unnamed.stream()
                .flatMap(endpoint -> Arrays.stream(SecurityProtocol.values())
                        .filter(protocol -> protocol.id() == endpoint.securityProtocol())
                        .map(protocol -> new UpdateMetadataEndpoint(
                                endpoint.port(), endpoint.host(), protocol.name(), protocol.id())))
                .toList();
        return UpdateMetadataBroker.builder()
                .id(broker.id())
                .rack(broker.rack())
                .endpoints(named)
                .build();
    }

    /**
     * A controller sends UpdateMetadata before StopReplica, so the image has the leader epoch that a later version
     * would state. It has none for a partition that is being deleted.
     */
    private static StopReplicaRequest withEpochs(StopReplicaRequest request, MetadataImage image) {
        List<StopReplicaPartitionV0> partitions = new ArrayList<>(request.ungroupedPartitions());
        request.topics()
                .forEach(topic -> topic.partitionIndexes()
                        .forEach(number -> partitions.add(new StopReplicaPartitionV0(topic.name(), number))));
        Function<StopReplicaPartitionV0, StopReplicaPartitionState> state = partition -> {
            PartitionMetadata known = image.partition(partition.topicName(), partition.partitionIndex());
            return new StopReplicaPartitionState(
                    partition.partitionIndex(),
                    known == null ? NO_EPOCH : known.leaderEpoch(),
                    request.deletePartitions());
        };
        return StopReplicaRequest.builder()
                .controllerId(request.controllerId())
                .controllerEpoch(request.controllerEpoch())
                .brokerEpoch(request.brokerEpoch())
                .topicStates(byTopic(
                        partitions,
                        StopReplicaPartitionV0::topicName,
                        (name, own) -> new StopReplicaTopicState(
                                name, own.stream().map(state).toList())))
                .build();
    }

    private static <P, T> List<T> byTopic(
            List<P> partitions, Function<P, String> name, BiFunction<String, List<P>, T> topic) {
        Map<String, List<P>> grouped =
                partitions.stream().collect(Collectors.groupingBy(name, LinkedHashMap::new, Collectors.toList()));
        return grouped.entrySet().stream()
                .map(entry -> topic.apply(entry.getKey(), entry.getValue()))
                .toList();
    }
}
