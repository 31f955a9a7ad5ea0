package io.moldau.controller.publish;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the requests that one delta requires, for each broker.
 *
 * <ul>
 *   <li>The replicas of a partition with a new leader or ISR receive LeaderAndIsr for it, and all brokers
 *       UpdateMetadata.
 *   <li>A new broker first receives UpdateMetadata for all partitions, since it answers clients from then on, and then
 *       LeaderAndIsr for all its replicas.
 *   <li>An ISR change that the leader proposed needs UpdateMetadata only.
 *   <li>A broker that is no longer a replica of a partition receives StopReplica with deletion for it.
 *   <li>A broker with a failed log directory receives LeaderAndIsr for all its replicas, and answers which of them are
 *       offline. All brokers then receive UpdateMetadata for these.
 *   <li>A broker in controlled shutdown receives StopReplica for all partitions that it does not lead, so that it stops
 *       fetching.
 *   <li>When the live brokers, their addresses or the controller change, all brokers receive UpdateMetadata, if need be without
 *       partitions. A new controller begins with such a request, because a broker follows only leaders that it knows.
 * </ul>
 *
 * Partitions that never had a leader are in no request.
 */
final class BrokerUpdates {

    /** One request and the broker that receives it. */
    record Message(BrokerRegistration broker, ApiMessage request) {}

    private final ClusterImage image;
    private final BrokerMessages messages;
    /** The partitions for which each broker receives LeaderAndIsr. */
    private final Map<Integer, NavigableSet<TopicPartition>> replicas = new TreeMap<>();

    private final NavigableSet<TopicPartition> changed = new TreeSet<>();
    private final NavigableSet<TopicPartition> fresh = new TreeSet<>();
    private final NavigableSet<Integer> appeared = new TreeSet<>();
    private final NavigableSet<Integer> withFailedDir = new TreeSet<>();
    private final NavigableSet<Integer> shuttingDown = new TreeSet<>();
    private final Map<Integer, NavigableSet<TopicPartition>> removed = new TreeMap<>();
    private boolean brokersChanged;

    private BrokerUpdates(ClusterImage image, String brokerListener) {
        this.image = image;
        this.messages = new BrokerMessages(image, brokerListener);
    }

    /**
     * The requests for {@code delta}, in the order in which the controller sends them.
     *
     * @param image after the delta
     */
    static List<Message> of(ClusterImage image, ClusterDelta delta, String brokerListener) {
        BrokerUpdates updates = new BrokerUpdates(image, brokerListener);
        delta.changes().forEach(updates::collect);
        updates.addAllReplicas();
        return updates.messages();
    }

    private void collect(ClusterChange change) {
        if (change instanceof ClusterChange.ControllerElected
                || change instanceof ClusterChange.BrokerGone
                || change instanceof ClusterChange.BrokerReaddressed) {
            brokersChanged = true;
        } else if (change instanceof ClusterChange.BrokerAppeared broker) {
            brokersChanged = true;
            appeared.add(broker.broker().id());
        } else if (change instanceof ClusterChange.BrokerShuttingDown broker) {
            shuttingDown.add(broker.brokerId());
        } else if (change instanceof ClusterChange.LogDirFailed failed) {
            withFailedDir.add(failed.brokerId());
        } else if (change instanceof ClusterChange.ReplicasReported reported) {
            reported.partitions().stream().filter(this::hasLeadership).forEach(changed::add);
        } else if (change instanceof ClusterChange.ReplicasRemoved old) {
            TopicPartition key = new TopicPartition(old.topic(), old.partition());
            old.brokers()
                    .forEach(id -> removed.computeIfAbsent(id, broker -> new TreeSet<>())
                            .add(key));
        } else if (change instanceof ClusterChange.IsrSet set) {
            set.partitions().forEach(partition -> changed.add(new TopicPartition(set.topic(), partition.partition())));
        } else if (change instanceof ClusterChange.TopicSet set) {
            collect(set.topic().name(), set.topic().partitions().values(), false);
        } else if (change instanceof ClusterChange.PartitionsSet set) {
            collect(set.topic(), set.partitions(), set.fresh());
        } else if (change instanceof ClusterChange.DeletionRequested requested) {
            TopicImage topic = image.topic(requested.topic());
            if (topic != null) {
                ledPartitions(topic).forEach(changed::add);
            }
        }
    }

