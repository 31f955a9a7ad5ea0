package io.moldau.config;

/**
 * How coordinators read and write the logs that store their state.
 *
 * @param appendTimeoutMs how long a response waits for the in-sync replicas
 * @param loadBufferBytes bytes of a log that are read at a time, unless one batch is larger
 * @param checkpointRecords records after the last checkpoint that trigger the next one; 0 for no checkpoints
 * @param checkpointIntervalMs longest time until a checkpoint covers a record
 */
public record CoordinatorConfig(
        int appendTimeoutMs, int loadBufferBytes, long checkpointRecords, long checkpointIntervalMs) {

    /** @param loadBufferKey the key for {@code loadBufferBytes}; groups and transactions each have their own */
    static CoordinatorConfig of(Settings settings, String loadBufferKey) {
        return new CoordinatorConfig(
                settings.getInt("offsets.commit.timeout.ms"),
                settings.getInt(loadBufferKey),
                settings.getLong("moldau.coordinator.checkpoint.records"),
                settings.getLong("moldau.coordinator.checkpoint.interval.ms"));
    }

    /** Whether there are checkpoints at all. */
    public boolean takesCheckpoints() {
        return checkpointRecords > 0;
    }
}
