package io.moldau.broker.log;

import io.moldau.broker.log.checkpoint.OffsetCheckpoint;
import io.moldau.broker.log.clean.CleanableRange;
import io.moldau.broker.log.clean.CleanerLimits;
import io.moldau.broker.log.clean.CleaningResult;
import io.moldau.broker.log.clean.CleaningTarget;
import io.moldau.broker.log.clean.LogCleaning;
import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.producer.LastBatch;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The compaction of one log: tracks the first dirty offset, finds the cleanable range, and runs one cleaning at a time.
 * Owned by the log, on the partition's loop.
 *
 * <p>Only records that are below the last stable offset and durable are cleaned: no truncation, crash or abort may take
 * away the record that made an older one superfluous.
 */
public final class LogCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(LogCompaction.class);

    /** Without a pause, the next round of the cleaner would start a cancelled cleaning again within seconds. */
    private static final long PAUSE_AFTER_CANCEL_MS = 3_600_000;

    private final LogContext context;
    private final LogState state;
    private final BatchCursor cursor;
    private @Nullable LogCleaning currentCleaning;
    private boolean stopped;
    private boolean moving;
    private boolean enabled;
    private long pausedUntilMs = Long.MIN_VALUE;

    /** Completes when the last cleaning or repair that was begun has ended: their drafts have the same names. */
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);

    /** What the cleaner could not read, if anything: the log is not cleaned until a repair or a restart. */
    private @Nullable String damage;

    LogCompaction(LogContext context, LogState state, BatchCursor cursor) {
        this.context = context;
        this.state = state;
        this.cursor = cursor;
        truncatedTo(state.end());
    }

    /** Whether damage keeps the log from being cleaned until a repair or a restart. */
    public boolean isDamaged() {
        return damage != null;
    }

    /** The offset where the dirty part begins. */
    public long firstDirtyOffset() {
        return Math.max(state.start(), checkpoint().get(context.partition(), 0));
    }

    private OffsetCheckpoint checkpoint() {
        return context.dir().cleanerOffsets();
    }

    /** The part of the log that could be cleaned now, or null if there is none. */
    public @Nullable CleanableRange cleanableRange(TopicConfig.Compaction rules, long nowMs) {
        context.loop().assertOnLoop();
        if (!rules.enabled()
                || stopped
                || moving
                // A tombstone would go while the bucket still has the record that it deletes.
                || state.tier().hasRemoteRecords()
                || !idle.isDone()
                || state.integrity().quarantine().toAudit() != null
                || damage != null
                || state.segments().size() < 2) {
            return null;
        }
        if (!context.dir().isOnline() || context.clock().monotonicMs() < pausedUntilMs) {
            return null;
        }
        try {
            long upperOffset =
                    Math.min(state.lastStableOffset(), state.durability().recoveryPoint());
            return CleanableRange.find(state.segments(), cursor, rules, firstDirtyOffset(), upperOffset, nowMs);
        } catch (CorruptSegmentException e) {
            target.damaged(String.valueOf(e.getMessage()));
            return null;
        } catch (IOException e) {
            state.integrity().onFailure("cleaning", e);
            return null;
        } finally {
            cursor.stop();
        }
    }

    /**
     * Cleans the log, mostly off the loop.
     *
     * @param done receives the result on the loop
     */
    public void clean(TopicConfig config, CleanerLimits limits, Consumer<CleaningResult> done) {
        long nowMs = limits.clock().wallMs();
        CleanableRange range = cleanableRange(config.compaction(), nowMs);
        if (range == null) {
            done.accept(CleaningResult.NONE);
            return;
        }
        var ended = new CompletableFuture<Void>();
        idle = ended;
        currentCleaning = new LogCleaning(context, target, state.segments(), config, limits, range, nowMs, result -> {
            ended.complete(null);
            done.accept(result);
        });
        currentCleaning.start();
    }

    /** The running cleaning's access to this log. */
    private final CleaningTarget target = new CleaningTarget() {
        @Override
        public Map<Long, LastBatch> lastBatches() {
            return state.producers().states().lastBatches();
        }

        @Override
        public void replace(
                List<Segment> oldSegments, SegmentDraft draft, OffsetRange removedAtEnd, TopicConfig.Segments limits)
                throws IOException {
            Segment last = oldSegments.get(oldSegments.size() - 1);
            long endOffset = last.endOffset();
            state.integrity().replace(oldSegments, List.of(draft), endOffset, limits);
            state.producers().mergedBetween(draft.baseOffset(), endOffset);
            // An audit takes any other gap at the end of a segment for lost records, and copies the whole log.
            Quarantine quarantine = state.integrity().quarantine();
            var oldGap = new OffsetRange(Math.max(removedAtEnd.end(), last.baseOffset()), endOffset);
            long gapStart = quarantine.isAcceptedGap(oldGap) ? removedAtEnd.start() : endOffset;
            quarantine.cleaned(new OffsetRange(draft.baseOffset(), endOffset), gapStart);
        }

        @Override
        public void cleanedUpTo(long offset) {
            checkpoint().set(context.partition(), offset);
            state.segmentsReplaced();
        }

        @Override
        public void damaged(String reason) {
            damage = reason;
            state.integrity().suspectSealed();
            LOG.error("{} is not cleaned until a repair, and keeps all its records: {}", context.partition(), reason);
        }

        @Override
        public void lacksCodec(String reason) {
            damage = reason;
            LOG.error("{} is not cleaned until a restart, and keeps all its records: {}", context.partition(), reason);
        }

        @Override
        public void cancelled() {
            LOG.info("{} is not cleaned for an hour: an operator has cancelled its compaction", context.partition());
            pausedUntilMs = context.clock().monotonicMs() + PAUSE_AFTER_CANCEL_MS;
            Objects.requireNonNull(currentCleaning).abort();
        }

        @Override
        public void ended() {
            currentCleaning = null;
        }
    };

    /**
     * Called after a truncation: the cleaner reads again what is appended after it.
     *
     * @return whether that lowers the offset up to which the log is clean
     */
    boolean truncatedTo(long endOffset) {
        boolean lowered = checkpoint().get(context.partition(), 0) > endOffset;
        if (lowered) {
            checkpoint().set(context.partition(), endOffset);
        }
        LogCleaning cleaning = currentCleaning;
        if (cleaning != null && cleaning.endOffset() > endOffset) {
            cleaning.abort();
        }
        damage = null;
        return lowered;
    }

    /** Applies a configuration change: aborts the cleaning if the topic is no longer compacted. */
    void configure(TopicConfig.Compaction rules) {
        enabled = rules.enabled();
        if (!rules.enabled() && currentCleaning != null) {
            currentCleaning.abort();
        }
    }

    /** Whether compaction may have removed batches; the topic's policy may have changed since. */
    public boolean mayHaveGaps() {
        return enabled || checkpoint().get(context.partition(), 0) > 0;
    }

    /** Aborts the running cleaning, and runs a repair while no cleaning and no other repair runs. */
    public <T> CompletableFuture<T> pause(Supplier<CompletableFuture<T>> repair) {
        CompletableFuture<T> repaired = idle.thenCompose(ended -> repair.get());
        idle = repaired.handle((result, error) -> null);
        if (currentCleaning != null) {
            currentCleaning.abort();
        }
        return repaired;
    }

    /** Makes the log dirty again, before it gets records from a replica that may have cleaned less. */
    public void markDirty() {
        // The first record supersedes no other, and a checkpoint above 0 still shows that the log may have gaps.
        if (firstDirtyOffset() > state.start()) {
            checkpoint().set(context.partition(), state.start() + 1);
        }
    }

    void repaired() {
        damage = null;
    }

    /** No cleaning runs while the log is copied to another log directory: the copy would have to begin again. */
    void setMoving(boolean isMoving) {
        moving = isMoving;
        if (isMoving && currentCleaning != null) {
            currentCleaning.abort();
        }
    }

    /** Whether no cleaning and no repair has drafts in the directory. */
    boolean isIdle() {
        return idle.isDone();
    }

    /** Aborts the running cleaning and starts no other. */
    void stop() {
        stopped = true;
        if (currentCleaning != null) {
            currentCleaning.abort();
        }
    }

    /** Whether no cleaning runs, and time alone makes none due. Reads no file. */
    boolean isSettled(TopicConfig.Compaction rules) throws IOException {
        if (!isIdle() || damage != null || context.clock().monotonicMs() < pausedUntilMs) {
            return false;
        } else if (!enabled || firstDirtyOffset() >= state.segments().active().baseOffset()) {
            return true;
        } else if (rules.minLagMs() > 0 || rules.maxLagMs() < Long.MAX_VALUE) {
            return false;
        }
        CleanableRange dirty = CleanableRange.find(state.segments(), cursor, rules, firstDirtyOffset(), state.end(), 0);
        return dirty == null || !dirty.isDue(rules);
    }
}
