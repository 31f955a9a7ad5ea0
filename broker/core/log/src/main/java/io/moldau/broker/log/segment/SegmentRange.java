package io.moldau.broker.log.segment;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A range of offsets that covers a part of a segment, or several small segments.
 *
 * @param endOffset exclusive
 * @param sizeInBytes approximate where the range ends within a segment
 */
public record SegmentRange(long startOffset, long endOffset, long sizeInBytes) {
    /**
     * Divides offsets of a log into ranges without gaps. Reads about one index entry for each range.
     *
     * @param endOffset exclusive; greater than {@code startOffset}
     * @param rangeBytes the size into which larger segments are divided, unless that makes too many ranges
     * @param maxRanges at least 1
     */
    public static List<SegmentRange> split(
            SegmentList segments, BatchCursor cursor, long startOffset, long endOffset, int rangeBytes, int maxRanges)
            throws IOException {
        int first = Math.max(0, segments.floor(startOffset));
        List<Segment> covered = segments.all().subList(first, Math.max(first, segments.floor(endOffset - 1)) + 1);
        long minBytes = covered.stream().mapToLong(Segment::sizeInBytes).sum() / maxRanges + 1;
        List<SegmentRange> ranges = new ArrayList<>();
        long offset = startOffset;
        long bytes = 0;
        for (Segment segment : covered) {
            long position = startOffset > segment.baseOffset() ? segment.endPositionBelow(cursor, startOffset) : 0;
            int endPosition = segment.endPositionBelow(cursor, endOffset);
            while (position < endPosition) {
                long partBytes = Math.min(Math.max(rangeBytes, minBytes), endPosition - position);
                position += partBytes;
                bytes += partBytes;
                long bound = position == endPosition ? segment.endOffset() : segment.offsetBoundAt(position);
                if (bytes >= minBytes && bound > offset && bound < endOffset) {
                    ranges.add(new SegmentRange(offset, bound, bytes));
                    offset = bound;
                    bytes = 0;
                }
            }
        }
        ranges.add(new SegmentRange(offset, endOffset, bytes));
        return ranges;
    }
}
