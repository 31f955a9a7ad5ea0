package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.DiskFullException;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import io.moldau.config.TopicTiering;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.record.RecordBatch;
import io.moldau.protocol.record.RecordBatches;
import io.moldau.protocol.runtime.BrokenStateException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of a log: its segments, the three offsets that bound it, its leader epochs and its producers. An
 * operation that changes several of them is one method here, which changes them in the order that survives a failure or
 * a kill in between. Owned by the log, on the partition's loop.
 *
 * <p>Invariants: {@code ordered <= start <= highWatermark <= end}; epochs and producers reflect the records below {@code
 * end}. A failure in the middle of an operation takes the log directory offline, so nothing is appended to parts that
 * disagree.
 */
final class LogState {
    private static final Logger LOG = LoggerFactory.getLogger(LogState.class);

    private final LogContext context;
    private final SegmentList segments;
    private final EpochLog epochs;
    private final ProducerLog producers;
    private final LogDurability durability;
    private final LogCompaction compaction;
    private final LogIntegrity integrity;
    private final BatchCursor cursor;
    private final OpenFiles files;
    private final LogTier tier;
    private final LogHead head;

    /** Orders have deleted the records below it. */
    private long ordered;

    /** The first offset that may be read. */
    private long start;

    /** Every in-sync replica has the records below it. */
    private long highWatermark;

    /** The offset of the next record. */
    private long end;

    /** Runs whenever {@link #start} may have changed. */
    private Runnable onStart = () -> {};

    LogState(LogContext context, LoadedLog loaded) {
        this.context = context;
        this.cursor = new BatchCursor(BatchCursor.SMALL_WINDOW_BYTES);
        this.segments = loaded.segments();
        this.files = new OpenFiles(context, segments, cursor);
        this.producers = loaded.producers();
        this.start = loaded.logStartOffset();
        this.ordered = loaded.orderedStartOffset();
        this.end = segments.active().endOffset();
        setHighWatermark(loaded.highWatermark());
        boolean durable = loaded.recoveryPoint() >= end;
        this.epochs = new EpochLog(context, loaded.epochs(), loaded.epochsChanged(), durable);
        this.durability = new LogDurability(context, segments, epochs, ordered, start, loaded.recoveryPoint());
        this.integrity = new LogIntegrity(context, this, loaded.quarantine());
        this.compaction = new LogCompaction(context, this, cursor);
        this.tier = new LogTier(context, this, loaded.isTiered());
        this.head = new LogHead(context, this, cursor);
    }

    BatchCursor cursor() {
        return cursor;
    }

    SegmentList segments() {
        return segments;
    }

    EpochLog epochs() {
        return epochs;
    }

    ProducerLog producers() {
        return producers;
    }

    LogDurability durability() {
        return durability;
    }

    LogCompaction compaction() {
        return compaction;
    }

    LogIntegrity integrity() {
        return integrity;
    }

    long start() {
        return start;
    }

    long ordered() {
        return ordered;
    }

    LogHead head() {
        return head;
    }

    /** The first offset that can be read from the segments; the bucket has those below it. */
    long localStart() {
        return Math.max(start, Math.min(segments.first().baseOffset(), end));
    }

    LogTier tier() {
        return tier;
    }

    long highWatermark() {
        return highWatermark;
    }

    long end() {
        return end;
    }

    void onStart(Runnable listener) {
        onStart = listener;
    }

    void setHighWatermark(long offset) {
        highWatermark = Math.max(localStart(), Math.min(offset, end));
    }

    /** The high watermark, or the first record below it whose transaction is undecided (KIP-98). */
    long lastStableOffset() {
        return Math.min(highWatermark, Math.max(start, producers.states().firstUnstableOffset(highWatermark)));
    }

