package io.moldau.controller.publish;

import io.moldau.controller.cluster.BrokerLists;
import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.LeaderAndIsr;
import io.moldau.controller.cluster.LeaderRecoveryState;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.DescribeLogEndsRequest;
import io.moldau.protocol.message.DescribeLogEndsRequest.LogEndTopic;
import io.moldau.protocol.message.LeaderAndIsrRequest;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrLiveLeader;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.StopReplicaRequest;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaPartitionState;
import io.moldau.protocol.message.StopReplicaRequest.StopReplicaTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataBroker;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataEndpoint;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/** Builds the requests to brokers from one image. A broker builds the same parts from a fact. */
public final class BrokerMessages {

    /** The leader, and the leader epoch, of a partition that is being deleted. */
    static final int DURING_DELETE = -2;

    private final ClusterImage image;
    private final String brokerListener;

    /** @param brokerListener the inter-broker listener */
    BrokerMessages(ClusterImage image, String brokerListener) {
        this.image = image;
        this.brokerListener = brokerListener;
    }

    /** The role of a broker in a partition that has a leader and ISR. */
    public static LeaderAndIsrPartitionState role(int brokerId, PartitionImage partition, boolean isNew) {
        LeaderAndIsr state = leadership(partition);
        return LeaderAndIsrPartitionState.builder()
                .partitionIndex(partition.partition())
                .controllerEpoch(state.controllerEpoch())
                .leader(state.leader())
                .leaderEpoch(state.leaderEpoch())
                .isr(state.isr())
                .partitionEpoch(state.partitionEpoch())
                .replicas(partition.replicas())
                .addingReplicas(partition.assignment().adding())
                .removingReplicas(partition.assignment().removing())
                .isNew(isNew || isJoining(brokerId, partition, state))
                .leaderRecoveryState(state.recoveryState().id())
                .uncleanEpoch(state.uncleanEpoch())
                .restartEpoch(state.restartEpoch())
                .build();
    }

    LeaderAndIsrRequest leaderAndIsr(BrokerRegistration to, List<LeaderAndIsrTopicState> topics) {
        Set<Integer> leaderIds = new HashSet<>();
        topics.forEach(topic -> topic.partitionStates().forEach(state -> leaderIds.add(state.leader())));
        List<LeaderAndIsrLiveLeader> leaders = new ArrayList<>();
        for (BrokerRegistration leader : image.brokers().values()) {
            if (leaderIds.contains(leader.id())) {
                leader.endpoint(brokerListener)
                        .ifPresent(endpoint -> leaders.add(LeaderAndIsrLiveLeader.builder()
                                .brokerId(leader.id())
                                .hostName(endpoint.host())
                                .port(endpoint.port())
                                .build()));
            }
        }
        return LeaderAndIsrRequest.builder()
                .controllerId(image.controllerId())
                .controllerEpoch(image.controllerEpoch())
                .brokerEpoch(to.epoch())
                .topicStates(topics)
                .liveLeaders(leaders)
                .build();
    }

    /**
     * Whether a running reassignment adds this replica and it was never in sync: then the broker may create its log
     * even if a log directory failed.
     */
    private static boolean isJoining(int brokerId, PartitionImage partition, LeaderAndIsr state) {
        return partition.assignment().adding().contains(brokerId)
                && !state.isr().contains(brokerId);
    }

    /** The live brokers, the controller, and the state of some partitions. */
    UpdateMetadataRequest updateMetadata(BrokerRegistration to, List<UpdateMetadataTopicState> topics) {
        return UpdateMetadataRequest.builder()
                .controllerId(image.controllerId())
                .controllerEpoch(image.controllerEpoch())
                .brokerEpoch(to.epoch())
                .topicStates(topics)
                .liveBrokers(image.brokers().values().stream()
                        .map(BrokerMessages::liveBroker)
                        .toList())
                .build();
    }

    /** A builder with the content of a request that a Moldau controller has made, without its fact; it asks for no digest. */
    public static UpdateMetadataRequest.Builder copyOf(UpdateMetadataRequest request) {
        return UpdateMetadataRequest.builder()
                .controllerId(request.controllerId())
                .controllerEpoch(request.controllerEpoch())
                .brokerEpoch(request.brokerEpoch())
                .topicStates(request.topicStates())
                .liveBrokers(request.liveBrokers())
                .sequence(request.sequence())
                .firstSequence(request.firstSequence());
    }

    /** A builder with the content of a request that this controller has made. */
    static LeaderAndIsrRequest.Builder copyOf(LeaderAndIsrRequest request) {
        return LeaderAndIsrRequest.builder()
                .controllerId(request.controllerId())
                .controllerEpoch(request.controllerEpoch())
                .brokerEpoch(request.brokerEpoch())
                .topicStates(request.topicStates())
                .liveLeaders(request.liveLeaders());
    }

    /** UpdateMetadata or LeaderAndIsr without any partition; another request as it is. */
    static ApiMessage withoutTopics(ApiMessage request) {
        if (request instanceof UpdateMetadataRequest update) {
            return copyOf(update).topicStates(List.of()).build();
        }
        return request instanceof LeaderAndIsrRequest roles
                ? copyOf(roles).topicStates(List.of()).build()
                : request;
    }

