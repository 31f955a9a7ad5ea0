package io.moldau.broker.partition;

import io.moldau.broker.log.EpochEnd;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.ReadResult.DivergingEpoch;
import io.moldau.broker.partition.ReadResult.Throttle;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import org.jspecify.annotations.Nullable;

/** Reads from a replica's log, for followers and consumers. Stateless. */
final class LogReading {

    private LogReading() {}

    /**
     * Checks that the reader's position is in this log: its epochs match those of the log, and the log has its offset.
     *
     * @return the answer to a reader whose position is not in this log, or null
     * @throws ApiException OFFSET_OUT_OF_RANGE if the reader's epoch cannot be compared
     */
    static @Nullable ReadResult checkPosition(Log log, ReadRequest request) {
        DivergingEpoch diverging = divergence(log, request);
        if (diverging != null) {
            return ReadResult.diverging(log.highWatermark(), log.logStartOffset(), diverging);
        }
        if (request.offset() < log.logStartOffset() || request.offset() > log.endOffset()) {
            return ReadResult.outOfRange(log.highWatermark(), log.logStartOffset());
        }
        return null;
    }

    /** Compares the reader's last epoch with those of this log (KIP-595). */
    private static @Nullable DivergingEpoch divergence(Log log, ReadRequest request) {
        if (request.lastFetchedEpoch() < 0) {
            return null;
        }
        EpochEnd end = log.endOfEpoch(request.lastFetchedEpoch());
        if (end.endOffset() < 0) {
            throw new ApiException(ErrorCode.OFFSET_OUT_OF_RANGE);
        }
        boolean diverges = end.epoch() < request.lastFetchedEpoch() || end.endOffset() < request.offset();
        return diverges ? new DivergingEpoch(end.epoch(), end.endOffset()) : null;
    }

    /** All records of the log for a follower, unless the replication quota holds them back. */
    static ReadResult records(Log log, ReadRequest request, boolean mayBeFinal, Throttle throttle) {
        return throttle == Throttle.HELD_BACK
                ? ReadResult.heldBack(log.highWatermark(), log.logStartOffset())
                : records(log, request, log.endOffset(), mayBeFinal).withThrottle(throttle);
    }

    /**
     * Records from the requested offset on.
     *
     * @param end exclusive: the reader sees no record from there on
     * @param mayBeFinal whether a result without records is {@linkplain ReadResult#isFinal final}
     */
    static ReadResult records(Log log, ReadRequest request, long end, boolean mayBeFinal) {
        if (mayBeFinal && request.offset() >= end) {
            return ReadResult.nothingNew(log.highWatermark(), log.logStartOffset());
        }
        return ReadResult.records(log.highWatermark(), log.logStartOffset(), slice(log, request, end));
    }

    /** A follower needs the batches without records as well: they hold the state of producers. */
    private static LogSlice slice(Log log, ReadRequest request, long end) {
        if (!(request.reader() instanceof Reader.Consumer consumer)) {
            return log.read(request.offset(), request.maxBytes(), end, request.minOneBatch());
        }
        LogSlice slice = log.readRecords(request.offset(), request.maxBytes(), end, request.minOneBatch());
        // kafka-go's versions of Fetch end before those that read from followers. Later clients keep full responses.
        return consumer.mayReadFollowers() ? slice : log.beforeEmptyBatches(slice);
    }

    /** Records below the last stable offset, and the aborted transactions among them. */
    static ReadResult committedRecords(Log log, ReadRequest request) {
        ReadResult records = records(log, request, log.lastStableOffset(), true);
        boolean complete = false;
        try {
            // A transaction whose marker the consumer does not get would hide the later ones of its producer.
            long from = Math.max(request.offset(), records.slice().baseOffset());
            ReadResult result = records.withTransactions(
                    records.lastStableOffset(), log.abortedTransactions(from, records.slice()));
            complete = true;
            return result;
        } finally {
            if (!complete) {
                records.slice().close();
            }
        }
    }
}
