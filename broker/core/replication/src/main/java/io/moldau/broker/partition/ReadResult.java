package io.moldau.broker.partition;

import io.moldau.broker.log.segment.AbortedTransaction;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of reading from one partition. The receiver owns the slice and closes it once.
 *
 * @param highWatermark exclusive; −1 with most errors
 * @param lastStableOffset exclusive: every transaction before it has ended; −1 with most errors
 * @param logStartOffset inclusive; −1 with most errors
 * @param aborted the aborted transactions with records in the slice, for readers of committed records
 * @param diverging where the reader's log diverges from this one, or null
 * @param preferredReplica a broker closer to the reader that has the records as well, or −1; only without records
 * @param isFinal whether the same request has the same result until the partition changes for this kind of reader
 * @param throttle how the replication quota applies
 * @param orderedStartOffset for brokers, of a log that starts above 0: how far orders explain that; otherwise −1
 */
public record ReadResult(
        ErrorCode error,
        long highWatermark,
        long lastStableOffset,
        long logStartOffset,
        LogSlice slice,
        List<AbortedTransaction> aborted,
        @Nullable DivergingEpoch diverging,
        int preferredReplica,
        boolean isFinal,
        Throttle throttle,
        long orderedStartOffset) {

    /** How the replication quota applies to a read (KIP-73). */
    public enum Throttle {
        NONE,
        /** The bytes that are sent count towards the quota. */
        COUNTS,
        /** The quota is exceeded, so records have to wait, if there are any. */
        HELD_BACK
    }

    private static final long UNKNOWN = -1;
    private static final int NO_BROKER = -1;

    /** The largest epoch at or below the reader's that this log knows, and that epoch's exclusive end. */
    public record DivergingEpoch(int epoch, long endOffset) {}

    /** Records, possibly none, of a partition without open transactions. */
    public static ReadResult records(long highWatermark, long logStartOffset, LogSlice slice) {
        return new ReadResult(
                ErrorCode.NONE,
                highWatermark,
                highWatermark,
                logStartOffset,
                slice,
                List.of(),
                null,
                NO_BROKER,
                false,
                Throttle.NONE,
                UNKNOWN);
    }

    /** No records until the partition changes. */
    static ReadResult nothingNew(long highWatermark, long logStartOffset) {
        return empty(ErrorCode.NONE, highWatermark, logStartOffset, null, NO_BROKER, true, Throttle.NONE);
    }

    /** No records, because the replication quota is exceeded. */
    static ReadResult heldBack(long highWatermark, long logStartOffset) {
        return empty(ErrorCode.NONE, highWatermark, logStartOffset, null, NO_BROKER, false, Throttle.HELD_BACK);
    }

    static ReadResult diverging(long highWatermark, long logStartOffset, DivergingEpoch diverging) {
        return empty(ErrorCode.NONE, highWatermark, logStartOffset, diverging, NO_BROKER, false, Throttle.NONE);
    }

    /** An error with the offsets of the log, from which the reader finds a valid position. */
    static ReadResult outOfRange(long highWatermark, long logStartOffset) {
        return empty(
                ErrorCode.OFFSET_OUT_OF_RANGE, highWatermark, logStartOffset, null, NO_BROKER, false, Throttle.NONE);
    }

    /** Tells a follower that only the bucket has its offset (KIP-405). */
    static ReadResult movedToBucket(long highWatermark, long logStartOffset) {
        ErrorCode error = ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE;
        return empty(error, highWatermark, logStartOffset, null, NO_BROKER, false, Throttle.NONE);
    }

    /** A redirection to a closer replica (KIP-392). */
    static ReadResult redirect(long highWatermark, long logStartOffset, int preferredReplica) {
        return empty(ErrorCode.NONE, highWatermark, logStartOffset, null, preferredReplica, false, Throttle.NONE);
    }

    /** An error. */
    public static ReadResult failed(ErrorCode error) {
        return empty(error, UNKNOWN, UNKNOWN, null, NO_BROKER, false, Throttle.NONE);
    }

    /** An error that does not end the wait of a fetch, because clients would ask again at once. */
    static ReadResult failedInTime(ErrorCode error) {
        LogSlice none = LogSlice.pending(UNKNOWN);
        return new ReadResult(
                error, UNKNOWN, UNKNOWN, UNKNOWN, none, List.of(), null, NO_BROKER, false, Throttle.NONE, UNKNOWN);
    }

    private static ReadResult empty(
            ErrorCode error,
            long highWatermark,
            long logStartOffset,
            @Nullable DivergingEpoch diverging,
            int preferredReplica,
            boolean isFinal,
            Throttle throttle) {
        LogSlice nothing = LogSlice.empty(UNKNOWN);
        return new ReadResult(
                error,
                highWatermark,
                highWatermark,
                logStartOffset,
                nothing,
                List.of(),
                diverging,
                preferredReplica,
                isFinal,
                throttle,
                UNKNOWN);
    }

    /** This result with the state of transactions. */
    ReadResult withTransactions(long stableOffset, List<AbortedTransaction> transactions) {
        return stableOffset == lastStableOffset && transactions.isEmpty()
                ? this
                : with(stableOffset, transactions, throttle, orderedStartOffset);
    }

    /** The offsets of this result, without its slice, which the caller still has to close. */
    public ReadResult withoutRecords() {
        return empty(error, highWatermark, logStartOffset, diverging, preferredReplica, false, throttle)
                .withOrderedStart(orderedStartOffset);
    }

    /** This result for a broker, which may delete its own records below that offset. */
    ReadResult withOrderedStart(long offset) {
        return logStartOffset <= 0 || offset == orderedStartOffset
                ? this
                : with(lastStableOffset, aborted, throttle, offset);
    }

    /** This result with another throttle. */
    ReadResult withThrottle(Throttle limit) {
        return limit == throttle ? this : with(lastStableOffset, aborted, limit, orderedStartOffset);
    }

    private ReadResult with(long stableOffset, List<AbortedTransaction> transactions, Throttle limit, long ordered) {
        return new ReadResult(
                error,
                highWatermark,
                stableOffset,
                logStartOffset,
                slice,
                transactions,
                diverging,
                preferredReplica,
                isFinal,
                limit,
                ordered);
    }

    public boolean isError() {
        return error != ErrorCode.NONE;
    }

    public boolean hasRecords() {
        return !slice.isEmpty();
    }

    /** Whether the log has records that exceed what was left of the reader's limits. */
    public boolean isWithheld() {
        return slice.isWithheld();
    }

    public boolean isDiverging() {
        return diverging != null;
    }

    /** Whether the reader needs this result at once, although it has no records. */
    public boolean isUrgent() {
        return (isError() && !slice.isPending()) || isDiverging() || preferredReplica != NO_BROKER;
    }
}
