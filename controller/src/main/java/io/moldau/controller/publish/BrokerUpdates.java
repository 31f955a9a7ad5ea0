package io.moldau.controller.publish;

import io.moldau.controller.cluster.BrokerRegistration;
import io.moldau.controller.cluster.ClusterChange;
import io.moldau.controller.cluster.ClusterDelta;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.controller.cluster.PartitionImage;
import io.moldau.controller.cluster.TopicImage;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrPartitionState;
import io.moldau.protocol.message.LeaderAndIsrRequest.LeaderAndIsrTopicState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataPartitionState;
import io.moldau.protocol.message.UpdateMetadataRequest.UpdateMetadataTopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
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
 *   <li>When the live brokers or their addresses change, all brokers receive UpdateMetadata, if need be without
 *       partitions.
 * </ul>
 *
 * Partitions that never had a leader are in no request.
 */
final class BrokerUpdates {

    /** One request and the broker that receives it. */
    record Message(BrokerRegistration broker, ApiMessage request) {}

    private final ClusterImage image;
    private final BrokerMessages messages;
    /** What has changed of a partition; each includes those before it. */
    private enum Change {
        METADATA,
        ROLES,
        NEW_PARTITION
    }

    /** By topic and partition. */
    private final Map<String, Map<Integer, Change>> changed = new TreeMap<>();

