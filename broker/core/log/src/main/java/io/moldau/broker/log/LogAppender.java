package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.producer.DuplicateBatch;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.Segment;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.BatchDefect;
import io.moldau.protocol.record.BatchFilter;
import io.moldau.protocol.record.ControlRecord;
import io.moldau.protocol.record.InvalidBatchException;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.record.TimestampType;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Decides whether a batch may be appended and whether it needs a new segment, and stamps what the leader adds to it:
 * offsets, epoch, and the time if the topic uses LogAppendTime. Owned by the log.
 */
final class LogAppender {
    /** Limit on the records of a batch that is converted, which occupies the loop. */
    private static final int MAX_CONVERTED_BYTES = 64 << 20;

    /** The longest delay of a flush that {@code flush.ms} requires. */
    private static final long MAX_FLUSH_CHECK_MS = 1_000;

    private static final long MIN_FLUSH_CHECK_MS = 10;

    private final LogContext context;
    private final LogState state;
    private final BatchCursor cursor;

    /** Shortens the age limit of the active segment: partitions that were created together do not roll together. */
    private long jitterMs;

    private TopicConfig.Flush flushLimits = new TopicConfig.Flush(Long.MAX_VALUE, Long.MAX_VALUE);
    private boolean flushCheckPending;

    LogAppender(LogContext context, LogState state, BatchCursor cursor) {
        this.context = context;
        this.state = state;
        this.cursor = cursor;
    }

    AppendResult asLeader(RecordBatch batch, int leaderEpoch, TopicConfig config, long nowMs) {
        context.requireWritable();
        requireFits(batch.sizeInBytes(), config);
        DuplicateBatch duplicate = state.producers().states().check(batch);
        if (duplicate != null) {
            long timeMs = config.timestamps().logAppendTime() ? duplicate.timestamp() : RecordBatch.NO_TIMESTAMP;
            return new AppendResult(duplicate.baseOffset(), duplicate.lastOffset(), timeMs, true);
        }
        return stampAndAppend(batch, leaderEpoch, config, nowMs);
    }

    /**
     * Appends a coordinator's transactional batch. Markers are exempt from size limits: a transaction must be able to
     * end.
     */
    AppendResult asCoordinator(RecordBatch batch, int leaderEpoch, TopicConfig config, long nowMs) {
        context.requireWritable();
        ControlRecord marker = ControlRecord.of(batch);
        if (marker == null) {
            requireFits(batch.sizeInBytes(), config);
        }
        state.producers().states().checkCoordinated(batch, marker);
        return stampAndAppend(batch, leaderEpoch, config, nowMs);
    }

    /** Appends a batch as messages of format 0 or 1. Refuses what those cannot hold, rather than drop it. */
    AppendResult asMessages(RecordBatch batch, byte format, TopicConfig config, long nowMs) {
        context.requireWritable();
        if (batch.hasProducerId()) {
            throw needsFormat2("idempotence and transactions");
        }
        boolean logAppendTime = stamp(batch, RecordBatch.NO_PARTITION_LEADER_EPOCH, config, nowMs);
        ByteBuffer messages = convert(batch, format);
        for (var each = new RecordBatches(messages); each.next(); ) {
            requireFits(each.batch().sizeInBytes(), config);
        }
        appendAll(messages, config, nowMs);
        return new AppendResult(
                batch.baseOffset(), batch.lastOffset(), logAppendTime ? nowMs : RecordBatch.NO_TIMESTAMP, false);
    }

    private ByteBuffer convert(RecordBatch batch, byte format) {
        // Records that are not compressed take the memory of their request already.
        int maxBytes = batch.isCompressed() ? context.services().maxConvertedBytes() : MAX_CONVERTED_BYTES;
        try (var records = new BatchFilter(maxBytes)) {
            long next = batch.baseOffset();
            for (records.open(batch); records.next(); records.keep()) {
                if (records.offset() != next++) {
                    throw new InvalidBatchException(
                            BatchDefect.BAD_RECORD, "the records' offsets do not follow each other");
                } else if (records.hasHeaders()) {
                    throw needsFormat2("headers");
                }
            }
            return records.writeMessages(format);
        } catch (InvalidBatchException e) {
            throw new ApiException(e.defect().errorCode(), String.valueOf(e.getMessage()));
        }
    }

    private ApiException needsFormat2(String feature) {
        return new ApiException(
                ErrorCode.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                feature + " need a message.format.version of 0.11 or later in topic "
                        + context.partition().topic());
    }

