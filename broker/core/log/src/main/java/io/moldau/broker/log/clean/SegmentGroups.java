package io.moldau.broker.log.clean;

import io.moldau.broker.log.index.TimeIndex;
import io.moldau.broker.log.segment.Segment;
import io.moldau.broker.log.segment.SegmentList;
import io.moldau.config.TopicConfig;
import io.moldau.protocol.record.LegacyMessage;
import java.util.ArrayList;
import java.util.List;

/** Decides which neighbouring segments a cleaning merges into one. */
final class SegmentGroups {
    private SegmentGroups() {}

    /**
     * The next segments to merge. Even if every record stays, the result is within the topic's limits on the bytes of a
     * segment and of its indexes, and its relative offsets fit into four bytes.
     *
     * @param fromOffset where the previous segments end
     * @param endOffset segments that start there or later are left out, as is the active one
     * @return at least one segment, unless none is left
     */
    static List<Segment> next(SegmentList segments, long fromOffset, long endOffset, TopicConfig.Segments limits) {
        long maxBytes = Math.min(limits.maxBytes(), indexableBytes(limits));
        var group = new ArrayList<Segment>();
        long bytes = 0;
        for (int i = Math.max(0, segments.floor(fromOffset)); i < segments.size() - 1; i++) {
            Segment segment = segments.get(i);
            if (segment.baseOffset() < fromOffset) {
                continue;
            }
            bytes += segment.sizeInBytes();
            boolean fits =
                    group.isEmpty() || (bytes <= maxBytes && !group.get(0).isBeyondIndex(segment.endOffset() - 1));
            if (segment.baseOffset() >= endOffset || !fits) {
                break;
            }
            group.add(segment);
        }
        return group;
    }

    /**
     * The bytes of log that an index has room for: it has at most one entry per interval, and at most one per batch.
     */
    private static long indexableBytes(TopicConfig.Segments limits) {
        long entries = limits.maxIndexBytes() / TimeIndex.ENTRY_BYTES - 1L;
        return entries * Math.max(limits.indexIntervalBytes(), LegacyMessage.MIN_SIZE);
    }
}