    /**
     * Appends whole batches whose offsets follow the log's end, in one write. Allocates nothing per record.
     *
     * @param roll whether the first batch starts a new segment
     */
    void append(ByteBuffer batches, boolean roll, TopicConfig.Segments limits, long nowMs) {
        boolean wasEmpty = segments.active().sizeInBytes() == 0;
        try {
            if (roll) {
                roll(new RecordBatch().wrapStored(batches, batches.position()).baseOffset(), limits, nowMs);
            }
            Segment active = segments.active();
            var written = new RecordBatches(batches);
            active.write(batches, limits.indexIntervalBytes());
            while (written.next()) {
                RecordBatch batch = written.batch();
                // The first batch of a log may begin below its start, and a legacy header has no base offset.
                if (!wasEmpty && !batch.isLegacy()) {
                    Assert.atMost(end, batch.baseOffset(), context.partition(), "no offset is used twice");
                }
                // Advance the end before anything else can fail, or the next batch would reuse offsets (KAFKA-7866).
                end = batch.nextOffset();
                active.added(batch, nowMs, limits.indexIntervalBytes());
                producers.appended(batch, active);
                if (batch.isLegacy()) {
                    epochs.truncated(epochs.epochs().clear());
                } else {
                    epochs.appended(batch.partitionLeaderEpoch(), Math.max(batch.baseOffset(), start));
                }
            }
            durability.appended();
            files.used();
        } catch (IOException e) {
            throw context.dir().fail("appending to " + context.partition(), e);
        } catch (RuntimeException e) {
            // The files and this state may differ now, so failing just this request is not enough.
            throw e instanceof ApiException ? e : new BrokenStateException("the log of " + context.partition(), e);
        }
    }

    /**
     * Seals the active segment and adds a new one.
     *
     * @param baseOffset of the next record, which may be beyond the log's end: a compacted leader has gaps of any size
     */
    void roll(long baseOffset, TopicConfig.Segments limits, long nowMs) throws IOException {
        integrity.quarantine().acceptGap(new OffsetRange(end, baseOffset));
        segments.active().sealAt(baseOffset);
        producers.snapshot(baseOffset);
        producers.countAborted(segments);
        segments.add(createSegment(baseOffset, limits, nowMs));
        // Up to the next record, not to the last one: the cleaner only takes segments below the recovery point.
        durability.flush(baseOffset);
        tier.rolled();
        LOG.debug("{} rolled at offset {}", context.partition(), baseOffset);
    }

    private Segment createSegment(long baseOffset, TopicConfig.Segments limits, long nowMs) throws IOException {
        return Segment.create(context.disk(), context.directory(), baseOffset, limits.maxIndexBytes(), nowMs);
    }

    /** Removes every batch that ends at or after {@code offset}: the log may end below it. */
    void truncateTo(long offset, TopicConfig.Segments limits, long nowMs) {
        context.requireWritable();
        if (offset >= end) {
            // Drop an empty last epoch: the leader may not know it, and the logs would then never agree.
            epochs.truncated(epochs.epochs().truncateFromEnd(end));
            return;
        }
        if (offset < segments.first().baseOffset()) {
            // A higher start would delete the records that only the bucket has, should this replica lead.
            long newStart = tier.hasRemoteRecords() ? Math.min(start, offset) : offset;
            restartAt(newStart, Math.min(ordered, newStart), limits, nowMs);
            return;
        }
        try {
            cut(segments.floor(offset), offset, limits);
            while (endsAfterGap()) {
                cut(segments.size() - 2, offset, limits);
            }
            long newEnd = segments.active().endOffset();
            // Rebuild producers first: once the end offset is lowered, the next batch may be appended (KAFKA-12153).
            producers.rebuild(segments, cursor, newEnd);
            end = newEnd;
            highWatermark = Math.min(highWatermark, newEnd);
            boolean lowered = compaction.truncatedTo(newEnd);
            lowered |= durability.truncatedTo(newEnd);
            start = Math.min(start, newEnd);
            if (ordered > newEnd) {
                ordered = newEnd;
                durability.startLowered(newEnd);
                lowered = true;
            }
            durability.persistTruncation(lowered);
            epochs.truncated(epochs.epochs().truncateFromEnd(newEnd));
        } catch (IOException e) {
            throw context.dir().fail("truncating " + context.partition(), e);
        }
        Assert.atMost(highWatermark, end, context.partition(), "no truncated record counts as replicated");
        Assert.atMost(durability.recoveryPoint(), end, context.partition(), "no truncated record counts as durable");
        tier.truncated();
        boundsChanged();
    }

    /** Makes a segment the last one, and removes its batches from {@code offset} on. */
    private void cut(int index, long offset, TopicConfig.Segments limits) throws IOException {
        markDeleted(segments.removeFrom(index + 1), limits);
        segments.active().unseal();
        segments.active().truncateTo(cursor, offset);
    }

