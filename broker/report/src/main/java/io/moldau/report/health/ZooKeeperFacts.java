package io.moldau.report.health;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's state in ZooKeeper.
 *
 * @param registrations by broker
 * @param strayPartitions nodes of partitions that the topic's assignment does not have
 * @param deletions topics that are marked for deletion, each with the age of the mark in ms
 * @param reassignment the partitions in {@code /admin/reassign_partitions}; null when there is no such node
 * @param controllerEpoch null when {@code /controller_epoch} is missing or malformed
 * @param lastControllerEpoch the highest epoch under which a controller wrote the state of a partition
 */
public record ZooKeeperFacts(
        Map<Integer, Registration> registrations,
        List<TopicPartition> strayPartitions,
        Map<String, Long> deletions,
        @Nullable List<TopicPartition> reassignment,
        @Nullable Integer controllerEpoch,
        int lastControllerEpoch) {

    /**
     * The node of a live broker.
     *
     * @param ephemeral whether it vanishes with the broker's session
     * @param aheadMs how far the broker's clock was ahead of ZooKeeper's when it registered
     */
    public record Registration(boolean ephemeral, long aheadMs) {}
}
