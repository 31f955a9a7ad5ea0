package io.moldau.protocol.metrics;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A histogram of times or sizes. One loop records; any thread reads, without waiting.
 *
 * <p>Values are counted in buckets that are at most a sixteenth of their lower bound wide; below 32 each value has a
 * bucket of its own. The table grows with the largest value, to 6 KiB at most.
 */
public final class Distribution {

    /** Larger values count as this one: 2^40 bytes, or twelve days in microseconds. */
    public static final long LARGEST = (1L << 40) - 1;

    private static final int SUB_BITS = 4;
    private static final int SUB_BUCKETS = 1 << SUB_BITS;

    /** The number of buckets. */
    public static final int BUCKETS = bucketOf(LARGEST) + 1;

    /** The sum of all values and the largest one are kept in front of the buckets. */
    private static final int SUM = 0;

    private static final int MAX = 1;
    private static final int FIRST_BUCKET = 2;

    /** Replaced by a larger copy when a value needs it. */
    private volatile AtomicLongArray table = new AtomicLongArray(FIRST_BUCKET + SUB_BUCKETS);

    /**
     * Counts a value; only on the loop that owns this distribution.
     *
     * @param value below 0 counts as 0: clocks differ between threads
     */
    public void record(long value) {
        long clamped = Math.min(Math.max(value, 0), LARGEST);
        int index = FIRST_BUCKET + bucketOf(clamped);
        AtomicLongArray current = table;
        if (index >= current.length()) {
            current = grow(current, index);
        }
        current.setOpaque(index, current.getPlain(index) + 1);
        current.setOpaque(SUM, current.getPlain(SUM) + clamped);
        if (clamped > current.getPlain(MAX)) {
            current.setOpaque(MAX, clamped);
        }
    }

    private AtomicLongArray grow(AtomicLongArray current, int index) {
        AtomicLongArray larger =
                new AtomicLongArray(Math.min(FIRST_BUCKET + BUCKETS, Math.max(index + 1, current.length() * 2)));
        for (int i = 0; i < current.length(); i++) {
            larger.setPlain(i, current.getPlain(i));
        }
        table = larger;
        return larger;
    }

    /** Adds the count of each bucket to {@code counts}, which has {@link #BUCKETS} elements. */
    public void addTo(long[] counts) {
        AtomicLongArray current = table;
        for (int i = FIRST_BUCKET; i < current.length(); i++) {
            counts[i - FIRST_BUCKET] += current.getOpaque(i);
        }
    }

    /** How many values were counted. */
    public long count() {
        AtomicLongArray current = table;
        long count = 0;
        for (int i = FIRST_BUCKET; i < current.length(); i++) {
            count += current.getOpaque(i);
        }
        return count;
    }

    /** The sum of all values. */
    public long sum() {
        return table.getOpaque(SUM);
    }

    /** The largest value, or 0. */
    public long max() {
        return table.getOpaque(MAX);
    }

    private static int bucketOf(long value) {
        if (value < SUB_BUCKETS) {
            return (int) value;
        }
        int shift = Long.SIZE - 1 - SUB_BITS - Long.numberOfLeadingZeros(value);
        return (shift << SUB_BITS) + (int) (value >>> shift);
    }

    /** The smallest value that is counted in a bucket; that of the next bucket ends it. */
    public static long lowerBound(int bucket) {
        if (bucket < 2 * SUB_BUCKETS) {
            return bucket;
        }
        int shift = (bucket >> SUB_BITS) - 1;
        return (long) (SUB_BUCKETS + (bucket & (SUB_BUCKETS - 1))) << shift;
    }
}
