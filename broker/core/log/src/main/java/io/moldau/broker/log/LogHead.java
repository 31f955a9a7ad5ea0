package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The beginning of a log, where no order explains it: oldest records that are missing, and a start that is not {@link
 * Log#orderedStartOffset ordered}, its own or its leader's. Owned by the log, on the partition's loop.
 *
 * <p>Missing records keep their offsets: an empty segment stands in for them, and they are in {@link Quarantine}.
 */
public final class LogHead {
    /** In place of an offset. */
    public static final long NONE = -1;

    private final LogContext context;
    private final LogState state;
    private final BatchCursor cursor;

    private long disputedStart = NONE;
    private long comparedStart = NONE;
    private Runnable onDoubt = () -> {};

    LogHead(LogContext context, LogState state, BatchCursor cursor) {
        this.context = context;
        this.state = state;
        this.cursor = cursor;
    }

    /** Puts an empty segment before the first. It has the time of that one, so it does not delay retention. */
    static void addEmptySegment(LogContext context, SegmentList segments, long baseOffset, TopicConfig.Segments limits)
            throws IOException {
        Segment next = segments.first();
        Segment empty = Segment.create(
                context.disk(), context.directory(), baseOffset, limits.maxIndexBytes(), next.lastAppendMs());
        empty.sealAt(next.baseOffset());
        context.disk().setLastModifiedMs(empty.logPath(), next.lastAppendMs());
        segments.addFirst(empty);
    }

    /** Whether a segment only stands in for missing records. */
    static boolean isPlaceholder(Segment segment, Quarantine quarantine) {
        return segment.sizeInBytes() == 0
                && quarantine.isDamaged(
                        new OffsetRange(segment.baseOffset(), Math.max(segment.endOffset(), segment.baseOffset() + 1)));
    }

    private int placeholders() {
        SegmentList segments = state.segments();
        int count = 0;
        while (count < segments.size() - 1
                && isPlaceholder(segments.get(count), state.integrity().quarantine())) {
            count++;
        }
        return count;
    }

    /** The base offset of the first segment that is not missing. */
    public long firstStoredOffset() {
        return state.segments().get(placeholders()).baseOffset();
    }

    /** The oldest offsets that the disk should have and lacks; null if there are none. */
    public @Nullable OffsetRange missing() {
        long end = firstStoredOffset();
        return state.localStart() < end ? new OffsetRange(state.localStart(), end) : null;
    }

    /** Sets the listener that runs when records turn out to be {@link #missing}, or the log has a new {@link #dispute}. */
    public void onDoubt(Runnable listener) {
        onDoubt = listener;
    }

    /** Notes that the leader's log starts later without an order; {@link #NONE} ends that. */
    public void dispute(long leaderStart) {
        if (leaderStart != disputedStart) {
            disputedStart = leaderStart;
            onDoubt.run();
        }
    }

    public long disputedStart() {
        return disputedStart;
    }

    /** Whether the log serves records below an offset that its topic's retention does not explain. May wait for the disk. */
    public boolean keepsRecordsBelow(long offset, TopicConfig.Retention rules, long nowMs) {
        if (state.start() >= Math.min(offset, state.end())) {
            return false;
        } else if (!hasLimits(rules) || state.tier().hasRemoteRecords()) {
            return true;
        }
        SegmentList segments = state.segments();
        try {
            int passed = new Retention(rules, state.start(), Long.MAX_VALUE, nowMs, segments.sizeInBytes())
                    .countDeletable(segments, cursor);
            if (passed == segments.size() || segments.get(passed).baseOffset() >= Math.min(offset, state.end())) {
                return false;
            }
            return segments.get(passed).endOffset() <= offset || !isDueBelow(passed, offset, rules, nowMs);
        } catch (CorruptSegmentException | IOException e) {
            state.integrity().onFailure("retention of", e);
            return true;
        }
    }

    /** Whether retention would delete a segment if it ended at an offset within it, as another replica's may. */
    private boolean isDueBelow(int index, long offset, TopicConfig.Retention rules, long nowMs) throws IOException {
        SegmentList segments = state.segments();
        Segment segment = segments.get(index);
        long bytesLeft = segments.all().stream()
                        .skip(index)
                        .mapToLong(Segment::sizeInBytes)
                        .sum()
                - segment.endPositionBelow(cursor, offset);
        if (rules.maxBytes() >= 0 && bytesLeft >= rules.maxBytes()) {
            return true;
        }
        return rules.maxAgeMs() >= 0
                && (!segment.seekTimestamp(cursor, nowMs - rules.maxAgeMs(), state.start())
                        || cursor.batch().baseOffset() >= offset);
    }

    static boolean hasLimits(TopicConfig.Retention rules) {
        return rules.enabled() && (rules.maxAgeMs() >= 0 || rules.maxBytes() >= 0);
    }

    /** Stops serving the records below an offset, and keeps their files. A restart serves them again. */
    public void hideBelow(long offset) {
        context.requireWritable();
        state.serveFrom(Math.max(state.start(), offset));
    }

    /** Removes everything and continues at an offset, of which orders explain no more than {@code orderedStart}. */
    public void restartAt(long offset, long orderedStart, TopicConfig.Segments limits) {
        state.restartAt(
                offset,
                Math.min(offset, Math.max(orderedStart, state.ordered())),
                limits,
                context.clock().wallMs());
    }

    /**
     * Declares the records from an offset to the first segment missing, so that a repair copies them. Does nothing if
     * an order or retention may have deleted them here.
     *
     * @param offset where another replica's log starts
     * @return whether the log starts earlier now
     */
    public boolean reclaimFrom(long offset, TopicConfig config) {
        long from = Math.max(offset, state.ordered());
        if (from >= state.start()
                || state.start() != state.segments().first().baseOffset()
                || hasLimits(config.retention())
                || state.durability().isTruncationPending()) {
            return false;
        }
        context.requireWritable();
        reopen(from, from, config.segments());
        return true;
    }

    /** Makes the log start at {@code start}, and its segments at {@code localStart}, at most the first stored offset. */
    void reopen(long start, long localStart, TopicConfig.Segments limits) {
        var missing = new OffsetRange(localStart, firstStoredOffset());
        List<Segment> old = state.segments().removeFirst(placeholders());
        try {
            state.markDeleted(old, limits);
            if (!missing.isEmpty()) {
                addEmptySegment(context, state.segments(), localStart, limits);
            }
        } catch (IOException e) {
            throw context.dir().fail("restoring the start of " + context.partition(), e);
        }
        state.serveFrom(start);
        if (!missing.isEmpty()) {
            state.integrity().quarantine().update(missing, List.of(missing));
            state.integrity().quarantine().suspect(missing);
            onDoubt.run();
        }
    }

    /** Whether the start is ordered, or the bucket was found to have no older records. */
    public boolean isSettled() {
        return state.ordered() == state.start() || comparedStart == state.start();
    }

    /** Notes a start below which the bucket has no records; {@link #NONE} asks for another look. */
    public void compared(long start) {
        comparedStart = start;
    }
}
