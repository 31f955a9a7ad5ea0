package io.moldau.broker.coordinator;

import io.moldau.protocol.api.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The status of one replica of a coordinator's log.
 *
 * @param isActive whether this broker runs the coordinator, loaded and serving
 * @param logEndOffset exclusive
 * @param checkpointOffset the exclusive end of the records that the newest checkpoint covers, or −1 without one
 * @param checkpointTakenAtMs wall clock, or −1
 * @param checkpointRecords how many records the checkpoint holds: the latest one of each key
 * @param lastRecovery how this broker last loaded the coordinator, or null if it never did
 */
public record CoordinatorStatus(
        TopicPartition partition,
        boolean isActive,
        int leaderEpoch,
        long logEndOffset,
        long checkpointOffset,
        long checkpointTakenAtMs,
        int checkpointRecords,
        @Nullable Recovery lastRecovery) {}
