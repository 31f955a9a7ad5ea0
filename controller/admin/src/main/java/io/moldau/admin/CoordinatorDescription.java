package io.moldau.admin;

import org.jspecify.annotations.Nullable;

/**
 * The state of one replica of a coordinator's log.
 *
 * @param broker the broker with the replica
 * @param isActive whether the coordinator is active on that broker
 * @param logEndOffset exclusive
 * @param checkpoint the newest, or null without one
 * @param lastRecovery the coordinator's last recovery on that broker, or null without one
 */
public record CoordinatorDescription(
        String topic,
        int partition,
        int broker,
        boolean isActive,
        int leaderEpoch,
        long logEndOffset,
        @Nullable CheckpointDescription checkpoint,
        @Nullable RecoveryDescription lastRecovery) {

    /**
     * A checkpoint.
     *
     * @param endOffset exclusive end of the records that it replaces
     * @param records how many records it has
     */
    public record CheckpointDescription(long endOffset, long takenAtMs, int records) {}

    /**
     * A recovery of a coordinator's state.
     *
     * @param checkpointOffset exclusive end of the records that the checkpoint replaced, or null without one
     * @param replayedRecords how many records were read from the log
     */
    public record RecoveryDescription(
            @Nullable Long checkpointOffset, int checkpointRecords, long replayedRecords, long durationMs) {}

    /** The number of offsets after the newest checkpoint: the next recovery replays at most this many records. */
    public long tail() {
        return logEndOffset - (checkpoint == null ? 0 : checkpoint.endOffset());
    }
}
