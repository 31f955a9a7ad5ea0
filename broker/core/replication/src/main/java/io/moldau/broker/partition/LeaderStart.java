package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.broker.log.LogHead;
import io.moldau.config.TopicTiering;
import org.jspecify.annotations.Nullable;

/**
 * What a follower does about the start of its leader's log: it deletes records only as far as an order explains that
 * start. Owned by the partition's loop.
 *
 * <p>Kafka and releases up to 0.7.0 do not say what was ordered. A start that rises while such a leader leads is an order.
 * One that is ahead from the beginning may be an order that this replica has missed, or a loss.
 */
final class LeaderStart {
    private static final long UNKNOWN = -1;

    private final Log log;

    private long start = UNKNOWN;
    private long ordered;

    /** Whether the leader says how much of its start is ordered. */
    private boolean explains;

    /** Whether the replica has led, or followed a leader, since its log was opened. */
    private boolean hasServed;

    /** Whether an earlier leader may have confirmed DeleteRecords without this replica. */
    private boolean wasAway;

    LeaderStart(Log log) {
        this.log = log;
    }

    void onLeading() {
        hasServed = true;
        log.head().dispute(LogHead.NONE);
    }

    void onNewLeader(boolean inSync) {
        wasAway = !inSync || !hasServed;
        start = UNKNOWN;
        ordered = 0;
        explains = false;
        log.head().dispute(LogHead.NONE);
    }

    /** Takes the offsets of a response; each is negative if the response lacks it. */
    void note(long leaderStart, long orderedStart) {
        if (leaderStart < 0) {
            return;
        }
        explains = orderedStart >= 0;
        if (explains) {
            ordered = orderedStart;
        } else if (start != UNKNOWN && leaderStart > start) {
            ordered = leaderStart;
        }
        start = leaderStart;
    }

    /**
     * Applies what was noted to a log that agrees with the leader's.
     *
     * @param caughtUp whether the log has the leader's committed records: retention by size needs them
     * @return whether the log's start has moved
     */
    boolean adopt(boolean caughtUp) {
        hasServed = true;
        long before = log.logStartOffset();
        long order = Math.min(ordered, log.highWatermark());
        if (order > log.orderedStartOffset()) {
            log.advanceLogStartOffset(order);
        }
        boolean isAhead = start > log.logStartOffset() && start > ordered;
        boolean mayBeOrdered = !explains && wasAway;
        if (isAhead && mayBeOrdered && !isTiered()) {
            log.head().hideBelow(Math.min(start, log.highWatermark()));
        } else if (start != UNKNOWN
                && start < log.logStartOffset()
                && log.orderedStartOffset() < log.logStartOffset()
                && log.mayRemoveRecords()
                && !isTiered()) {
            log.head().reclaimFrom(start, log.config());
        }
        if (!isAhead || mayBeOrdered) {
            log.head().dispute(LogHead.NONE);
        } else if (caughtUp) {
            log.head().dispute(start);
        }
        return log.logStartOffset() != before;
    }

    /** Such a log takes its start from the manifest. */
    private boolean isTiered() {
        return log.tier().isMarked() || TopicTiering.of(log.config()).enabled();
    }

    /** The start to report: a leader that does not explain its own answers no DeleteRecords until all have that one. */
    long reported(long own) {
        return explains || start <= log.logStartOffset() ? own : Math.max(own, Math.min(start, log.highWatermark()));
    }

    /** Why the follower must not drop its records, which all lie below the leader's start at {@code offset}; or null. */
    @Nullable
    String againstRestartAt(long offset, long nowMs) {
        return log.sizeInBytes() > 0
                        && orderedPartOf(offset) < log.endOffset()
                        && log.head().keepsRecordsBelow(offset, log.config().retention(), nowMs)
                ? "the leader's log starts at offset " + offset
                        + ", and no order is known to have deleted the records before it"
                : null;
    }

    void restartAt(long offset) {
        log.head().restartAt(offset, orderedPartOf(offset), log.config().segments());
    }

    /** How far orders explain a start of the leader's log, which may have risen since it was noted. */
    long orderedPartOf(long leaderStart) {
        return start != UNKNOWN && leaderStart > start ? leaderStart : Math.min(ordered, leaderStart);
    }
}
