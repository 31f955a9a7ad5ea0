package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.checkpoint.PartitionMetadataFile;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.disk.Packer;
import io.moldau.broker.log.disk.Unpacker;
import io.moldau.broker.log.segment.FlushHandle;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Flushes a log and tracks its recovery point. Flushes run off the loop, one at a time; requests that arrive during a
 * flush share the next one. Owned by the log, on the partition's loop.
 *
 * <p>Invariant: everything below the recovery point was forced, together with the leader epochs, the directory entries
 * and the topic id that a restart needs to use it, and was not truncated since.
 *
 * <p>An empty log forces nothing: if a crash loses its directory, the controller's next request creates it again. So a
 * thousand logs are created without waiting for the disk. The first record forces the directory and the topic id;
 * without the id, its records could be mistaken for records of a later topic with the same name.
 */
final class LogDurability {
    private final LogContext context;
    private final SegmentList segments;
    private final EpochLog epochs;

    /** Everything below it is durable. */
    private long recoveryPoint;

    /** The offset that the next flush has to reach; the recovery point if no flush is requested. */
    private long requestedOffset;

    private boolean flushing;

    /** Whether the log has unflushed records, and since when, on the monotonic clock. */
    private boolean unflushed;

    private long unflushedSinceMs;

    /** The ordered log start offset, and what a restart after a crash finds of it. */
    private long start;

    private long durableStart;
    private boolean writingStart;

    /** The further writes without which a restart would not accept the checkpointed start. */
    private int awaitedWrites;

    /** Runs when {@link #durableStart} has risen. */
    private Runnable onStartDurable = () -> {};

    private @Nullable Runnable afterNextStart;

    /** Runs after each flush, successful or not. */
    private Runnable onFlushed = () -> {};

    /** Counts truncations: a flush that started before one proves nothing about the records appended after it. */
    private int truncations;

    /** Truncations that a machine crash might undo. */
    private int pendingTruncations;

    /**
     * Actions that wait until no truncation is pending: the replica fetcher, once per leader epoch that began
     * meanwhile.
     */
    private final List<Runnable> afterTruncations = new ArrayList<>();

    /** Whether the directory and the topic id are durable, or a task that forces them was started. */
    private boolean directoryRequested;

    private boolean directoryDurable;

    /** The active segment when the last flush began. That flush has forced the names of the segments up to it. */
    private @Nullable Segment lastFlushedActive;

    /** Whether a task on the loop is about to start the requested flush. */
    private boolean flushPosted;

    /** @param recoveryPoint beyond {@code start} only if an earlier flush forced the directory as well */
    LogDurability(
            LogContext context, SegmentList segments, EpochLog epochs, long ordered, long start, long recoveryPoint) {
        this.context = context;
        this.segments = segments;
        this.epochs = epochs;
        this.recoveryPoint = recoveryPoint;
        this.requestedOffset = recoveryPoint;
        this.start = ordered;
        this.durableStart = ordered;
        this.directoryDurable = recoveryPoint > start;
        this.directoryRequested = directoryDurable;
        context.noteName();
    }

    long recoveryPoint() {
        return recoveryPoint;
    }

    int truncations() {
        return truncations;
    }

    void onFlushed(Runnable listener) {
        onFlushed = listener;
    }

    long durableStart() {
        return durableStart;
    }

    void onStartDurable(Runnable listener) {
        onStartDurable = listener;
    }

    /** Runs an action once, when {@link #durableStart} rises next. It replaces an earlier one. */
    void afterNextStart(Runnable action) {
        afterNextStart = action;
    }

    /** Starts to write a higher log start offset. The logs of a directory share such writes. */
    void startRaised(long offset) {
        setStart(offset);
        writeStart();
    }

    /** Keeps {@link #durableStart} back until a write has succeeded. */
    void startNeeds(CompletableFuture<Boolean> write) {
        awaitedWrites++;
        var unused = write.thenAccept(written -> {
            if (written) {
                awaitedWrites--;
                writeStart();
            }
        });
    }

    /** Called during a truncation, which writes the checkpoint. */
    void startLowered(long offset) {
        setStart(offset);
        durableStart = Math.min(durableStart, offset);
    }

    private void setStart(long offset) {
        start = offset;
        context.dir().logStartOffsets().set(context.partition(), offset);
    }

