package io.moldau.admin;

/**
 * A segment of a partition's log, and its retention status.
 *
 * @param endOffset exclusive
 * @param newestMs the largest timestamp of its records, or -1 without records
 * @param ageStartMs the time from which its age counts; that of the last append if no record has a timestamp. Brokers before 0.4.0 also take that for a timestamp in the future
 * @param reason why retention deletes or keeps it, as the broker names it, such as {@code WITHIN_LIMITS}
 * @param dueMs when time-based retention may delete it; -1 if age does not matter
 * @param bytesUntilDue how much the log has to grow until size-based retention may delete it; -1 if size does not
 *     matter
 */
public record SegmentDescription(
        long baseOffset,
        long endOffset,
        int bytes,
        long newestMs,
        long ageStartMs,
        String reason,
        long dueMs,
        long bytesUntilDue) {}
