package io.moldau.broker.log.segment;

/**
 * How much of each file of a segment counts at one moment. These bytes stay as they are until the segment is rewritten,
 * so another thread may copy them. Only the log's owner may use {@code segment}.
 *
 * @param rewrites how often the segment was truncated, or one of its indexes was built again
 * @param endOffset exclusive
 * @param offsetIndexBytes {@link #NO_FILE} if there is no such file; the same holds for the other indexes
 */
public record SegmentExtent(
        Segment segment,
        int rewrites,
        long baseOffset,
        long endOffset,
        long logBytes,
        long offsetIndexBytes,
        long timeIndexBytes,
        long transactionIndexBytes) {

    public static final long NO_FILE = -1;

    /** Whether the files have at most grown since {@code earlier}. */
    public boolean continues(SegmentExtent earlier) {
        return segment == earlier.segment && rewrites == earlier.rewrites;
    }

    /** The bytes that count in the file with one of the {@link SegmentFiles#SEGMENT_SUFFIXES}. */
    public long bytesOf(String suffix) {
        return switch (suffix) {
            case SegmentFiles.LOG -> logBytes;
            case SegmentFiles.OFFSET_INDEX -> offsetIndexBytes;
            case SegmentFiles.TIME_INDEX -> timeIndexBytes;
            case SegmentFiles.TXN_INDEX -> transactionIndexBytes;
            default -> throw new IllegalArgumentException(suffix);
        };
    }
}
