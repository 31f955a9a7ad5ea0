package io.moldau.config;

/**
 * Limits on consumer groups, and the retention of their offsets.
 *
 * @param initialRebalanceDelayMs how long an empty group waits for further members after the first one joins
 * @param minSessionTimeoutMs bounds of the session timeout that a member may request
 * @param maxSize maximum members of a group
 * @param maxOffsetMetadataLength longest metadata of a committed offset, in characters
 * @param offsetRetentionMs how long offsets are kept after their group is empty or no longer consumes the topic
 * @param retentionCheckIntervalMs how often expired offsets are deleted
 */
public record GroupConfig(
        int initialRebalanceDelayMs,
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int maxSize,
        int maxOffsetMetadataLength,
        long offsetRetentionMs,
        long retentionCheckIntervalMs) {

    static GroupConfig of(Settings settings) {
        return new GroupConfig(
                Math.max(0, settings.getInt("group.initial.rebalance.delay.ms")),
                settings.getInt("group.min.session.timeout.ms"),
                settings.getInt("group.max.session.timeout.ms"),
                settings.getInt("group.max.size"),
                settings.getInt("offset.metadata.max.bytes"),
                settings.getInt("offsets.retention.minutes") * 60_000L,
                settings.getLong("offsets.retention.check.interval.ms"));
    }
}
