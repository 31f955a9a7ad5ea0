package io.moldau.broker.log.clean;

import io.moldau.broker.log.segment.BatchCursor;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The dirty part of a log that could be cleaned now: whole segments after the clean ones.
 *
 * @param startOffset where the dirty part begins, possibly within a segment
 * @param endOffset exclusive; the end of a segment
 * @param cleanBytes of the segments before the dirty part
 * @param dirtyBytes of the segments of the dirty part
 * @param overdueMs how much longer than {@code max.compaction.lag.ms} some records were dirty, or 0
 */
public record CleanableRange(long startOffset, long endOffset, long cleanBytes, long dirtyBytes, long overdueMs) {

    /**
     * Finds the dirty part of a log.
     *
     * @param startOffset not below the first segment
     * @param upperOffset nothing at or beyond it may be cleaned
     * @return null if there is nothing to clean
     */
    public static @Nullable CleanableRange find(
            SegmentList segments,
            BatchCursor cursor,
            TopicConfig.Compaction rules,
            long startOffset,
            long upperOffset,
            long nowMs)
            throws IOException {
        int first = Math.max(0, segments.floor(startOffset));
        long endOffset = startOffset;
        long dirtyBytes = 0;
        long overdueMs = 0;
        for (int i = first; i < segments.size() - 1; i++) {
            Segment segment = segments.get(i);
            if (segment.endOffset() > upperOffset || isYoung(segment, cursor, rules, nowMs)) {
                break;
            }
            if (segment.endOffset() > startOffset) {
                endOffset = segment.endOffset();
                dirtyBytes += segment.sizeInBytes();
                overdueMs = Math.max(overdueMs, overdueMs(segment, cursor, rules, nowMs));
            }
        }
        if (endOffset == startOffset) {
            return null;
        }
        long cleanBytes = 0;
        for (int i = 0; i < first; i++) {
            cleanBytes += segments.get(i).sizeInBytes();
        }
        return new CleanableRange(startOffset, endOffset, cleanBytes, dirtyBytes, overdueMs);
    }

    private static boolean isYoung(Segment segment, BatchCursor cursor, TopicConfig.Compaction rules, long nowMs)
            throws IOException {
        if (rules.minLagMs() <= 0) {
            return false;
        }
        long youngestMs = segment.sizeInBytes() == 0 ? -1 : segment.maxTimestamp(cursor);
        return nowMs - (youngestMs < 0 ? segment.lastAppendMs() : youngestMs) < rules.minLagMs();
    }

    private static long overdueMs(Segment segment, BatchCursor cursor, TopicConfig.Compaction rules, long nowMs)
            throws IOException {
        return rules.maxLagMs() < Long.MAX_VALUE ? segment.ageMs(cursor, nowMs, nowMs) - rules.maxLagMs() : 0;
    }

    /** The dirty fraction of the bytes that a cleaning would read, from 0 to 1. */
    public double ratio() {
        long allBytes = cleanBytes + dirtyBytes;
        return allBytes == 0 ? 0 : (double) dirtyBytes / allBytes;
    }

    /** Whether the topic's rules require a cleaning. */
    public boolean isDue(TopicConfig.Compaction rules) {
        return overdueMs > 0 || ratio() > rules.minDirtyRatio();
    }
}