    private void writeStart() {
        if (writingStart
                || awaitedWrites > 0
                || durableStart >= start
                || !context.dir().isOnline()) {
            return;
        }
        writingStart = true;
        long target = start;
        int truncationsBefore = truncations;
        context.inBackground(
                "writing the log start offset of",
                () -> {
                    context.dir().logStartOffsets().writeIfChanged();
                    return target;
                },
                written -> {
                    writingStart = false;
                    if (written != null && !context.isClosed()) {
                        if (truncations == truncationsBefore) {
                            durableStart = target;
                            onStartDurable.run();
                            if (afterNextStart != null) {
                                context.loop().execute(afterNextStart);
                                afterNextStart = null;
                            }
                        }
                        writeStart();
                    }
                });
    }

    /** Called after an append. The first one starts to force the directory and the topic id. */
    void appended() {
        if (!directoryRequested) {
            directoryRequested = true;
            context.inBackground(
                    context.dir().syncs().inTurn(context.services().background()),
                    "forcing the directory of",
                    () -> {
                        forceDirectory();
                        return true;
                    },
                    forced -> directoryDurable = forced != null);
        }
    }

    private void forceDirectory() throws IOException {
        PartitionMetadataFile.force(context.disk(), context.directory());
        context.disk().syncDirectory(context.directory());
        context.syncName();
    }

    /** Starts a flush if the unflushed records have reached {@code flush.messages} or {@code flush.ms}. */
    void maybeFlush(long endOffset, long maxRecords, long maxAgeMs) {
        if (endOffset <= recoveryPoint) {
            unflushed = false;
            return;
        }
        long nowMs = context.clock().monotonicMs();
        if (!unflushed) {
            unflushed = true;
            unflushedSinceMs = nowMs;
        }
        if (endOffset - recoveryPoint >= maxRecords || nowMs - unflushedSinceMs >= maxAgeMs) {
            unflushedSinceMs = nowMs;
            flushSoon(endOffset);
        }
    }

    /** Group commit: the batches that the loop has received by now share one flush. */
    private void flushSoon(long endOffset) {
        requestedOffset = Math.max(requestedOffset, endOffset);
        if (flushing || flushPosted) {
            return;
        }
        flushPosted = true;
        context.loop().execute(() -> {
            flushPosted = false;
            if (!context.isClosed()) {
                flush(recoveryPoint);
            }
        });
    }

    /** Requests that everything below {@code endOffset} becomes durable; returns at once. */
    void flush(long endOffset) {
        requestedOffset = Math.max(requestedOffset, endOffset);
        // A held flush would force the files that a move has left by then.
        if (flushing || requestedOffset <= recoveryPoint || !context.dir().isOnline() || context.holdsTasks()) {
            return;
        }
        long target = requestedOffset;
        int truncationsBefore = truncations;
        boolean withDirectory = !directoryDurable;
        List<FlushHandle> handles;
        try {
            handles = handles(target);
        } catch (IOException e) {
            context.dir().fail("flushing " + context.partition(), e);
            onFlushed.run();
            return;
        }
        flushing = true;
        boolean hasNewFiles =
                segments.active() != lastFlushedActive || handles.stream().anyMatch(FlushHandle::hasTransactionIndex);
        lastFlushedActive = segments.active();
        // After a failed sync it is unknown what is on disk: the directory goes offline, and no sync is repeated.
        context.inBackground(
                "flushing",
                () -> {
                    long startNs = context.clock().nanos();
                    force(handles, withDirectory, hasNewFiles);
                    context.services().flushes().accept((context.clock().nanos() - startNs) / 1_000);
                    return target;
                },
                forced -> {
                    if (forced == null) {
                        onFlushEnded();
                        return;
                    }
                    directoryRequested = true;
                    directoryDurable = true;
                    epochs.sync(epochsForced -> {
                        if (epochsForced && truncations == truncationsBefore) {
                            raiseRecoveryPoint(target);
                        }
                        onFlushEnded();
                    });
                });
    }

    private void onFlushEnded() {
        flushing = false;
        onFlushed.run();
        flush(recoveryPoint);
    }

    private void raiseRecoveryPoint(long offset) {
        if (offset > recoveryPoint) {
            recoveryPoint = offset;
            context.dir().recoveryPoints().set(context.partition(), offset);
        }
    }

