package io.moldau.broker.log;

/**
 * What retention does with a segment, and why.
 *
 * @param endOffset exclusive
 * @param maxTimestampMs the largest timestamp of its records, or -1 without records
 * @param ageStartMs the time from which its age counts; that of the last append if no record has a timestamp
 * @param dueMs when its age, and that of all older segments, permits the deletion; -1 if age does not matter
 * @param bytesUntilDue how much the log has to grow until its size permits the deletion; -1 if size does not
 *     matter
 */
public record SegmentRetention(
        long baseOffset,
        long endOffset,
        int sizeInBytes,
        long maxTimestampMs,
        long ageStartMs,
        Reason reason,
        long dueMs,
        long bytesUntilDue) {

    /** Why a segment is deleted or kept. */
    public enum Reason {
        /** Deleted: its records are below the log start offset. */
        BELOW_START(true),
        /** Deleted: it is older than the topic allows. */
        TOO_OLD(true),
        /** Deleted: without it the log still has the size that the topic allows. */
        TOO_LARGE(true),
        /** Kept: an older segment is kept, and the log has no gaps. */
        BEHIND_OLDER(false),
        /** Kept: it has records that some in-sync replica lacks. */
        NOT_REPLICATED(false),
        /** Kept: it is within the topic's limits. */
        WITHIN_LIMITS(false),
        /** Kept: the topic has no limits, or its cleanup.policy does not delete. */
        NO_LIMITS(false),
        /** Kept: it is the active segment and has no records. */
        EMPTY(false);

        private final boolean deletable;

        Reason(boolean deletable) {
            this.deletable = deletable;
        }

        /** Whether the next round of retention deletes the segment. */
        public boolean isDeletable() {
            return deletable;
        }
    }
}
