package io.moldau.controller.cluster;

import io.moldau.controller.cluster.ClusterChange.AssignmentStored;
import io.moldau.controller.cluster.ClusterChange.BrokerAppeared;
import io.moldau.controller.cluster.ClusterChange.BrokerGone;
import io.moldau.controller.cluster.ClusterChange.BrokerReaddressed;
import io.moldau.controller.cluster.ClusterChange.BrokerShuttingDown;
import io.moldau.controller.cluster.ClusterChange.ConfigRemoved;
import io.moldau.controller.cluster.ClusterChange.ConfigSet;
import io.moldau.controller.cluster.ClusterChange.ControllerElected;
import io.moldau.controller.cluster.ClusterChange.DeletionRequested;
import io.moldau.controller.cluster.ClusterChange.IsrSet;
import io.moldau.controller.cluster.ClusterChange.LogDirFailed;
import io.moldau.controller.cluster.ClusterChange.PartitionsSet;
import io.moldau.controller.cluster.ClusterChange.ReplicasRemoved;
import io.moldau.controller.cluster.ClusterChange.ReplicasReported;
import io.moldau.controller.cluster.ClusterChange.TopicDeleted;
import io.moldau.controller.cluster.ClusterChange.TopicSet;
import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.wire.Uuid;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.IntTreePMap;
import org.pcollections.MapPSet;

/**
 * The state of a cluster as its controller knows it. Immutable, safe for any thread; a changed copy shares what did not
 * change, so that the cost of one partition's new leader does not grow with the number of partitions.
 *
 * @param version counts the deltas applied since the state was read from the store
 * @param controllerId the broker id of the controller, or -1
 * @param controllerEpoch raised with each election of a controller
 * @param deleting topics marked for deletion whose replicas have not all confirmed it
 * @param shuttingDown live brokers that asked for a controlled shutdown
 * @param offline the replicas of each live broker that are offline because their log directory failed
 */
