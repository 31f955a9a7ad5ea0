package io.moldau.broker.log.clean;

/**
 * What one cleaning has done, or several.
 *
 * @param logs how many logs were cleaned
 * @param bytesBefore of the segments that were replaced
 * @param bytesAfter of their replacements
 * @param longestMs how long the longest cleaning took
 * @param keyMemoryShare the largest part that a cleaning used of its memory for keys, from 0 to 1
 * @param overdueMs the longest time that records had stayed dirty beyond {@code max.compaction.lag.ms}, or 0
 */
public record CleaningResult(
        int logs, long bytesBefore, long bytesAfter, long longestMs, double keyMemoryShare, long overdueMs) {

    /** Nothing was cleaned. */
    public static final CleaningResult NONE = new CleaningResult(0, 0, 0, 0, 0, 0);

    /** Both together. */
    public CleaningResult and(CleaningResult other) {
        return new CleaningResult(
                logs + other.logs,
                bytesBefore + other.bytesBefore,
                bytesAfter + other.bytesAfter,
                Math.max(longestMs, other.longestMs),
                Math.max(keyMemoryShare, other.keyMemoryShare),
                Math.max(overdueMs, other.overdueMs));
    }

    /** How much was written for what was replaced, in percent. */
    public int recopiedPercent() {
        return (int) (100 * bytesAfter / Math.max(1, bytesBefore));
    }
}