    /** Whether compaction has removed the last offsets of the log: no follower could copy up to its end. */
    private boolean endsAfterGap() {
        Segment last = segments.active();
        return last.sizeInBytes() == 0
                && segments.size() > 1
                && last.baseOffset() > start
                && compaction.mayHaveGaps()
                && integrity.quarantine().isAcceptedGap(OffsetRange.of(last.baseOffset() - 1));
    }

    /** Removes everything; the next record gets {@code offset}, which is at least {@code orderedStart}. */
    void restartAt(long offset, long orderedStart, TopicConfig.Segments limits, long nowMs) {
        context.requireWritable();
        try {
            long oldBaseOffset = segments.first().baseOffset();
            replaceAllSegments(offset, limits, nowMs);
            producers.clear();
            ordered = orderedStart;
            start = offset;
            highWatermark = offset;
            end = offset;
            compaction.truncatedTo(oldBaseOffset);
            durability.restartedAt(orderedStart, offset);
            durability.persistTruncation(true);
            epochs.truncated(epochs.epochs().clear());
        } catch (IOException e) {
            throw context.dir().fail("truncating " + context.partition() + " fully", e);
        }
        tier.truncated();
        boundsChanged();
    }

    /** Removes all segments, and continues where the bucket ends. The {@link LogTier} has noted that durably. */
    void restartAt(RemoteLog.Tail tail, long startOffset, TopicConfig.Segments limits, long nowMs) {
        context.requireWritable();
        try {
            long oldBaseOffset = segments.first().baseOffset();
            replaceAllSegments(tail.endOffset(), limits, nowMs);
            ordered = startOffset;
            start = startOffset;
            highWatermark = tail.endOffset();
            end = tail.endOffset();
            producers.restartAt(end, tail.producers());
            compaction.truncatedTo(oldBaseOffset);
            durability.restartedAt(start, end);
            epochs.restart(tail.epochs(), start);
            durability.persistTruncation(true);
        } catch (IOException e) {
            throw context.dir().fail("restarting " + context.partition() + " at the end of the bucket", e);
        }
        boundsChanged();
    }

