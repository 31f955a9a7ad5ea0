package io.moldau.broker.metadata;

import io.moldau.config.Endpoint;
import io.moldau.config.HostPort;
import io.moldau.config.SecurityProtocol;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataEndpoint;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.IntTreePMap;

/**
 * The cluster's metadata as received from controllers: immutable, and cheap to change, as the next image shares the
 * unchanged parts.
 *
 * @param controllerId the controller that sent the last update, or -1 before the first
 * @param brokers the live brokers; their broker epochs are not part of UpdateMetadata and therefore -1
 * @param isComplete whether every topic of the cluster was received: before that, a topic that is missing here may
 *     exist
 */
public record MetadataImage(
        int controllerId,
        IntTreePMap<BrokerRegistration> brokers,
        HashPMap<String, TopicMetadata> topics,
        HashPMap<Uuid, String> topicNames,
        boolean isComplete) {

    /** Stands for the leader of a partition that is being deleted. */
    private static final int DURING_DELETE = -2;

    /** The image before the first update. */
    public static final MetadataImage EMPTY =
            new MetadataImage(-1, IntTreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty(), false);

    /** The topic with this name, or null. */
    public @Nullable TopicMetadata topic(String name) {
        return topics.get(name);
    }

    /** The topic with this id, or null. */
    public @Nullable TopicMetadata topic(Uuid id) {
        String name = topicNames.get(id);
        return name == null ? null : topics.get(name);
    }

    /** The name of the topic with this id; empty if none is known. */
    public String nameOf(Uuid id) {
        String name = topicNames.get(id);
        return name == null ? "" : name;
    }

    /** Whether the cluster may have this partition. */
    public boolean mayHave(TopicPartition partition) {
        return !isComplete || partition(partition.topic(), partition.partition()) != null;
    }

    /** The partition, or null. */
    public @Nullable PartitionMetadata partition(String topic, int partition) {
        TopicMetadata metadata = topics.get(topic);
        return metadata == null ? null : metadata.partition(partition);
    }

    /** This image, marked as complete. */
    MetadataImage asComplete() {
        return new MetadataImage(controllerId, brokers, topics, topicNames, true);
    }

    /** This image without a topic. */
    MetadataImage without(TopicMetadata topic) {
        return new MetadataImage(
                controllerId, brokers, topics.minus(topic.name()), topicNames.minus(topic.id()), isComplete);
    }

    /** The error for a topic that is not in this image. */
    public ErrorCode unknownTopicError() {
        return isComplete ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.LEADER_NOT_AVAILABLE;
    }

    /** The number of partitions; takes a step for each topic. */
    public int partitionCount() {
        return topics.values().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    /** The live brokers, and those that have a replica; takes a step for each partition. */
    public SortedSet<Integer> brokerIds() {
        SortedSet<Integer> ids = new TreeSet<>(brokers.keySet());
        topics.values()
                .forEach(topic -> topic.partitions().values().forEach(partition -> ids.addAll(partition.replicas())));
        return ids;
    }

    /** The address of a broker on a listener; null if the broker is not live or lacks the listener. */
    public @Nullable HostPort address(int broker, String listener) {
        BrokerRegistration live = brokers.get(broker);
        return live == null
                ? null
                : live.endpoint(listener).map(Endpoint::address).orElse(null);
    }

    /** Whether the controller lists this broker as live. */
    public boolean isLive(int brokerId) {
        return brokers.containsKey(brokerId);
    }

    /** This image with the topic ids of a LeaderAndIsr request. */
    MetadataImage withIds(LeaderAndIsrRequest request) {
        HashPMap<Uuid, String> names = topicNames;
        for (LeaderAndIsrTopicState topic : request.topicStates()) {
            if (!topic.topicId().equals(Uuid.ZERO)) {
                names = names.plus(topic.topicId(), topic.topicName());
            }
        }
        return new MetadataImage(controllerId, brokers, topics, names, isComplete);
    }

    /** This image with the new leaders of a LeaderAndIsr request, for known partitions that other brokers lead. */
    MetadataImage withOtherLeaders(LeaderAndIsrRequest request, int brokerId) {
        HashPMap<String, TopicMetadata> next = topics;
        for (LeaderAndIsrTopicState state : request.topicStates()) {
            TopicMetadata topic = next.get(state.topicName());
            if (topic != null && topic.id().equals(state.topicId())) {
                next = next.plus(topic.name(), topic.ledByOthers(state.partitionStates(), brokerId));
            }
        }
        return new MetadataImage(controllerId, brokers, next, topicNames, isComplete);
    }

    /**
     * This image after an UpdateMetadata request: the request replaces the live brokers as a whole and merges
     * partitions; a partition whose leader is -2 is removed, with its topic if it was the last.
     */
    MetadataImage with(UpdateMetadataRequest request) {
        IntTreePMap<BrokerRegistration> live = IntTreePMap.empty();
        for (UpdateMetadataBroker broker : request.liveBrokers()) {
            live = live.plus(broker.id(), registration(broker));
        }
        HashPMap<String, TopicMetadata> nextTopics = topics;
        HashPMap<Uuid, String> nextNames = topicNames;
        // Many partitions have the same brokers, and share their lists.
        Map<List<Integer>, List<Integer>> lists = new HashMap<>();
        for (UpdateMetadataTopicState state : request.topicStates()) {
            TopicMetadata before = nextTopics.get(state.topicName());
            TopicMetadata after = merge(before, state, lists);
            if (before != null && !before.id().equals(after.id())) {
                nextNames = nextNames.minus(before.id());
            }
            if (after.partitions().isEmpty()) {
                nextTopics = nextTopics.minus(after.name());
                nextNames = nextNames.minus(after.id());
            } else {
                nextTopics = nextTopics.plus(after.name(), after);
                nextNames = after.id().equals(Uuid.ZERO) ? nextNames : nextNames.plus(after.id(), after.name());
            }
        }
        return new MetadataImage(request.controllerId(), live, nextTopics, nextNames, isComplete);
    }

    /** A topic with another id is a different topic and inherits nothing. */
    private static TopicMetadata merge(
            @Nullable TopicMetadata before, UpdateMetadataTopicState state, Map<List<Integer>, List<Integer>> lists) {
        IntTreePMap<PartitionMetadata> partitions =
                before == null || !before.mayHave(state.topicId()) ? IntTreePMap.empty() : before.partitions();
        boolean isSame = before != null
                && before.id().equals(state.topicId())
                && !before.id().equals(Uuid.ZERO);
        for (UpdateMetadataPartitionState partition : state.partitionStates()) {
            if (isSame && isOutdated(partitions.get(partition.partitionIndex()), partition)) {
                continue;
            }
            partitions = partition.leader() == DURING_DELETE
                    ? partitions.minus(partition.partitionIndex())
                    : partitions.plus(
                            partition.partitionIndex(),
                            PartitionMetadata.of(
                                    partition,
                                    lists.computeIfAbsent(partition.replicas(), List::copyOf),
                                    lists.computeIfAbsent(partition.isr(), List::copyOf)));
        }
        return new TopicMetadata(state.topicName(), state.topicId(), partitions, state.znodeVersion());
    }

    /**
     * Whether a newer request was applied before this one: a request may arrive late on a connection that the
     * controller has already replaced. Without topic ids, a lower leader epoch may be that of a recreated topic.
     */
    private static boolean isOutdated(@Nullable PartitionMetadata known, UpdateMetadataPartitionState update) {
        return known != null && update.leader() != DURING_DELETE && update.leaderEpoch() < known.leaderEpoch();
    }

    private static BrokerRegistration registration(UpdateMetadataBroker broker) {
        List<Endpoint> endpoints = new ArrayList<>(broker.endpoints().size());
        for (UpdateMetadataEndpoint endpoint : broker.endpoints()) {
            SecurityProtocol protocol = protocol(endpoint.securityProtocol());
            if (protocol != null) {
                endpoints.add(new Endpoint(endpoint.listener(), protocol, endpoint.host(), endpoint.port()));
            }
        }
        return new BrokerRegistration(broker.id(), -1, endpoints, broker.rack());
    }

    /** Null for an unknown protocol; the image leaves its listeners out. */
    private static @Nullable SecurityProtocol protocol(short id) {
        for (SecurityProtocol protocol : SecurityProtocol.values()) {
            if (protocol.id() == id) {
                return protocol;
            }
        }
        return null;
    }
}
