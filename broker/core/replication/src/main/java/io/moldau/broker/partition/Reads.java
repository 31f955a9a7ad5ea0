package io.moldau.broker.partition;

import io.moldau.broker.log.EpochEnd;
import io.moldau.broker.log.LastChecksum;
import io.moldau.broker.log.Log;
import io.moldau.broker.log.TimestampedOffset;
import io.moldau.broker.log.segment.ColdRead;
import io.moldau.broker.log.segment.LogSlice;
import io.moldau.broker.partition.ReadResult.DivergingEpoch;
import io.moldau.broker.partition.ReadResult.Throttle;
import io.moldau.broker.partition.Role.Follower;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.runtime.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads from one replica, for the followers of this leader and for consumers: each reads up to the offset that is
 * visible to it. Owned by the partition's loop.
 */
public final class Reads {

    private static final int UNKNOWN_EPOCH = -1;
    private static final int NO_BROKER = -1;

    /** The current leadership of this replica. */
    interface Leadership {

        /**
         * The leader's state, after a check of the request's leader epoch; −1 skips the check.
         *
         * @throws ApiException if this replica does not lead, or leads in another epoch
         */
        LeaderState in(int requestEpoch);
    }

    private final Log log;
    private final Supplier<Role> role;
    private final Leadership leadership;
    private final ParkedRequests parked;
    private final Clock clock;

    /** Null until a consumer reads below the first segment. */
    private @Nullable BucketReads bucket;

    Reads(Log log, Supplier<Role> role, Leadership leadership, ParkedRequests parked, Clock clock) {
        this.parked = parked;
        this.log = log;
        this.role = role;
        this.leadership = leadership;
        this.clock = clock;
    }

    /**
     * Reads records that the reader may see. The offset that a follower requests tells the leader its progress. A
     * consumer gets no records while they come from the bucket; the partition's {@link FetchWaiters} are woken then.
     *
     * @return the caller closes its slice
     */
    public ReadResult read(ReadRequest request) {
        try {
            ReadResult result = request.reader() instanceof Reader.Replica replica
                    ? leadership.in(request.currentLeaderEpoch()).read(replica, request)
                    : readFor((Reader.Consumer) request.reader(), request);
            if (!(request.reader() instanceof Reader.Consumer consumer) || consumer.comparesReplicas()) {
                result = result.withOrderedStart(log.orderedStartOffset());
            }
            return result.withTransactions(log.lastStableOffset(), result.aborted());
        } catch (ApiException e) {
            return ReadResult.failed(e.error());
        }
    }

