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
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentDraft;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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

    private final LogContext context;
    private final LogState state;
    private final BatchCursor cursor;
    private @Nullable LogCleaning currentCleaning;
    private boolean stopped;

    /** Describes the corruption that the cleaner found, if any: the log is not cleaned until the broker restarts. */
    private @Nullable String damage;

    LogCompaction(LogContext context, LogState state, BatchCursor cursor) {
        this.context = context;
        this.state = state;
        this.cursor = cursor;
        truncatedTo(state.end());
    }

    /** Whether damage keeps the log from being cleaned until the broker restarts. */
    public boolean isDamaged() {
        return damage != null;
    }

    /** The offset where the dirty part begins. */
    long firstDirtyOffset() {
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
                || currentCleaning != null
                || damage != null
                || state.segments().size() < 2) {
            return null;
        }
        if (!context.dir().isOnline()) {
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
            context.dir().fail("looking for what to clean of " + context.partition(), e);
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
        currentCleaning = new LogCleaning(context, target, state.segments(), config, limits, range, nowMs, done);
        currentCleaning.start();
    }

    /** The running cleaning's access to this log. */
    private final CleaningTarget target = new CleaningTarget() {
        @Override
        public Map<Long, LastBatch> lastBatches() {
            return state.producers().states().lastBatches();
        }

        @Override
        public void replace(List<Segment> oldSegments, SegmentDraft draft, TopicConfig.Segments limits)
                throws IOException {
            state.replace(oldSegments, draft, limits);
        }

        @Override
        public void cleanedUpTo(long offset) {
            checkpoint().set(context.partition(), offset);
        }

        @Override
        public void damaged(String reason) {
            damage = reason;
            LOG.error("{} is not cleaned until a restart, and keeps all its records: {}", context.partition(), reason);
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
        if (!rules.enabled() && currentCleaning != null) {
            currentCleaning.abort();
        }
    }

    /** Aborts the running cleaning and starts no other. */
    void stop() {
        stopped = true;
        if (currentCleaning != null) {
            currentCleaning.abort();
        }
    }
}
