package io.moldau.broker.log.clean;

/**
 * The statistics of one or more cleanings.
 *
 * @param logs how many logs were cleaned
 * @param bytesBefore of the segments that were replaced
 * @param bytesAfter of their replacements
 * @param longestMs how long the longest cleaning took
 * @param keyMemoryShare the highest utilisation of the offset map, from 0 to 1
 * @param overdueMs the longest time that records had stayed dirty beyond {@code max.compaction.lag.ms}, or 0
 */
public record CleaningResult(
        int logs, long bytesBefore, long bytesAfter, long longestMs, double keyMemoryShare, long overdueMs) {

    /** Nothing was cleaned. */
    public static final CleaningResult NONE = new CleaningResult(0, 0, 0, 0, 0, 0);

    /** Combines two results. */
    public CleaningResult and(CleaningResult other) {
        return new CleaningResult(
                logs + other.logs,
                bytesBefore + other.bytesBefore,
                bytesAfter + other.bytesAfter,
                Math.max(longestMs, other.longestMs),
                Math.max(keyMemoryShare, other.keyMemoryShare),
                Math.max(overdueMs, other.overdueMs));
    }

    /** The size after cleaning as a percentage of the size before. */
    public int recopiedPercent() {
        return (int) (100 * bytesAfter / Math.max(1, bytesBefore));
    }
}