    private ReadResult readFor(Reader.Consumer consumer, ReadRequest request) {
        role.get().requireEpoch(request.currentLeaderEpoch());
        int closer = isReadableFollowerFor(consumer)
                ? NO_BROKER
                : leadership.in(UNKNOWN_EPOCH).replicaFor(consumer, request.offset());
        if (closer >= 0) {
            return ReadResult.redirect(log.highWatermark(), log.logStartOffset(), closer);
        }
        if (!consumer.knowsZstd() && log.config().compressionType().equals("zstd")) {
            return ReadResult.failed(ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
        } else if (consumer.format() < log.formats().stored() && !log.formats().convertsDown()) {
            return ReadResult.failed(ErrorCode.UNSUPPORTED_VERSION);
        }
        ReadResult mismatch = checkPosition(log, request);
        if (mismatch != null) {
            return mismatch;
        }
        ReadResult result =
                request.offset() < log.localStartOffset() ? remote(consumer, request) : local(consumer, request);
        // A final result would hold until the next append, by when the choice may be forgotten again.
        return closer == ReplicaChoice.UNDECIDED && result.isFinal() ? result.withoutRecords() : result;
    }

    private ReadResult local(Reader.Consumer consumer, ReadRequest request) {
        return consumer.readCommitted()
                ? committedRecords(log, request)
                : records(log, request, log.highWatermark(), true);
    }

    private ReadResult remote(Reader.Consumer consumer, ReadRequest request) {
        if (bucket == null) {
            bucket = new BucketReads(log, parked::wakeReaders);
        }
        ReadResult result = bucket.read(consumer, request);
        return result != null ? result : local(consumer, request.at(log.localStartOffset()));
    }

    /**
     * Checks that the reader's position is in this log: its epochs match those of the log, and the log has its offset.
     * A follower's offset has to be in the segments.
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
        if (request.reader() instanceof Reader.Replica && request.offset() < log.localStartOffset()) {
            return ReadResult.movedToBucket(log.highWatermark(), log.logStartOffset());
        }
        return null;
    }

    /**
     * Compares a follower's last batch with this log's, if the request has its checksum.
     *
     * @throws ApiException INVALID_RECORD if they differ
     */
    static void requireSameHistory(Log log, ReadRequest request) {
        if (request.lastChecksum() != LastChecksum.NONE) {
            long own = log.checksumBefore(request.offset());
            if (own != LastChecksum.NONE && own != request.lastChecksum()) {
                throw new ApiException(ErrorCode.INVALID_RECORD);
            }
        }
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
    private static ReadResult records(Log log, ReadRequest request, long end, boolean mayBeFinal) {
        if (mayBeFinal && request.offset() >= end) {
            return ReadResult.nothingNew(log.highWatermark(), log.logStartOffset());
        }
        return ReadResult.records(log.highWatermark(), log.logStartOffset(), slice(log, request, end));
    }

    /** A follower needs the batches without records as well: they hold the state of producers. */
    private static LogSlice slice(Log log, ReadRequest request, long end) {
        // If no batch fits, its header need not come from the disk. The first records of a response always get a file.
        if (!request.minOneBatch()
                && request.offset() < end
                && (request.maxBytes() == 0
                        || !log.hasFileFor(request.offset(), !(request.reader() instanceof Reader.Consumer)))) {
            return LogSlice.withheld(request.offset());
        }
        ColdRead cold = request.mayBlock() ? null : log.coldRead(request.offset(), request.maxBytes(), end);
        if (cold != null) {
            return LogSlice.cold(request.offset(), cold);
        }
        if (!(request.reader() instanceof Reader.Consumer consumer)) {
            return log.read(request.offset(), request.maxBytes(), end, request.minOneBatch());
        }
        if (consumer.format() < RecordBatch.MAGIC_V2) {
            return log.readMessages(request.offset(), request.maxBytes(), end, request.minOneBatch());
        }
        LogSlice slice = log.readRecords(request.offset(), request.maxBytes(), end, request.minOneBatch());
        // kafka-go's versions of Fetch end before those that read from followers. Later clients keep full responses.
        return consumer.mayReadFollowers() ? slice : log.beforeEmptyBatches(slice);
    }

    /** Records below the last stable offset, and the aborted transactions among them. */
    private static ReadResult committedRecords(Log log, ReadRequest request) {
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

    private boolean isReadableFollowerFor(Reader.Consumer consumer) {
        return consumer.mayReadFollowers() && role.get() instanceof Follower;
    }

    /**
     * Finds an offset by timestamp, as far as the replica knows it without the bucket.
     *
     * @throws ApiException with the error for the response; OFFSET_NOT_AVAILABLE for a consumer while this leader is
     *     not sure of its high watermark (KIP-207)
     */
    public TimestampedOffset findOffset(Reader reader, long timestamp, int currentLeaderEpoch) {
        if (reader instanceof Reader.Consumer consumer && isReadableFollowerFor(consumer)) {
            role.get().requireEpoch(currentLeaderEpoch);
            return OffsetLookup.find(
                    log, timestamp, endFor(consumer), role.get().leaderEpoch());
        }
        LeaderState leader = leadership.in(currentLeaderEpoch);
        int epoch = leader.role().leaderEpoch();
        if (reader instanceof Reader.Consumer consumer) {
            return OffsetLookup.findVisible(log, timestamp, endFor(consumer), epoch, leader.isSureOfHighWatermark());
        }
        return OffsetLookup.find(log, timestamp, log.endOffset(), epoch);
    }

    /**
     * Like {@link #findOffset}, in both tiers. The answer is that of the moment of the call.
     *
     * @return completes on the loop, at once unless the bucket has to be asked; may fail with an {@link ApiException}
     * @throws ApiException as {@link #findOffset} does
     */
    public CompletableFuture<TimestampedOffset> lookUpOffset(Reader reader, long timestamp, int currentLeaderEpoch) {
        if (!RemoteLookup.isNeeded(log, timestamp)) {
            return CompletableFuture.completedFuture(findOffset(reader, timestamp, currentLeaderEpoch));
        }
        Reader.Consumer consumer = reader instanceof Reader.Consumer client ? client : null;
        role.get().requireEpoch(currentLeaderEpoch);
        boolean sure = (consumer != null && isReadableFollowerFor(consumer))
                || leadership.in(currentLeaderEpoch).isSureOfHighWatermark()
                || consumer == null;
        return RemoteLookup.find(log, timestamp, consumer == null ? log.endOffset() : endFor(consumer))
                .thenApply(found -> OffsetLookup.requireSure(found, timestamp, sure));
    }

    /** Like {@link #findSegments}, in both tiers; completes as {@link #lookUpOffset} does. */
    public CompletableFuture<List<Long>> lookUpSegments(Reader reader, long timestamp, int maxOffsets) {
        return RemoteLookup.withSegments(log, findSegments(reader, timestamp, maxOffsets), timestamp, maxOffsets);
    }

    private long endFor(Reader.Consumer consumer) {
        return consumer.readCommitted() ? log.lastStableOffset() : log.highWatermark();
    }

    /**
     * The base offsets of segments, and the end of the log, newest first: the answer to clients from before records had
     * timestamps. Only brokers and tools that ask a chosen replica learn of offsets above the high watermark.
     *
     * @param timestamp of the last append; −1 for any, −2 for the log's start alone
     * @throws ApiException with the error for the response
     */
    public List<Long> findSegments(Reader reader, long timestamp, int maxOffsets) {
        Reader.Consumer consumer = reader instanceof Reader.Consumer client ? client : null;
        if (consumer == null || !isReadableFollowerFor(consumer)) {
            leadership.in(UNKNOWN_EPOCH);
        }
        long end = consumer == null || consumer.mayReadFollowers() ? log.endOffset() : log.highWatermark();
        return OffsetLookup.findSegments(log, timestamp, maxOffsets, end, clock.wallMs());
    }

    /**
     * The end offset of an epoch in this log (KIP-101, KIP-279). Throws an {@link ApiException} with the error for the
     * response.
     */
    public EpochEnd endOfEpoch(int leaderEpoch, int currentLeaderEpoch) {
        leadership.in(currentLeaderEpoch);
        return log.endOfEpoch(leaderEpoch);
    }
}