    /** Stops the broker's replicas of a topic that is being deleted, and with {@code delete} deletes their logs. */
    StopReplicaRequest deleteReplicas(BrokerRegistration to, TopicImage topic, boolean delete) {
        List<StopReplicaPartitionState> states = topic.partitions().values().stream()
                .filter(partition -> partition.replicas().contains(to.id()))
                .map(partition -> stop(partition.partition(), DURING_DELETE, delete))
                .toList();
        return stopReplicas(to, List.of(new StopReplicaTopicState(topic.name(), states)));
    }

    /** Stops the broker's replicas of some partitions, and with {@code delete} deletes their logs. */
    StopReplicaRequest stopReplicas(BrokerRegistration to, Collection<TopicPartition> partitions, boolean delete) {
        Map<String, List<StopReplicaPartitionState>> byTopic = new TreeMap<>();
        for (TopicPartition key : partitions) {
            byTopic.computeIfAbsent(key.topic(), t -> new ArrayList<>())
                    .add(stop(key.partition(), leadership(partition(key)).leaderEpoch(), delete));
        }
        List<StopReplicaTopicState> topics = new ArrayList<>(byTopic.size());
        byTopic.forEach((topic, states) -> topics.add(new StopReplicaTopicState(topic, states)));
        return stopReplicas(to, topics);
    }

    /** Asks where the logs of some partitions end. */
    DescribeLogEndsRequest describeLogEnds(BrokerRegistration to, Collection<TopicPartition> partitions) {
        return new DescribeLogEndsRequest(image.controllerEpoch(), to.epoch(), logEndTopics(partitions));
    }

    static List<LogEndTopic> logEndTopics(Collection<TopicPartition> partitions) {
        return TopicPartition.byTopic(partitions, TopicPartition::partition).entrySet().stream()
                .map(topic -> new LogEndTopic(topic.getKey(), topic.getValue()))
                .toList();
    }

    private StopReplicaRequest stopReplicas(BrokerRegistration to, List<StopReplicaTopicState> topics) {
        return StopReplicaRequest.builder()
                .controllerId(image.controllerId())
                .controllerEpoch(image.controllerEpoch())
                .brokerEpoch(to.epoch())
                .topicStates(topics)
                .build();
    }

    private static StopReplicaPartitionState stop(int partition, int leaderEpoch, boolean delete) {
        return StopReplicaPartitionState.builder()
                .partitionIndex(partition)
                .leaderEpoch(leaderEpoch)
                .deletePartition(delete)
                .build();
    }

    /** The state of a partition that has a leader and ISR, which is the same for every broker. */
    UpdateMetadataPartitionState metadataState(String topic, PartitionImage partition, boolean deleting) {
        return metadataState(partition, deleting, image.canServe(topic, partition.partition()));
    }

    /** The same, given the brokers whose replicas are online. */
    public static UpdateMetadataPartitionState metadataState(
            PartitionImage partition, boolean deleting, IntPredicate online) {
        LeaderAndIsr state = leadership(partition);
        return UpdateMetadataPartitionState.builder()
                .partitionIndex(partition.partition())
                .controllerEpoch(state.controllerEpoch())
                .leader(deleting ? DURING_DELETE : state.leader())
                .leaderEpoch(deleting ? DURING_DELETE : state.leaderEpoch())
                .isr(state.isr())
                .zkVersion(state.partitionEpoch())
                .uncleanEpoch(state.uncleanEpoch())
                .restartEpoch(state.restartEpoch())
                .isRecovering(state.recoveryState() == LeaderRecoveryState.RECOVERING)
                .lastInSync(state.lastInSync())
                .addingReplicas(partition.assignment().adding())
                .removingReplicas(partition.assignment().removing())
                .replicas(partition.replicas())
                .offlineReplicas(BrokerLists.filter(partition.replicas(), online.negate()))
                .build();
    }

    private static UpdateMetadataBroker liveBroker(BrokerRegistration broker) {
        return UpdateMetadataBroker.builder()
                .id(broker.id())
                .rack(broker.rack())
                .endpoints(broker.endpoints().stream()
                        .map(endpoint -> UpdateMetadataEndpoint.builder()
                                .host(endpoint.host())
                                .port(endpoint.port())
                                .listener(endpoint.listener())
                                .securityProtocol(endpoint.security().id())
                                .build())
                        .toList())
                .build();
    }

    private TopicImage topic(String name) {
        TopicImage topic = image.topic(name);
        if (topic == null) {
            throw new IllegalStateException("request about unknown topic " + name);
        }
        return topic;
    }

    private PartitionImage partition(TopicPartition key) {
        PartitionImage partition = topic(key.topic()).partition(key.partition());
        if (partition == null) {
            throw new IllegalStateException("request about unknown partition " + key);
        }
        return partition;
    }

    private static LeaderAndIsr leadership(PartitionImage partition) {
        LeaderAndIsr leadership = partition.leadership();
        if (leadership == null) {
            throw new IllegalStateException(
                    "request about partition " + partition.partition() + ", which never had a leader");
        }
        return leadership;
    }
}