    /**
     * Prepares an empty log for a first batch that begins below the log's start. DeleteRecords moves a leader's start
     * into the middle of a batch; a new replica starts at the same offset, and its first segment begins with that
     * batch.
     *
     * @throws ApiException OFFSET_OUT_OF_RANGE if the log has records, or the batch ends below the start
     */
    void beginBelowStart(RecordBatch batch, TopicConfig.Segments limits, long nowMs) {
        boolean isEmpty = segments.size() == 1 && segments.active().sizeInBytes() == 0;
        if (!isEmpty || batch.nextOffset() <= end) {
            throw new ApiException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    context.partition() + " ends at offset " + end + " and received offset " + batch.baseOffset());
        }
        try {
            replaceAllSegments(batch.baseOffset(), limits, nowMs);
        } catch (IOException e) {
            throw context.dir().fail("appending to " + context.partition(), e);
        }
    }

    private void replaceAllSegments(long baseOffset, TopicConfig.Segments limits, long nowMs) throws IOException {
        markDeleted(segments.all(), limits);
        // The retired segments stay in the list until there is another: the list is never empty.
        segments.replaceAll(createSegment(baseOffset, limits, nowMs));
    }

    /** Raises the first readable offset; the next round of retention deletes the segments below it. */
    void startAt(long offset) {
        context.requireWritable();
        if (offset > end) {
            throw new ApiException(
                    ErrorCode.OFFSET_OUT_OF_RANGE, context.partition() + " ends at " + end + ", before " + offset);
        }
        raiseStart(offset);
    }

    private void raiseStart(long offset) {
        if (offset > ordered) {
            ordered = offset;
            start = Math.max(start, offset);
            highWatermark = Math.max(highWatermark, offset);
            tier.ordered(offset);
            durability.startRaised(offset);
            epochs.truncated(epochs.epochs().truncateFromStart(offset));
            boundsChanged();
        }
    }

    /** Moves the first readable offset without an order: no file goes. The caller provides for a lower one. */
    void serveFrom(long offset) {
        start = Math.max(ordered, offset);
        setHighWatermark(highWatermark);
        boundsChanged();
    }

    private void boundsChanged() {
        Assert.atMost(ordered, start, context.partition(), "no deleted record is served");
        Assert.atMost(start, highWatermark, context.partition(), "the high watermark is not below the start");
        integrity.quarantine().retain(localStart(), end);
        onStart.run();
    }

    /**
     * Deletes the oldest segments that are below the start or beyond the topic's limits; returns how many.
     * Those of a tiered topic go in the first round after their order is durable.
     */
    int deleteOldSegments(TopicConfig config, long nowMs) {
        try {
            // While the bucket has older records, the limits apply to these first: the leader raises the start.
            int count = tier.hasRemoteRecords()
                    ? 0
                    : new Retention(config.retention(), ordered, highWatermark, nowMs, segments.sizeInBytes())
                            .countDeletable(segments, cursor);
            if (count > 0) {
                long deletedEnd = segments.get(count - 1).endOffset();
                Assert.atMost(
                        deletedEnd, highWatermark, context.partition(), "retention deletes only what is replicated");
                if (deletedEnd > durability.durableStart()
                        && TopicTiering.of(config).enabled()) {
                    // After a kill, a start without a stored order would look like a loss, and stop the uploads.
                    raiseStart(deletedEnd);
                    count = Math.max(0, segments.floor(durability.durableStart()));
                }
            }
            if (count == segments.size()) {
                roll(end, config.segments(), nowMs);
            }
            if (count > 0) {
                deleteFirst(count, config.segments());
            }
            return count;
        } catch (CorruptSegmentException | IOException e) {
            integrity.onFailure("retention of", e);
            return 0;
        }
    }

    private void deleteFirst(int count, TopicConfig.Segments limits) throws IOException {
        List<Segment> old = segments.removeFirst(count);
        long newStart = Math.max(ordered, segments.first().baseOffset());
        long oldBase = old.get(0).baseOffset();
        LOG.info("{} deletes {} segments, offsets {} to {}", context.partition(), count, oldBase, newStart);
        // The start offset first: no reader may look for a segment whose files are gone.
        raiseStart(newStart);
        producers.deletedBefore(segments.first().baseOffset());
        markDeleted(old, limits);
    }

    /** Deletes the segments below one that begins at {@code offset}, and keeps the start; returns how many. */
    int deleteLocalBelow(long offset, TopicConfig.Segments limits) {
        Assert.atMost(offset, durability.recoveryPoint(), context.partition(), "the new first segment is durable");
        List<Segment> old = segments.removeFirst(Math.max(0, segments.floor(offset)));
        LOG.info("{} leaves {} segments below offset {} to the bucket", context.partition(), old.size(), offset);
        try {
            producers.deletedBefore(segments.first().baseOffset());
            markDeleted(old, limits);
        } catch (IOException e) {
            throw context.dir().fail("deleting uploaded segments of " + context.partition(), e);
        }
        boundsChanged();
        return old.size();
    }

    /** Renames the files of segments now, so that no restart finds them, and deletes them after the topic's delay. */
    void markDeleted(List<Segment> old, TopicConfig.Segments limits) throws IOException {
        var paths = new ArrayList<String>();
        for (Segment segment : old) {
            paths.addAll(segment.markDeleted());
        }
        context.deleteLater(paths, limits.deleteDelayMs());
    }

    /** Called after a cleaning or a repair has replaced segments. */
    void segmentsReplaced() {
        try {
            if (context.dir().isOnline()) {
                producers.countAborted(segments);
            }
        } catch (DiskFullException e) {
            LOG.warn("The aborted transactions of {} are counted later: {}", context.partition(), e.getMessage());
        } catch (IOException e) {
            context.dir().fail("counting the aborted transactions of " + context.partition(), e);
        }
    }

    OpenFiles files() {
        return files;
    }

    /** Flushes and closes everything, as a clean shutdown does, unless the directory is offline. Blocks. */
    boolean close() throws IOException {
        files.leave();
        if (!context.dir().isOnline()) {
            abandon();
            return false;
        }
        durability.flushNow(end);
        segments.close();
        producers.countAborted(segments);
        producers.close(end, segments.sizeInBytes() > 0);
        context.dir().highWatermarks().set(context.partition(), highWatermark);
        return true;
    }

    /** Closes the files as they are. */
    void abandon() {
        files.leave();
        try {
            segments.abandon();
        } catch (IOException e) {
            context.dir().fail("closing " + context.partition(), e);
        }
    }
}
