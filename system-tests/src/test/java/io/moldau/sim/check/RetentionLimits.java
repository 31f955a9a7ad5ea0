package io.moldau.sim.check;

import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.Map;

/**
 * The tightest limits that a topic has ever had, since a broker may act on any of them for a while. Immutable.
 *
 * @param ageMs {@link Long#MAX_VALUE} for no limit
 * @param bytes likewise
 */
public record RetentionLimits(long ageMs, long bytes) {
    public static final RetentionLimits NONE = new RetentionLimits(Long.MAX_VALUE, Long.MAX_VALUE);

    /** These limits, or those of a topic with these settings. */
    public RetentionLimits or(Map<String, String> settings, long defaultAgeMs) {
        if (Boolean.parseBoolean(settings.get("remote.log.delete.on.disable"))) {
            return new RetentionLimits(0, 0);
        }
        return new RetentionLimits(
                tighter(ageMs, Long.parseLong(settings.getOrDefault("retention.ms", Long.toString(defaultAgeMs)))),
                tighter(bytes, Long.parseLong(settings.getOrDefault("retention.bytes", "-1"))));
    }

    private static long tighter(long limit, long setting) {
        return setting < 0 ? limit : Math.min(limit, setting);
    }

    /**
     * Requires a reason for the removal of each batch below a partition's new start.
     *
     * @param batches all from the former start on, also those that are not committed
     * @param orderedBefore a user has ordered the records below this offset deleted
     * @param nowMs the latest time that a broker may have seen
     */
    public void requireAllowed(
            TopicPartition partition, List<BatchMark> batches, long start, long orderedBefore, long nowMs) {
        long left = batches.stream().mapToLong(BatchMark::sizeInBytes).sum();
        for (BatchMark batch : batches) {
            if (batch.nextOffset() > start) {
                return;
            }
            left -= batch.sizeInBytes();
            if (batch.nextOffset() > orderedBefore && left < bytes && nowMs - batch.maxTimestampMs() < ageMs) {
                throw Rule.RETENTION_KEEPS_LIMITS.broken(
                        partition,
                        "it starts at %d, without %s, which is %d ms old and has %d bytes after it; %s"
                                .formatted(start, batch, nowMs - batch.maxTimestampMs(), left, this));
            }
        }
    }
}