public record ClusterImage(
        long version,
        String clusterId,
        int controllerId,
        int controllerEpoch,
        IntTreePMap<BrokerRegistration> brokers,
        HashPMap<String, TopicImage> topics,
        HashPMap<Uuid, String> topicNames,
        HashPMap<ConfigEntity, Map<String, String>> configs,
        MapPSet<String> deleting,
        MapPSet<Integer> shuttingDown,
        HashPMap<Integer, MapPSet<TopicPartition>> offline) {

    /** The dynamic setting with the ids of the brokers that are gone for good. */
    public static final String LOST_BROKERS = "moldau.lost.brokers";

    /** A cluster without brokers and topics. */
    public static ClusterImage empty(String clusterId) {
        return new ClusterImage(
                0,
                clusterId,
                -1,
                0,
                IntTreePMap.empty(),
                HashTreePMap.empty(),
                HashTreePMap.empty(),
                HashTreePMap.empty(),
                HashTreePSet.empty(),
                HashTreePSet.empty(),
                HashTreePMap.empty());
    }

    /** Whether a broker is down, and {@link #LOST_BROKERS} says that it does not come back. */
    public boolean isLost(int broker) {
        return !isLive(broker)
                && Stream.of(ConfigEntity.broker(controllerId()), ConfigEntity.defaultBroker())
                        .map(entity -> config(entity).getOrDefault(LOST_BROKERS, ""))
                        .flatMap(ids -> Stream.of(ids.split(",", -1)))
                        .anyMatch(id -> id.strip().equals(Integer.toString(broker)));
    }

    /** Whether a broker with this id is registered and can be reached. */
    public boolean isLive(int brokerId) {
        return brokers.containsKey(brokerId);
    }

    /** Whether a broker is live and has the APIs that Kafka lacks. */
    public boolean isMoldau(int brokerId) {
        BrokerRegistration broker = brokers.get(brokerId);
        return broker != null && broker.isMoldau();
    }

    /** Whether a broker is live and not in controlled shutdown. */
    public boolean isActive(int brokerId) {
        return isLive(brokerId) && !shuttingDown.contains(brokerId);
    }

    /** The brokers whose replica of the partition is online: they are live, and its log directory works. */
    public IntPredicate canServe(String topic, int partition) {
        if (offline.isEmpty()) {
            return this::isLive;
        }
        TopicPartition key = new TopicPartition(topic, partition);
        return id -> isLive(id) && !offlineOn(id).contains(key);
    }

    /** The brokers whose replica of the partition is online and that are not in controlled shutdown. */
    public IntPredicate canLead(String topic, int partition) {
        IntPredicate canServe = canServe(topic, partition);
        return id -> isActive(id) && canServe.test(id);
    }

    /** The replicas of a live broker that are offline because their log directory failed. */
    public Set<TopicPartition> offlineOn(int brokerId) {
        return offline.getOrDefault(brokerId, HashTreePSet.empty());
    }

    /** The topic with this name, or null. */
    public @Nullable TopicImage topic(String name) {
        return topics.get(name);
    }

    /** The topic with this id, or null. */
    public @Nullable TopicImage topic(Uuid id) {
        String name = topicNames.get(id);
        return name == null ? null : topics.get(name);
    }

    /** The changed settings of {@code entity}; empty when it has none. */
    public Map<String, String> config(ConfigEntity entity) {
        return configs.getOrDefault(entity, Map.of());
    }

    /** Every partition of every topic. */
    public List<TopicPartition> allPartitions() {
        List<TopicPartition> all = new ArrayList<>();
        topics.values()
                .forEach(topic -> topic.partitions()
                        .keySet()
                        .forEach(partition -> all.add(new TopicPartition(topic.name(), partition))));
        return all;
    }

    /** How many partitions all topics have together. */
    public int partitionCount() {
        return topics.values().stream().mapToInt(t -> t.partitions().size()).sum();
    }

    ClusterImage atVersion(long newVersion) {
        return new ClusterImage(
                newVersion,
                clusterId,
                controllerId,
                controllerEpoch,
                brokers,
                topics,
                topicNames,
                configs,
                deleting,
                shuttingDown,
                offline);
    }

    ClusterImage with(ClusterChange change) {
        if (change instanceof ControllerElected elected) {
            return new ClusterImage(
                    version,
                    clusterId,
                    elected.brokerId(),
                    elected.epoch(),
                    brokers,
                    topics,
                    topicNames,
                    configs,
                    deleting,
                    shuttingDown,
                    offline);
        } else if (change instanceof BrokerAppeared appeared) {
            int id = appeared.broker().id();
            return withBrokers(brokers.plus(id, appeared.broker()), shuttingDown.minus(id), offline.minus(id));
        } else if (change instanceof BrokerReaddressed changed) {
            return withBrokers(brokers.plus(changed.broker().id(), changed.broker()), shuttingDown, offline);
        } else if (change instanceof BrokerGone gone) {
            int id = gone.brokerId();
            return withBrokers(brokers.minus(id), shuttingDown.minus(id), offline.minus(id));
        } else if (change instanceof BrokerShuttingDown stopping) {
            return withBrokers(brokers, shuttingDown.plus(stopping.brokerId()), offline);
        } else if (change instanceof TopicSet set) {
            return withTopic(set.topic());
        } else if (change instanceof PartitionsSet set) {
            return withTopic(known(set.topic()).with(set.partitions()));
        } else if (change instanceof IsrSet set) {
            return withTopic(known(set.topic()).with(set.partitions()));
        } else if (change instanceof AssignmentStored stored) {
            return withTopic(known(stored.topic()).withZnodeVersion(stored.znodeVersion()));
        } else if (change instanceof ReplicasRemoved || change instanceof LogDirFailed) {
            // A PartitionsSet has the remaining replicas, and a ReplicasReported follows with those that are offline.
            return this;
        } else if (change instanceof ReplicasReported reported) {
            MapPSet<TopicPartition> before = offline.getOrDefault(reported.brokerId(), HashTreePSet.empty());
            MapPSet<TopicPartition> after =
                    reported.online() ? before.minusAll(reported.partitions()) : before.plusAll(reported.partitions());
            return withBrokers(
                    brokers,
                    shuttingDown,
                    after.isEmpty() ? offline.minus(reported.brokerId()) : offline.plus(reported.brokerId(), after));
        } else if (change instanceof DeletionRequested requested) {
            return withTopics(topics, topicNames, configs, deleting.plus(requested.topic()));
        } else if (change instanceof TopicDeleted deleted) {
            return withoutTopic(deleted.topic());
        } else if (change instanceof ConfigRemoved removed) {
            return withTopics(topics, topicNames, configs.minus(removed.entity()), deleting);
        } else if (change instanceof ConfigSet set) {
            return withTopics(topics, topicNames, configs.plus(set.entity(), set.config()), deleting);
        }
        throw new AssertionError("unhandled change " + change);
    }

    private TopicImage known(String topic) {
        TopicImage image = topics.get(topic);
        if (image == null) {
            throw new IllegalStateException("change of unknown topic " + topic);
        }
        return image;
    }

    private ClusterImage withBrokers(
            IntTreePMap<BrokerRegistration> next,
            MapPSet<Integer> nextShuttingDown,
            HashPMap<Integer, MapPSet<TopicPartition>> nextOffline) {
        return new ClusterImage(
                version,
                clusterId,
                controllerId,
                controllerEpoch,
                next,
                topics,
                topicNames,
                configs,
                deleting,
                nextShuttingDown,
                nextOffline);
    }

    private ClusterImage withTopic(TopicImage topic) {
        TopicImage before = topics.get(topic.name());
        HashPMap<Uuid, String> names =
                before == null || before.id().equals(topic.id()) ? topicNames : topicNames.minus(before.id());
        return withTopics(topics.plus(topic.name(), topic), names.plus(topic.id(), topic.name()), configs, deleting);
    }

    private ClusterImage withoutTopic(String name) {
        TopicImage before = topics.get(name);
        return withTopics(
                topics.minus(name),
                before == null ? topicNames : topicNames.minus(before.id()),
                configs.minus(ConfigEntity.topic(name)),
                deleting.minus(name));
    }

    private ClusterImage withTopics(
            HashPMap<String, TopicImage> newTopics,
            HashPMap<Uuid, String> newNames,
            HashPMap<ConfigEntity, Map<String, String>> newConfigs,
            MapPSet<String> newDeleting) {
        return new ClusterImage(
                version,
                clusterId,
                controllerId,
                controllerEpoch,
                brokers,
                newTopics,
                newNames,
                newConfigs,
                newDeleting,
                shuttingDown,
                offline);
    }
}