    private final Map<Integer, List<LeaderAndIsrTopicState>> roles = new TreeMap<>();
    private final List<UpdateMetadataTopicState> changedStates = new ArrayList<>();
    private final List<UpdateMetadataTopicState> allStates = new ArrayList<>();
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
        updates.describe();
        return updates.messages();
    }

    private void collect(ClusterChange change) {
        if (change instanceof ClusterChange.BrokerGone || change instanceof ClusterChange.BrokerReaddressed) {
            brokersChanged = true;
        } else if (change instanceof ClusterChange.BrokerAppeared broker) {
            brokersChanged = true;
            appeared.add(broker.broker().id());
        } else if (change instanceof ClusterChange.BrokerShuttingDown broker) {
            shuttingDown.add(broker.brokerId());
        } else if (change instanceof ClusterChange.LogDirFailed failed) {
            withFailedDir.add(failed.brokerId());
        } else if (change instanceof ClusterChange.ReplicasReported reported) {
            reported.partitions().forEach(key -> changesOf(key.topic()).putIfAbsent(key.partition(), Change.METADATA));
        } else if (change instanceof ClusterChange.ReplicasRemoved old) {
            TopicPartition key = new TopicPartition(old.topic(), old.partition());
            old.brokers()
                    .forEach(id -> removed.computeIfAbsent(id, broker -> new TreeSet<>())
                            .add(key));
        } else if (change instanceof ClusterChange.IsrSet set) {
            collect(set.topic(), set.partitions(), Change.METADATA);
        } else if (change instanceof ClusterChange.TopicSet set) {
            collect(set.topic().name(), set.topic().partitions().values(), Change.ROLES);
        } else if (change instanceof ClusterChange.PartitionsSet set) {
            collect(set.topic(), set.partitions(), set.fresh() ? Change.NEW_PARTITION : Change.ROLES);
        } else if (change instanceof ClusterChange.DeletionRequested requested) {
            TopicImage topic = image.topic(requested.topic());
            if (topic != null) {
                collect(topic.name(), topic.partitions().values(), Change.METADATA);
            }
        }
    }

    private void collect(String topic, Collection<PartitionImage> partitions, Change change) {
        Map<Integer, Change> changes = changesOf(topic);
        for (PartitionImage partition : partitions) {
            Change before = changes.get(partition.partition());
            if (partition.leadership() != null && (before == null || before.compareTo(change) < 0)) {
                changes.put(partition.partition(), change);
            }
        }
    }

    private Map<Integer, Change> changesOf(String topic) {
        return changed.computeIfAbsent(topic, first -> new HashMap<>());
    }

    /** A later change of the same delta may have deleted the topic again. */
    private boolean hasLeadership(TopicPartition key) {
        TopicImage topic = image.topic(key.topic());
        @Nullable PartitionImage partition = topic == null ? null : topic.partition(key.partition());
        return partition != null && partition.leadership() != null;
    }

    /** Describes each partition once, for all brokers that hear of it. */
    private void describe() {
        // These brokers are new, or have yet to report which replicas are offline.
        Set<Integer> needAll = new HashSet<>(appeared);
        needAll.addAll(withFailedDir);
        for (String name : needAll.isEmpty()
                ? changed.keySet()
                : new TreeSet<>(image.topics().keySet())) {
            TopicImage topic = image.topic(name);
            if (topic != null) {
                describe(topic, changed.getOrDefault(name, Map.of()), needAll);
            }
        }
    }

    private void describe(TopicImage topic, Map<Integer, Change> changes, Set<Integer> needAll) {
        boolean deleting = image.deleting().contains(topic.name());
        List<UpdateMetadataPartitionState> ofChanged = new ArrayList<>(changes.size());
        List<UpdateMetadataPartitionState> ofAll = new ArrayList<>();
        Map<Integer, List<LeaderAndIsrPartitionState>> byBroker = new TreeMap<>();
        for (PartitionImage partition : needAll.isEmpty()
                ? partitionsOf(topic, changes.keySet())
                : topic.partitions().values()) {
            Change change = changes.get(partition.partition());
            if (partition.leadership() == null) {
                continue;
            }
            UpdateMetadataPartitionState state = messages.metadataState(topic.name(), partition, deleting);
            ofAll.add(state);
            if (change != null) {
                ofChanged.add(state);
            }
            boolean hasNewRoles = change != null && change != Change.METADATA;
            for (int replica : partition.replicas()) {
                if (!deleting && (hasNewRoles || needAll.contains(replica)) && image.isLive(replica)) {
                    byBroker.computeIfAbsent(replica, first -> new ArrayList<>())
                            .add(BrokerMessages.role(replica, partition, change == Change.NEW_PARTITION));
                }
            }
        }
        byBroker.forEach((broker, states) -> roles.computeIfAbsent(broker, first -> new ArrayList<>())
                .add(new LeaderAndIsrTopicState(topic.name(), topic.id(), states)));
        if (!ofChanged.isEmpty()) {
            changedStates.add(new UpdateMetadataTopicState(topic.name(), topic.id(), ofChanged, topic.znodeVersion()));
        }
        if (!ofAll.isEmpty()) {
            allStates.add(new UpdateMetadataTopicState(topic.name(), topic.id(), ofAll, topic.znodeVersion()));
        }
    }

    private static List<PartitionImage> partitionsOf(TopicImage topic, Set<Integer> numbers) {
        List<PartitionImage> partitions = new ArrayList<>(numbers.size());
        for (int number : new TreeSet<>(numbers)) {
            PartitionImage partition = topic.partition(number);
            if (partition != null) {
                partitions.add(partition);
            }
        }
        return partitions;
    }

    private List<Message> messages() {
        List<Message> result = new ArrayList<>();
        if (brokersChanged) {
            // First of all: a broker follows only leaders that it knows as live.
            for (BrokerRegistration broker : image.brokers().values()) {
                result.add(metadata(broker, appeared.contains(broker.id()) ? allStates : List.of()));
            }
        }
        for (BrokerRegistration broker : image.brokers().values()) {
            List<LeaderAndIsrTopicState> topics = roles.get(broker.id());
            if (topics != null) {
                result.add(new Message(broker, messages.leaderAndIsr(broker, topics)));
            }
        }
        for (BrokerRegistration broker : image.brokers().values()) {
            if (!changedStates.isEmpty() && !appeared.contains(broker.id())) {
                result.add(metadata(broker, changedStates));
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
}
