package io.moldau.broker.log;

import io.moldau.broker.log.SegmentRetention.Reason;
import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** One round of retention over a log: decides segment by segment, oldest first, what may be deleted. Used once. */
public final class Retention {
    private final TopicConfig.Retention rules;
    private final long logStartOffset;
    private final long highWatermark;
    private final long nowMs;

    /** Bytes beyond the topic's limit, not counting the segments already visited. */
    private long excessBytes;

    /** Whether a segment that was explained is kept, and when the age of all of them permits their deletion. */
    private boolean isBehind;

    private long dueMs = -1;

    /**
     * Begins a round.
     *
     * @param highWatermark no segment that reaches beyond it is deleted for age or size
     * @param totalBytes of all segments
     */
    public Retention(
            TopicConfig.Retention rules, long logStartOffset, long highWatermark, long nowMs, long totalBytes) {
        this.rules = rules;
        this.logStartOffset = logStartOffset;
        this.highWatermark = highWatermark;
        this.nowMs = nowMs;
        this.excessBytes = rules.maxBytes() < 0 ? 0 : totalBytes - rules.maxBytes();
    }

    /** How many of the oldest segments may be deleted. The active one counts if it has records. */
    int countDeletable(SegmentList segments, BatchCursor cursor) throws IOException {
        int count = 0;
        while (count < segments.size()
                && decide(
                                segments,
                                count,
                                needsTimestamp(segments.get(count)) ? maxTimestamp(segments.get(count), cursor) : -1)
                        .isDeletable()) {
            count++;
        }
        return count;
    }

    /** The wall time before which no round deletes a segment of an unchanged log, or {@link Long#MAX_VALUE}. Reads no file. */
    long firstDueMs(SegmentList segments) {
        Segment first = segments.first();
        long maxTimestampMs = first.sizeInBytes() > 0 ? first.knownMaxTimestamp() : -1;
        Reason reason = decide(segments, 0, maxTimestampMs);
        if (reason.isDeletable() || (dependsOnAge() && maxTimestampMs == Long.MAX_VALUE)) {
            return nowMs;
        } else if (reason == Reason.EMPTY || !dependsOnAge()) {
            return Long.MAX_VALUE;
        }
        long startMs = Math.max(0, ageStartMs(maxTimestampMs, first.lastAppendMs()));
        return startMs + Math.min(rules.maxAgeMs(), Long.MAX_VALUE - startMs);
    }

    /** The decision for every segment, including those after the first retained one. */
    List<SegmentRetention> explain(SegmentList segments, BatchCursor cursor) throws IOException {
        List<SegmentRetention> decisions = new ArrayList<>(segments.size());
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            decisions.add(explain(
                    segment.baseOffset(),
                    segment.endOffset(),
                    segment.sizeInBytes(),
                    maxTimestamp(segment, cursor),
                    segment.lastAppendMs(),
                    isEmptyActive(segments, i)));
        }
        return decisions;
    }

    /**
     * The decision for the next segment, which is sealed.
     *
     * @param endOffset exclusive
     * @param maxTimestampMs the largest timestamp of its records, or -1
     */
    public SegmentRetention explainNext(
            long baseOffset, long endOffset, int sizeInBytes, long maxTimestampMs, long lastAppendMs) {
        return explain(baseOffset, endOffset, sizeInBytes, maxTimestampMs, lastAppendMs, false);
    }

    private SegmentRetention explain(
            long baseOffset, long endOffset, int sizeInBytes, long maxTimestampMs, long lastAppendMs, boolean isEmpty) {
        long ageStartMs = ageStartMs(maxTimestampMs, lastAppendMs);
        long bytesUntilDue = dependsOnSize() ? Math.max(0, sizeInBytes - excessBytes) : -1;
        Reason own = isEmpty ? Reason.EMPTY : decide(endOffset, sizeInBytes, maxTimestampMs, lastAppendMs);
        Reason reason = isBehind && own.isDeletable() ? Reason.BEHIND_OLDER : own;
        isBehind |= !own.isDeletable();
        if (dependsOnAge()) {
            dueMs = Math.max(dueMs, ageStartMs + rules.maxAgeMs());
        }
        return new SegmentRetention(
                baseOffset, endOffset, sizeInBytes, maxTimestampMs, ageStartMs, reason, dueMs, bytesUntilDue);
    }

    private static boolean isEmptyActive(SegmentList segments, int index) {
        return segments.get(index).sizeInBytes() == 0 && segments.after(index) == null;
    }

    private static long maxTimestamp(Segment segment, BatchCursor cursor) throws IOException {
        return segment.sizeInBytes() > 0 ? segment.maxTimestamp(cursor) : -1;
    }

    private Reason decide(SegmentList segments, int index, long maxTimestampMs) {
        Segment segment = segments.get(index);
        return isEmptyActive(segments, index)
                ? Reason.EMPTY
                : decide(segment.endOffset(), segment.sizeInBytes(), maxTimestampMs, segment.lastAppendMs());
    }

    /** A segment below the start is not read: it may be damaged, and no audit repairs it. */
    private boolean needsTimestamp(Segment segment) {
        return dependsOnAge() && segment.endOffset() > logStartOffset;
    }

    private boolean dependsOnAge() {
        return rules.enabled() && rules.maxAgeMs() >= 0;
    }

    private boolean dependsOnSize() {
        return rules.enabled() && rules.maxBytes() >= 0;
    }

    /**
     * Whether the next segment may be deleted, and why.
     *
     * @param segmentEndOffset exclusive
     * @param maxTimestampMs the largest timestamp of its records, or -1
     */
    Reason decide(long segmentEndOffset, int sizeInBytes, long maxTimestampMs, long lastAppendMs) {
        boolean old = dependsOnAge() && nowMs - ageStartMs(maxTimestampMs, lastAppendMs) > rules.maxAgeMs();
        boolean inExcess = dependsOnSize() && excessBytes >= sizeInBytes;
        excessBytes -= sizeInBytes;
        if (segmentEndOffset <= logStartOffset) {
            return Reason.BELOW_START;
        } else if (!dependsOnAge() && !dependsOnSize()) {
            return Reason.NO_LIMITS;
        } else if (!old && !inExcess) {
            return Reason.WITHIN_LIMITS;
        } else if (segmentEndOffset > highWatermark) {
            return Reason.NOT_REPLICATED;
        }
        return old ? Reason.TOO_OLD : Reason.TOO_LARGE;
    }

    /**
     * The time from which a segment's age counts: its largest timestamp, even one in the future, as in Kafka.
     */
    private static long ageStartMs(long maxTimestampMs, long lastAppendMs) {
        return maxTimestampMs < 0 ? lastAppendMs : maxTimestampMs;
    }
}
