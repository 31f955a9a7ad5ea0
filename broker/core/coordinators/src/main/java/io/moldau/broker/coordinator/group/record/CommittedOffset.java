package io.moldau.broker.coordinator.group.record;

/**
 * The offset that a group has committed for a partition.
 *
 * @param offset of the next record to consume
 * @param leaderEpoch of the last record consumed, or {@link #NO_LEADER_EPOCH} (KIP-320)
 * @param metadata any text of the consumer, or empty
 * @param commitTimestampMs wall time
 * @param expireTimestampMs wall time, or {@link #NO_EXPIRY} where the broker's retention time applies; only requests up
 *     to version 4 can set it
 */
public record CommittedOffset(
        long offset, int leaderEpoch, String metadata, long commitTimestampMs, long expireTimestampMs) {

    public static final int NO_LEADER_EPOCH = -1;
    public static final long NO_EXPIRY = -1;

    /** Whether the offset has expired, if no member subscribes to its topic. */
    public boolean isExpired(long sinceMs, long retentionMs, long nowMs) {
        return expireTimestampMs == NO_EXPIRY ? nowMs - sinceMs >= retentionMs : nowMs >= expireTimestampMs;
    }
}