    private List<FlushHandle> handles(long endOffset) throws IOException {
        var handles = new ArrayList<FlushHandle>();
        for (int i = Math.max(0, segments.floor(recoveryPoint)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            if (segment.baseOffset() < endOffset) {
                handles.add(segment.flushHandle());
            }
        }
        return handles;
    }

    private void force(List<FlushHandle> handles, boolean withDirectory, boolean hasNewFiles) throws IOException {
        try {
            for (FlushHandle handle : handles) {
                handle.force();
            }
            if (withDirectory) {
                forceDirectory();
            } else if (hasNewFiles) {
                context.disk().syncDirectory(context.directory());
            }
        } finally {
            handles.forEach(FlushHandle::close);
        }
    }

    /** Makes everything durable before it returns, for a clean shutdown. Blocks; no background task may be pending. */
    void flushNow(long endOffset) throws IOException {
        epochs.close();
        if (endOffset > recoveryPoint) {
            force(handles(endOffset), !directoryDurable, true);
            raiseRecoveryPoint(endOffset);
        }
    }

    /**
     * Called after a truncation. Lowers the checkpointed high watermark at once: if the log ended below it, recovery
     * would conclude that records were lost.
     *
     * @return whether that lowers a checkpoint
     */
    boolean truncatedTo(long endOffset) {
        boolean lowered = recoveryPoint > endOffset;
        OffsetCheckpoint highWatermarks = context.dir().highWatermarks();
        if (highWatermarks.get(context.partition(), 0) > endOffset) {
            highWatermarks.set(context.partition(), endOffset);
            lowered = true;
        }
        truncations++;
        recoveryPoint = Math.min(recoveryPoint, endOffset);
        requestedOffset = Math.min(requestedOffset, endOffset);
        context.dir().recoveryPoints().set(context.partition(), recoveryPoint);
        return lowered;
    }

    /** Called after a full truncation: the log is empty, so there is nothing to flush. */
    void restartedAt(long startOffset, long offset) {
        truncations++;
        recoveryPoint = offset;
        requestedOffset = offset;
        durableStart = Math.min(durableStart, startOffset);
        startRaised(startOffset);
        context.dir().recoveryPoints().set(context.partition(), offset);
        context.dir().highWatermarks().set(context.partition(), offset);
    }

    /**
     * Starts to make a truncation durable. A follower appends nothing before that is done: otherwise a restart after a
     * machine crash could find the truncated records again, with records of later epochs after them. It could also
     * trust, below the old recovery point, records that were never forced, and the cleaner could treat them as clean.
     *
     * @param lowered whether a checkpoint went down
     */
    void persistTruncation(boolean lowered) throws IOException {
        FlushHandle truncated = segments.active().flushHandle();
        // An empty log that has restarted at a later offset must not pass for that of a later topic either.
        boolean withDirectory = !directoryDurable;
        pendingTruncations++;
        context.inBackground(
                "making durable a truncation of",
                () -> {
                    try (truncated) {
                        truncated.force();
                    }
                    if (withDirectory) {
                        forceDirectory();
                    } else {
                        context.disk().syncDirectory(context.directory());
                    }
                    if (lowered) {
                        context.dir().writeLowered();
                    }
                    return true;
                },
                done -> {
                    pendingTruncations--;
                    if (pendingTruncations == 0) {
                        List<Runnable> due = List.copyOf(afterTruncations);
                        afterTruncations.clear();
                        due.forEach(Runnable::run);
                    }
                });
    }

    boolean isTruncationPending() {
        return pendingTruncations > 0;
    }

    /** Runs {@code action} once no truncation is pending: now, or when the last one is durable or has failed. */
    void afterTruncations(Runnable action) {
        if (isTruncationPending()) {
            afterTruncations.add(action);
        } else {
            action.run();
        }
    }

    /** Whether nothing is waiting to be forced. */
    boolean isSettled() {
        return !flushing
                && !flushPosted
                && requestedOffset <= recoveryPoint
                && durableStart >= start
                && awaitedWrites == 0;
    }

    void pack(Packer out) {
        out.put(truncations);
        out.put(directoryRequested);
        out.put(directoryDurable);
    }

    void unpack(Unpacker in) {
        truncations = in.nextInt();
        directoryRequested = in.nextFlag();
        directoryDurable = in.nextFlag();
    }
}
