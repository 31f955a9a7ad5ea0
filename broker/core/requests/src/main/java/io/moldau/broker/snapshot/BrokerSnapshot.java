package io.moldau.broker.snapshot;

import io.moldau.broker.coordinator.CoordinatorStatus;
import io.moldau.broker.coordinator.group.GroupCounts;
import io.moldau.controller.cluster.ClusterImage;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of this broker. Each loop captures its rows at a slightly different time.
 *
 * @param replicas all replicas on this broker, in no order
 * @param groups counts the groups that this broker coordinates
 * @param coordinators the replicas of the logs of all kinds of coordinators
 * @param cluster the state of the cluster, if this broker is its controller
 */
public record BrokerSnapshot(
        Map<TopicPartition, ReplicaRow> replicas,
        List<LogDirRow> logDirs,
        GroupCounts groups,
        List<CoordinatorStatus> coordinators,
        Optional<ClusterImage> cluster) {

    /** The state of a broker that has not opened its logs. */
    public static final BrokerSnapshot EMPTY =
            new BrokerSnapshot(Map.of(), List.of(), new GroupCounts(Map.of(), 0), List.of(), Optional.empty());
}
