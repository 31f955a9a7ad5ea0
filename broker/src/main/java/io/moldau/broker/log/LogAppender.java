package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.producer.DuplicateBatch;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.Segment;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.ControlRecord;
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
    private final LogContext context;
    private final LogState state;
    private final BatchCursor cursor;

    /** Shortens the age limit of the active segment: partitions that were created together do not roll together. */
    private long jitterMs;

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

    private AppendResult stampAndAppend(RecordBatch batch, int leaderEpoch, TopicConfig config, long nowMs) {
        boolean logAppendTime = config.timestamps().logAppendTime();
        if (logAppendTime) {
            batch.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, nowMs);
        } else if (batch.timestampType() != TimestampType.CREATE_TIME) {
            batch.setMaxTimestamp(TimestampType.CREATE_TIME, batch.maxTimestamp());
        }
        batch.setBaseOffset(state.end());
        batch.setPartitionLeaderEpoch(leaderEpoch);
        append(batch, config.segments(), nowMs);
        flushIfDue(config);
        return new AppendResult(
                batch.baseOffset(), batch.lastOffset(), logAppendTime ? nowMs : RecordBatch.NO_TIMESTAMP, false);
    }

    /**
     * Appends the leader's batches unchanged.
     *
     * @return the number of bytes appended; 0 while a truncation is pending
     */
    int asFollower(ByteBuffer batches, TopicConfig config, long nowMs) {
        context.requireWritable();
        if (state.durability().isTruncationPending()) {
            return 0;
        }
        var walk = new RecordBatches(batches);
        int appended = 0;
        while (walk.next()) {
            RecordBatch batch = walk.batch();
            if (batch.baseOffset() < state.end()) {
                state.beginBelowStart(batch, config.segments(), nowMs);
            }
            append(batch, config.segments(), nowMs);
            appended += batch.sizeInBytes();
        }
        flushIfDue(config);
        return appended;
    }

    private void append(RecordBatch batch, TopicConfig.Segments limits, long nowMs) {
        boolean roll;
        try {
            roll = mustRollBefore(batch, limits, nowMs);
        } catch (IOException e) {
            throw context.dir().fail("appending to " + context.partition(), e);
        }
        if (roll) {
            chooseJitter(limits);
        }
        state.append(batch, roll, limits, nowMs);
    }

    /** Whether the active segment has no room for the batch: bytes, indexes, relative offsets or age. */
    private boolean mustRollBefore(RecordBatch batch, TopicConfig.Segments limits, long nowMs) throws IOException {
        Segment active = state.segments().active();
        if (active.isBeyondIndex(batch.lastOffset())) {
            return true;
        }
        return active.sizeInBytes() > 0
                && (active.sizeInBytes() > limits.maxBytes() - batch.sizeInBytes()
                        || active.indexesFull()
                        || active.ageMs(cursor, batch.maxTimestamp(), nowMs) > limits.maxAgeMs() - jitterMs);
    }

    void chooseJitter(TopicConfig.Segments limits) {
        long maxMs = Math.min(limits.maxJitterMs(), limits.maxAgeMs());
        jitterMs = maxMs <= 0 ? 0 : context.services().random().nextLong(maxMs);
    }

    /** Starts a flush if the topic's limits require one. */
    void flushIfDue(TopicConfig config) {
        state.durability()
                .maybeFlush(
                        state.end(), config.flush().maxRecords(), config.flush().maxAgeMs());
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
}
