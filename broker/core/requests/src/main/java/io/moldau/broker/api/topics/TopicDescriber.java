package io.moldau.broker.api.topics;

import io.moldau.broker.coordinator.topics.InternalTopics;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.metadata.PartitionMetadata;
import io.moldau.broker.metadata.TopicMetadata;
import io.moldau.controller.cluster.BrokerLists;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.MetadataResponse.MetadataResponsePartition;
import io.moldau.protocol.message.MetadataResponse.MetadataResponseTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/** Describes the topics of one metadata image to the clients of one listener, for one version of Metadata. */
final class TopicDescriber {

    /** Before this version there was no error for a live leader without the client's listener. */
    private static final int FIRST_VERSION_WITH_LISTENER_ERROR = 6;

    private final MetadataImage image;
    private final Function<Integer, Boolean> hasListener;
    private final Map<Integer, Boolean> reachable = new HashMap<>();
    private final int version;
    private final ToIntFunction<String> operations;

    /** @param operations the client's authorized operations on a topic */
    TopicDescriber(MetadataImage image, String listener, int version, ToIntFunction<String> operations) {
        this.image = image;
        this.hasListener = id -> image.address(id, listener) != null;
        this.version = version;
        this.operations = operations;
    }

    MetadataResponseTopic describe(TopicMetadata topic) {
        return MetadataResponseTopic.builder()
                .name(topic.name())
                .topicId(topic.id())
                .isInternal(InternalTopics.contains(topic.name()))
                .topicAuthorizedOperations(operations.applyAsInt(topic.name()))
                .partitions(
                        topic.partitions().values().stream().map(this::describe).toList())
                .build();
    }

    MetadataResponsePartition describe(PartitionMetadata partition) {
        ErrorCode error = leaderError(partition);
        boolean reachable = error == ErrorCode.NONE;
        List<Integer> replicas = partition.replicas();
        List<Integer> isr = partition.isr();
        if (version == 0) {
            // Clients of the first version cannot handle a replica that is not among the brokers.
            replicas = replicas.stream().filter(this::isReachable).toList();
            isr = isr.stream().filter(this::isReachable).toList();
            if (reachable && replicas.size() < partition.replicas().size()) {
                error = ErrorCode.REPLICA_NOT_AVAILABLE;
            }
        }
        return MetadataResponsePartition.builder()
                .errorCode(error.code())
                .partitionIndex(partition.partition())
                .leaderId(reachable ? partition.leader() : -1)
                .leaderEpoch(partition.leaderEpoch())
                .replicaNodes(replicas)
                .isrNodes(isr)
                .offlineReplicas(BrokerLists.filter(
                        partition.replicas(),
                        id -> !isReachable(id) || partition.offlineReplicas().contains(id)))
                .build();
    }

    /** A leader that clients cannot reach is not named: they would try to connect again and again. */
    private ErrorCode leaderError(PartitionMetadata partition) {
        if (!partition.hasLeader() || !image.isLive(partition.leader())) {
            return ErrorCode.LEADER_NOT_AVAILABLE;
        } else if (isReachable(partition.leader())) {
            return ErrorCode.NONE;
        }
        return version >= FIRST_VERSION_WITH_LISTENER_ERROR
                ? ErrorCode.LISTENER_NOT_FOUND
                : ErrorCode.LEADER_NOT_AVAILABLE;
    }

    private boolean isReachable(int brokerId) {
        return reachable.computeIfAbsent(brokerId, hasListener);
    }
}