    private void collect(String topic, Collection<PartitionImage> partitions, boolean isNew) {
        for (PartitionImage partition : partitions) {
            TopicPartition key = new TopicPartition(topic, partition.partition());
            if (hasLeadership(key) && partition.leadership() != null) {
                changed.add(key);
                if (isNew) {
                    fresh.add(key);
                }
                if (!image.deleting().contains(topic)) {
                    partition.replicas().forEach(replica -> addReplica(replica, key));
                }
            }
        }
    }

    /** A later change of the same delta may have deleted the topic again. */
    private boolean hasLeadership(TopicPartition key) {
        TopicImage topic = image.topic(key.topic());
        @Nullable PartitionImage partition = topic == null ? null : topic.partition(key.partition());
        return partition != null && partition.leadership() != null;
    }

    /** All replicas of brokers that are new, or have yet to report which replicas are offline. */
    private void addAllReplicas() {
        Set<Integer> brokers = new TreeSet<>(appeared);
        brokers.addAll(withFailedDir);
        if (brokers.isEmpty()) {
            return;
        }
        for (TopicImage topic : image.topics().values()) {
            if (image.deleting().contains(topic.name())) {
                continue;
            }
            for (PartitionImage partition : topic.partitions().values()) {
                if (partition.leadership() != null) {
                    TopicPartition key = new TopicPartition(topic.name(), partition.partition());
                    partition.replicas().stream()
                            .filter(brokers::contains)
                            .forEach(replica -> addReplica(replica, key));
                }
            }
        }
    }

    private void addReplica(int brokerId, TopicPartition key) {
        if (image.isLive(brokerId)) {
            replicas.computeIfAbsent(brokerId, id -> new TreeSet<>()).add(key);
        }
    }

    private List<Message> messages() {
        List<Message> result = new ArrayList<>();
        if (brokersChanged) {
            // First of all: a broker follows only leaders that it knows as live.
            for (BrokerRegistration broker : image.brokers().values()) {
                result.add(metadata(
                        broker, appeared.contains(broker.id()) ? messages.topicStates(everything()) : List.of()));
            }
        }
        for (BrokerRegistration broker : image.brokers().values()) {
            NavigableSet<TopicPartition> partitions = replicas.get(broker.id());
            if (partitions != null) {
                result.add(new Message(broker, messages.leaderAndIsr(broker, partitions, fresh)));
            }
        }
        List<UpdateMetadataTopicState> states = messages.topicStates(changed);
        for (BrokerRegistration broker : image.brokers().values()) {
            if (!changed.isEmpty() && !appeared.contains(broker.id())) {
                result.add(metadata(broker, states));
            }
        }
        removed.forEach((id, partitions) -> {
            BrokerRegistration broker = image.brokers().get(id);
            List<TopicPartition> present =
                    partitions.stream().filter(this::hasLeadership).toList();
            if (broker != null && !present.isEmpty()) {
                result.add(new Message(broker, messages.stopReplicas(broker, present, true)));
            }
        });
        for (int id : shuttingDown) {
            BrokerRegistration broker = image.brokers().get(id);
            List<TopicPartition> followed = broker == null ? List.of() : followedBy(id);
            if (broker != null && !followed.isEmpty()) {
                result.add(new Message(broker, messages.stopReplicas(broker, followed, false)));
            }
        }
        return result;
    }

    private List<TopicPartition> followedBy(int brokerId) {
        List<TopicPartition> followed = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            for (PartitionImage partition : topic.partitions().values()) {
                boolean isReplica =
                        partition.leadership() != null && partition.replicas().contains(brokerId);
                if (isReplica
                        && !partition.isLedBy(brokerId)
                        && !image.deleting().contains(topic.name())) {
                    followed.add(new TopicPartition(topic.name(), partition.partition()));
                }
            }
        }
        return followed;
    }

    private Message metadata(BrokerRegistration broker, List<UpdateMetadataTopicState> states) {
        return new Message(broker, messages.updateMetadata(broker, states));
    }

    private List<TopicPartition> everything() {
        return image.topics().values().stream()
                .flatMap(topic -> ledPartitions(topic).stream())
                .toList();
    }

    private static List<TopicPartition> ledPartitions(TopicImage topic) {
        return topic.partitions().values().stream()
                .filter(partition -> partition.leadership() != null)
                .map(partition -> new TopicPartition(topic.name(), partition.partition()))
                .toList();
    }
}
