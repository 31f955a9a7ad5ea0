package io.moldau.admin;

import org.jspecify.annotations.Nullable;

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
 * @param local why it is on the disk or not; null unless its topic is tiered
 */
public record SegmentDescription(
        long baseOffset,
        long endOffset,
        int bytes,
        long newestMs,
        long ageStartMs,
        String reason,
        long dueMs,
        long bytesUntilDue,
        @Nullable Local local) {

    /**
     * What local retention does with a segment of a tiered topic.
     *
     * @param reason as the broker names it: {@code REMOTE_ONLY}, {@code ACTIVE}, {@code NOT_STABLE}, {@code NOT_UPLOADED},
     *     {@code UPLOADS_PAUSED}, {@code WITHIN_LIMITS} or {@code DUE}
     * @param dueMs when its age lets it leave the disk; -1 if age does not matter
     * @param bytesUntilDue how much the log has to grow until its size lets it leave; -1 if size does not matter
     */
    public record Local(String reason, long dueMs, long bytesUntilDue) {}

    /** Whether this stands for records in a bucket that the leader cannot read: their size and age are unknown. */
    public boolean isUnread() {
        return reason.equals("BUCKET_UNREAD");
    }

    /** A segment of a topic that is not tiered. */
    public SegmentDescription(
            long baseOffset,
            long endOffset,
            int bytes,
            long newestMs,
            long ageStartMs,
            String reason,
            long dueMs,
            long bytesUntilDue) {
        this(baseOffset, endOffset, bytes, newestMs, ageStartMs, reason, dueMs, bytesUntilDue, null);
    }
}
