package io.moldau.broker.partition;

/** The parts that a {@link Partition} has only while it does not rest, and when it was last used. On its loop. */
final class AwakeReplica {
    final ParkedRequests parked;
    final Appends appends;
    final Reads reads;
    final FollowerLog followerLog;

    private long reviewedEnd;
    private boolean wasRead;
    private long usedUntilMs = Long.MIN_VALUE;

    AwakeReplica(ParkedRequests parked, Appends appends, Reads reads, FollowerLog followerLog, long endOffset) {
        this.parked = parked;
        this.appends = appends;
        this.reads = reads;
        this.followerLog = followerLog;
        this.reviewedEnd = endOffset;
    }

    void onRead() {
        wasRead = true;
    }

    void keepUntil(long timeMs) {
        usedUntilMs = Math.max(usedUntilMs, timeMs);
    }

    /** Keeps a replica that was used since the last call until that time, and returns whether its log has another end. */
    boolean noteUse(long endOffset, long untilMs) {
        boolean hasChanged = endOffset != reviewedEnd;
        if (hasChanged || wasRead) {
            keepUntil(untilMs);
        }
        reviewedEnd = endOffset;
        wasRead = false;
        return hasChanged;
    }

    boolean isIdle(long nowMs) {
        return nowMs >= usedUntilMs && parked.isEmpty();
    }
}
