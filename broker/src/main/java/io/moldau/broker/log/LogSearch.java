package io.moldau.broker.log;

import io.moldau.broker.log.directory.LogContext;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.CorruptSegmentException;
import io.moldau.broker.log.segment.OffsetRange;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.broker.log.segment.SegmentRange;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The questions to a log that span its segments, such as the offset of a timestamp. They may wait for the disk, and
 * fail at damage as a read does. Owned by the log, on the partition's loop.
 */
public final class LogSearch {
    private final LogContext context;
    private final LogState state;
    private final SegmentList segments;
    private final Quarantine quarantine;
    private final BatchCursor cursor;
    private final LogReader reader;

    LogSearch(LogContext context, LogState state, BatchCursor cursor, LogReader reader) {
        this.context = context;
        this.state = state;
        this.segments = state.segments();
        this.quarantine = state.integrity().quarantine();
        this.cursor = cursor;
        this.reader = reader;
    }

    private interface Search<T> {
        @Nullable
        T run() throws IOException;
    }

    /** The first record whose timestamp is at least {@code timestamp}, or null. */
    public @Nullable TimestampedOffset offsetForTimestamp(long timestamp) {
        TimestampedOffset found = search(() -> new TimestampSearch(segments, cursor, state.start()).first(timestamp));
        requireUndamagedBelow(found == null ? state.end() : found.offset() + 1);
        return found;
    }

    /** The first record with the largest timestamp (KIP-734), or null if there is none. */
    public @Nullable TimestampedOffset offsetOfMaxTimestamp() {
        requireUndamagedBelow(state.end());
        return search(() -> new TimestampSearch(segments, cursor, state.start()).maxTimestamp());
    }

    /** A damaged batch may have the timestamp that a search wants. */
    private void requireUndamagedBelow(long offset) {
        OffsetRange damaged = quarantine.firstDamaged(state.start(), offset);
        if (damaged != null) {
            throw quarantine.refusal(damaged);
        }
    }

    private <T> @Nullable T search(Search<T> search) {
        context.requireOpen();
        try {
            return search.run();
        } catch (CorruptSegmentException | IOException e) {
            throw reader.failureFrom(state.start(), e);
        } finally {
            cursor.stop();
        }
    }

    /** What the next round of retention does with each segment. */
    List<SegmentRetention> retention(TopicConfig.Retention rules, long nowMs) {
        return Objects.requireNonNull(
                search(() -> new Retention(rules, state.start(), state.highWatermark(), nowMs, segments.sizeInBytes())
                        .explain(segments, cursor)));
    }

    /** Divides offsets into ranges: see {@link SegmentRange#split}. */
    public List<SegmentRange> split(long startOffset, long endOffset, int rangeBytes, int maxRanges) {
        return Objects.requireNonNull(
                search(() -> SegmentRange.split(segments, cursor, startOffset, endOffset, rangeBytes, maxRanges)));
    }

    /** The first offset of each segment, with the time of the segment's last append. */
    public List<TimestampedOffset> segmentStarts() {
        context.requireOpen();
        return segments.all().stream()
                .map(segment -> new TimestampedOffset(
                        segment.lastAppendMs(), Math.max(segment.baseOffset(), state.start()), -1))
                .toList();
    }
}
