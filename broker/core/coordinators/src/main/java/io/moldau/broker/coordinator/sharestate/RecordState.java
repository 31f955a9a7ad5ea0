package io.moldau.broker.coordinator.sharestate;

/** Where a record is in its delivery to a share group. The ordinals are stored, and are Kafka's ids. */
public enum RecordState {
    /** The next member that fetches may get it. */
    AVAILABLE,
    /** A member holds it, until it acknowledges the record or the lock expires. Never stored. */
    ACQUIRED,
    /** A member has accepted it. */
    ACKNOWLEDGED,
    /** It is rejected or over its delivery limit, and its dead letter is not written yet. */
    ARCHIVING,
    /** It is not delivered again, although no member has accepted it; or the offset has no record for members. */
    ARCHIVED;

    /** Whether nothing more happens to the record. */
    public boolean isDone() {
        return this == ACKNOWLEDGED || this == ARCHIVED;
    }
}
