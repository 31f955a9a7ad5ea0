package io.moldau.sim;

import io.moldau.broker.Broker;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupShard;
import io.moldau.broker.coordinator.group.common.GroupIds;
import io.moldau.broker.log.Log;
import io.moldau.broker.partition.Partition;
import io.moldau.broker.partition.PartitionShard;
import io.moldau.broker.partition.Role;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.TopicPartition;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The replicas on the running brokers, read between two events. */
final class ReplicaView {

    private final World world;
    private final Collection<SimNode> brokers;

    /** @param brokers the world's brokers; the world adds to this collection */
    ReplicaView(World world, Collection<SimNode> brokers) {
        this.world = world;
        this.brokers = brokers;
    }

    /** The {@code __consumer_offsets} partition of a group. */
    static TopicPartition logOf(String group) {
        return new TopicPartition(GroupCoordinatorKind.TOPIC, GroupIds.partitionOf(group, World.OFFSET_PARTITIONS));
    }

    /** The log end offset of a partition's leader; {@link Long#MAX_VALUE} without a leader. */
    long endOffset(TopicPartition id) {
        return world.timeline()
                .observe(() ->
                        latestLeader(id).map(leader -> leader.log().endOffset()).orElse(Long.MAX_VALUE));
    }

    /** The log start offset of a partition's leader; 0 without a leader. */
    long startOffset(TopicPartition id) {
        return world.timeline()
                .observe(() -> latestLeader(id)
                        .map(leader -> leader.log().logStartOffset())
                        .orElse(0L));
    }

    /** Where the segments of a partition's leader begin; 0 without a leader. */
    long localStartOffset(TopicPartition id) {
        return world.timeline()
                .observe(() -> latestLeader(id)
                        .map(leader -> leader.log().localStartOffset())
                        .orElse(0L));
    }

    /** Whether a broker leads a partition, and no other broker does in a later epoch. */
    boolean isLatestLeader(int broker, TopicPartition id) {
        return world.timeline().observe(() -> {
            Broker candidate = world.broker(broker).broker();
            return candidate != null
                    && latestLeader(id)
                            .filter(latest ->
                                    latest == candidate.partitions().shardOf(id).find(id))
                            .isPresent();
        });
    }

    /** The epoch in which the broker of a machine believes that it leads a partition; -1 if it does not. */
    int epochLedBy(String host, TopicPartition id) {
        return world.timeline()
                .observe(() -> brokers.stream()
                        .filter(node -> node.host().equals(host))
                        .map(SimNode::broker)
                        .filter(Objects::nonNull)
                        .map(broker -> broker.partitions().shardOf(id).find(id))
                        .filter(replica -> replica != null && replica.role() instanceof Role.Leader)
                        .mapToInt(replica -> replica.role().leaderEpoch())
                        .findAny()
                        .orElse(-1));
    }

    /** Asks the latest coordinator of a group, with its log; empty while none is active. */
    <T> Optional<T> askCoordinator(String group, BiFunction<Log, GroupShard, T> question) {
        TopicPartition id = logOf(group);
        return world.timeline()
                .observe(() -> latestLeader(id)
                        .flatMap(leader -> serving()
                                .filter(broker ->
                                        broker.partitions().shardOf(id).find(id) == leader)
                                .findAny()
                                .flatMap(broker -> active(broker, id))
                                .map(shard -> question.apply(leader.log(), shard))));
    }

    private static Optional<GroupShard> active(Broker broker, TopicPartition id) {
        try {
            return Optional.of(
                    broker.groups().require(broker.partitions().shardOf(id).loop(), id));
        } catch (ApiException loading) {
            return Optional.empty();
        }
    }

    /** Whether every replica uses the settings that are stored for its topic. */
    boolean useStoredSettings() {
        return world.timeline()
                .observe(() -> serving()
                        .flatMap(broker -> broker.partitions().shards().stream())
                        .map(PartitionShard::partitions)
                        .flatMap(Collection::stream)
                        .allMatch(this::usesStoredSettings));
    }

    private boolean usesStoredSettings(Partition partition) {
        Map<String, String> stored = world.store().settings(partition.id().topic());
        return partition.log().config().settings().explicit().equals(stored);
    }

    private Optional<Partition> latestLeader(TopicPartition id) {
        return serving()
                .map(broker -> broker.partitions().shardOf(id).find(id))
                .filter(Objects::nonNull)
                .filter(replica -> replica.role() instanceof Role.Leader)
                .max(Comparator.comparingInt(replica -> replica.role().leaderEpoch()));
    }

    private Stream<Broker> serving() {
        return brokers.stream().map(SimNode::broker).filter(Objects::nonNull);
    }
}
