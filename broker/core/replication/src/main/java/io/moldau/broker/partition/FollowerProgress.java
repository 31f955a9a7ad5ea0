package io.moldau.broker.partition;

import io.moldau.broker.partition.Reader.Replica;

/**
 * The progress of one follower, which the leader infers from its fetches. Only fetches of the leader's own epoch count,
 * as the follower may have truncated its log since an earlier one. Lives as long as the leadership.
 */
final class FollowerProgress {

    /** Before the first fetch. */
    private static final long UNKNOWN = -1;

    private final long startMs;
    private long endOffset = UNKNOWN;
    private long logStartOffset = UNKNOWN;
    private long brokerEpoch = UNKNOWN;
    private long highestBrokerEpoch = UNKNOWN;
    private long lastFetchMs;
    private long leaderEndAtLastFetch = Long.MAX_VALUE;

    /** When it last had all records of the leader. */
    private long caughtUpMs;

    /**
     * @param startMs when the leader took over
     * @param caughtUpMs the same time for an in-sync follower; otherwise a time long before
     */
    FollowerProgress(long startMs, long caughtUpMs) {
        this.startMs = startMs;
        this.caughtUpMs = caughtUpMs;
    }

    /** Its log end offset, or −1 while that is unknown. */
    long endOffset() {
        return endOffset;
    }

    /** The first offset it has, or −1 while that is unknown. */
    long logStartOffset() {
        return logStartOffset;
    }

    /** The epoch of its broker's registration, or −1 while that is unknown. */
    long brokerEpoch() {
        return brokerEpoch;
    }

    /**
     * Whether a later registration of the same broker has fetched: then the request was sent before the broker's
     * restart.
     */
    boolean isOutdated(Replica replica) {
        return replica.brokerEpoch() != UNKNOWN && replica.brokerEpoch() < highestBrokerEpoch;
    }

    /**
     * Records a fetch. A follower that requests the log end offset has caught up now; one that requests what was the
     * log end offset at its previous fetch had caught up then.
     *
     * @param offset the requested offset: the follower has all records before it
     */
    void fetched(Replica replica, long offset, long logStart, long leaderEnd, long nowMs) {
        if (offset >= leaderEnd) {
            caughtUpMs = nowMs;
        } else if (offset >= leaderEndAtLastFetch) {
            caughtUpMs = Math.max(caughtUpMs, lastFetchMs);
        }
        endOffset = offset;
        logStartOffset = logStart;
        // A broker that states no epoch, as Kafka before 3.5, may have replaced one that did.
        brokerEpoch = replica.brokerEpoch();
        highestBrokerEpoch = Math.max(highestBrokerEpoch, brokerEpoch);
        leaderEndAtLastFetch = leaderEnd;
        lastFetchMs = nowMs;
    }

    /** Called before the leader appends: a follower that has all records has caught up until now. */
    void beforeAppend(long leaderEnd, long nowMs) {
        if (endOffset >= leaderEnd) {
            caughtUpMs = nowMs;
        }
    }

    /** Whether it has all records of the leader, or had them less than {@code maxLagMs} ago. */
    boolean isCaughtUp(long leaderEnd, long nowMs, long maxLagMs) {
        return endOffset >= leaderEnd || nowMs - caughtUpMs <= maxLagMs;
    }

    /** The time since it last had all records of the leader, or since the leader took over; 0 if it has them. */
    long behindMs(long leaderEnd, long nowMs) {
        return endOffset >= leaderEnd ? 0 : nowMs - Math.max(startMs, caughtUpMs);
    }

    /** For a member of the ISR, which has every record below the high watermark whether or not it fetches. */
    void presumeAt(long highWatermark) {
        endOffset = highWatermark;
    }

    /** Whether it has not fetched in this leadership since that time. */
    boolean isSilentSince(long timeMs) {
        return leaderEndAtLastFetch == Long.MAX_VALUE || lastFetchMs < timeMs;
    }

    @Override
    public String toString() {
        return endOffset == UNKNOWN ? "an unknown offset" : "offset " + endOffset;
    }
}
