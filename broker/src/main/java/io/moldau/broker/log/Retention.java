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
final class Retention {
    private final TopicConfig.Retention rules;
    private final long logStartOffset;
    private final long highWatermark;
    private final long nowMs;

    /** Bytes beyond the topic's limit, not counting the segments already visited. */
    private long excessBytes;

    /**
     * @param highWatermark no segment that reaches beyond it is deleted for age or size
     * @param totalBytes of all segments
     */
    Retention(TopicConfig.Retention rules, long logStartOffset, long highWatermark, long nowMs, long totalBytes) {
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

    /** The decision for every segment, including those after the first retained one. */
    List<SegmentRetention> explain(SegmentList segments, BatchCursor cursor) throws IOException {
        List<SegmentRetention> decisions = new ArrayList<>(segments.size());
        boolean isBehind = false;
        long dueMs = -1;
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            long maxTimestampMs = maxTimestamp(segment, cursor);
            long ageStartMs = ageStartMs(maxTimestampMs, segment.lastAppendMs());
            long bytesUntilDue = dependsOnSize() ? Math.max(0, segment.sizeInBytes() - excessBytes) : -1;
            Reason reason = decide(segments, i, maxTimestampMs);
            if (dependsOnAge()) {
                dueMs = Math.max(dueMs, ageStartMs + rules.maxAgeMs());
            }
            decisions.add(new SegmentRetention(
                    segment.baseOffset(),
                    segment.endOffset(),
                    segment.sizeInBytes(),
                    maxTimestampMs,
                    ageStartMs,
                    isBehind && reason.isDeletable() ? Reason.BEHIND_OLDER : reason,
                    dueMs,
                    bytesUntilDue));
            isBehind |= !reason.isDeletable();
        }
        return decisions;
    }

    private static long maxTimestamp(Segment segment, BatchCursor cursor) throws IOException {
        return segment.sizeInBytes() > 0 ? segment.maxTimestamp(cursor) : -1;
    }

    private Reason decide(SegmentList segments, int index, long maxTimestampMs) {
        Segment segment = segments.get(index);
        return segment.sizeInBytes() == 0 && segments.after(index) == null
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
