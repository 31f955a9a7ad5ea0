package io.moldau.controller.cluster;

import io.moldau.protocol.api.TopicPartition;
import io.moldau.protocol.runtime.Ordered;
import java.util.List;
import java.util.Map;

/** One change in a {@link ClusterDelta}. */
public sealed interface ClusterChange {

    /** A broker was elected as the controller. */
    record ControllerElected(int brokerId, int epoch) implements ClusterChange {}

    /** A broker registered, or its registration was replaced. */
    record BrokerAppeared(BrokerRegistration broker) implements ClusterChange {}

    /** A live broker advertises other listeners, in the same broker epoch. */
    record BrokerReaddressed(BrokerRegistration broker) implements ClusterChange {}

    /** A broker's registration ended, or the broker refuses connections. */
    record BrokerGone(int brokerId) implements ClusterChange {}

    /**
     * A broker asked for a controlled shutdown: it is still live, but joins no ISR and leads only where no other can.
     */
    record BrokerShuttingDown(int brokerId) implements ClusterChange {}

    /** A topic was created, or read from the store. */
    record TopicSet(TopicImage topic) implements ClusterChange {}

    /**
     * Partitions of one topic were added, or have other replicas, another leader or another ISR.
     *
     * @param fresh whether they never had a leader before: their replicas create logs for them
     */
    record PartitionsSet(String topic, List<PartitionImage> partitions, boolean fresh) implements ClusterChange {
        public PartitionsSet {
            partitions = List.copyOf(partitions);
        }
    }

    /**
     * Partitions of one topic have another ISR because their leaders proposed it (KIP-497). The leader epoch stays, and
     * the leader receives the ISR with its answer, so that the brokers need UpdateMetadata only.
     */
    record IsrSet(String topic, List<PartitionImage> partitions) implements ClusterChange {
        public IsrSet {
            partitions = List.copyOf(partitions);
        }
    }

    /** Brokers are no longer replicas of a partition, and have to delete their logs of it. */
    record ReplicasRemoved(String topic, int partition, List<Integer> brokers) implements ClusterChange {
        public ReplicasRemoved {
            brokers = List.copyOf(brokers);
        }
    }

    /** A log directory of a broker failed; the broker has yet to report which replicas are offline. */
    record LogDirFailed(int brokerId) implements ClusterChange {}

    /**
     * A live broker reported that some of its replicas are offline because their log directory failed, or online again.
     */
    record ReplicasReported(int brokerId, List<TopicPartition> partitions, boolean online) implements ClusterChange {
        public ReplicasReported {
            partitions = List.copyOf(partitions);
        }
    }

    /** The node with a topic's assignment was written and has this version. */
    record AssignmentStored(String topic, int znodeVersion) implements ClusterChange {}

    /** A topic was marked for deletion: its partitions have no leaders any more. */
    record DeletionRequested(String topic) implements ClusterChange {}

    /** A topic was deleted with all its nodes. */
    record TopicDeleted(String topic) implements ClusterChange {}

    /** The settings of an entity were deleted. */
    record ConfigRemoved(ConfigEntity entity) implements ClusterChange {}

    /** The settings of an entity were replaced. */
    record ConfigSet(ConfigEntity entity, Map<String, String> config) implements ClusterChange {
        public ConfigSet {
            config = Ordered.copyOf(config);
        }
    }
}
