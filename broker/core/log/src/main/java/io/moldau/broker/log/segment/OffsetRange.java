package io.moldau.broker.log.segment;

/**
 * Consecutive offsets of one partition.
 *
 * @param end exclusive
 */
public record OffsetRange(long start, long end) {
    /** Every offset. */
    public static final OffsetRange ALL = new OffsetRange(0, Long.MAX_VALUE);

    /** The range of one offset. */
    public static OffsetRange of(long offset) {
        return new OffsetRange(offset, offset + 1);
    }

    public boolean isEmpty() {
        return start >= end;
    }

    public boolean overlaps(OffsetRange other) {
        return !from(other.start).below(other.end).isEmpty();
    }

    public boolean contains(OffsetRange other) {
        return start <= other.start && other.end <= end;
    }

    /** The part at or after an offset; it may be empty. */
    public OffsetRange from(long offset) {
        return new OffsetRange(Math.max(start, offset), end);
    }

    /** The part before an offset; it may be empty. */
    public OffsetRange below(long offset) {
        return new OffsetRange(start, Math.min(end, offset));
    }

    /** The smallest range that contains both. */
    public OffsetRange span(OffsetRange other) {
        return new OffsetRange(Math.min(start, other.start), Math.max(end, other.end));
    }

    @Override
    public String toString() {
        return "offsets " + start + " to " + (end - 1);
    }
}