    /** Returns whether the batch has got the broker's time. */
    private boolean stamp(RecordBatch batch, int leaderEpoch, TopicConfig config, long nowMs) {
        boolean logAppendTime = config.timestamps().logAppendTime();
        if (logAppendTime) {
            batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, nowMs);
        } else if (batch.timestampType() != TimestampType.CREATE_TIME) {
            batch.setMaxTimestamp(TimestampType.CREATE_TIME, batch.maxTimestamp());
        }
        batch.setBaseOffset(state.end());
        batch.setPartitionLeaderEpoch(leaderEpoch);
        return logAppendTime;
    }

    private AppendResult stampAndAppend(RecordBatch batch, int leaderEpoch, TopicConfig config, long nowMs) {
        boolean logAppendTime = stamp(batch, leaderEpoch, config, nowMs);
        state.segments().appending(batch.sizeInBytes(), nowMs);
        state.append(
                batch.buffer().slice(batch.position(), batch.sizeInBytes()),
                rollsBefore(batch, config.segments(), nowMs),
                config.segments(),
                nowMs);
        flushIfDue(config);
        return new AppendResult(
                batch.baseOffset(), batch.lastOffset(), logAppendTime ? nowMs : RecordBatch.NO_TIMESTAMP, false);
    }

    /**
     * Appends the leader's batches unchanged, with one write for those that continue the active segment. Of a
     * compressed message of format 0 or 1 that begins before the log's end, it appends the rest.
     *
     * @return the number of bytes appended; 0 while a truncation is pending
     */
    int asFollower(ByteBuffer batches, TopicConfig config, long nowMs) {
        context.requireWritable();
        return state.durability().isTruncationPending() ? 0 : appendAll(batches, config, nowMs);
    }

    private int appendAll(ByteBuffer batches, TopicConfig config, long nowMs) {
        TopicConfig.Segments limits = config.segments();
        var walk = new RecordBatches(batches);
        RecordBatch batch = walk.batch();
        boolean more = walk.next();
        while (more) {
            if (batch.baseOffset() < state.end()) {
                if (batch.isLegacy()
                        && batch.nextOffset() > state.end()
                        && state.segments().sizeInBytes() > 0) {
                    appendAll(restOf(batch), config, nowMs);
                    more = walk.next();
                    continue;
                }
                state.beginBelowStart(batch, limits, nowMs);
            }
            boolean roll = rollsBefore(batch, limits, nowMs);
            // The first batch of a segment goes alone, as the segment's age counts from it.
            boolean alone = roll || state.segments().active().sizeInBytes() == 0;
            int from = batch.position();
            int count = 0;
            int bytes = 0;
            long nextOffset;
            do {
                count++;
                bytes += batch.sizeInBytes();
                nextOffset = batch.nextOffset();
                more = walk.next();
            } while (more && !alone && batch.baseOffset() >= nextOffset && hasRoom(batch, count, bytes, limits, nowMs));
            state.segments().appending(bytes, nowMs);
            state.append(batches.slice(from, bytes), roll, limits, nowMs);
        }
        flushIfDue(config);
        return walk.nextPosition() - batches.position();
    }

    /**
     * The records of a compressed message from the log's end on. Replicas need not agree on where such messages begin
     * and end: compaction moves both, and no leader epoch shows a divergence.
     */
    private ByteBuffer restOf(RecordBatch message) {
        try (var records = new BatchFilter(MAX_CONVERTED_BYTES)) {
            for (records.open(message); records.next(); ) {
                if (records.offset() >= state.end()) {
                    records.keep();
                }
            }
            return records.write();
        } catch (InvalidBatchException e) {
            throw new ApiException(e.defect().errorCode(), String.valueOf(e.getMessage()));
        }
    }

    /** Decides whether the batch starts a new segment, and chooses that segment's jitter. */
    private boolean rollsBefore(RecordBatch batch, TopicConfig.Segments limits, long nowMs) {
        boolean roll = !hasRoom(batch, 0, 0, limits, nowMs);
        if (roll) {
            chooseJitter(limits);
        }
        return roll;
    }

    /**
     * Whether the active segment has room for the batch: bytes, indexes, relative offsets and age.
     *
     * @param pendingBatches that come before this one and are not written yet; each may take an index entry
     * @param pendingBytes their size
     */
    private boolean hasRoom(
            RecordBatch batch, int pendingBatches, int pendingBytes, TopicConfig.Segments limits, long nowMs) {
        Segment active = state.segments().active();
        if (active.isBeyondIndex(batch.lastOffset())) {
            return false;
        }
        try {
            return active.sizeInBytes() == 0
                    || ((long) active.sizeInBytes() + pendingBytes + batch.sizeInBytes() <= limits.maxBytes()
                            && active.freeIndexEntries() > pendingBatches
                            && active.ageMs(cursor, batch.maxTimestamp(), nowMs) <= limits.maxAgeMs() - jitterMs);
        } catch (IOException e) {
            throw context.dir().fail("appending to " + context.partition(), e);
        }
    }

    void chooseJitter(TopicConfig.Segments limits) {
        long maxMs = Math.min(limits.maxJitterMs(), limits.maxAgeMs());
        jitterMs = maxMs <= 0 ? 0 : context.services().random().nextLong(maxMs);
    }

    /** Starts a flush if the topic's limits require one. */
    void flushIfDue(TopicConfig config) {
        flushLimits = config.flush();
        flushIfDue();
    }

    private void flushIfDue() {
        state.durability().maybeFlush(state.end(), flushLimits.maxRecords(), flushLimits.maxAgeMs());
        if (flushLimits.maxAgeMs() < Long.MAX_VALUE
                && !flushCheckPending
                && state.end() > state.durability().recoveryPoint()) {
            flushCheckPending = true;
            context.loop()
                    .schedule(
                            Math.max(MIN_FLUSH_CHECK_MS, Math.min(flushLimits.maxAgeMs(), MAX_FLUSH_CHECK_MS)), () -> {
                                flushCheckPending = false;
                                if (!context.isClosed() && context.dir().isOnline()) {
                                    flushIfDue();
                                }
                            });
        }
    }

    private void requireFits(int batchBytes, TopicConfig config) {
        if (batchBytes > config.maxMessageBytes()) {
            throw new ApiException(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "batch of " + batchBytes + " bytes > max.message.bytes=" + config.maxMessageBytes() + " of topic "
                            + context.partition().topic());
        }
        int segmentBytes = config.segments().maxBytes();
        if (batchBytes > segmentBytes) {
            throw new ApiException(
                    ErrorCode.RECORD_LIST_TOO_LARGE,
                    "batch of " + batchBytes + " bytes > segment.bytes=" + segmentBytes + " of topic "
                            + context.partition().topic());
        }
    }

    /** Whether a timer will ask for a flush. */
    boolean awaitsFlush() {
        return flushCheckPending;
    }
}
