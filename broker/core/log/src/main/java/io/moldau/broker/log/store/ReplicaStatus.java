package io.moldau.broker.log.store;

/** What the controller knows of a replica whose log is missing: decides whether an empty log may take its place. */
public enum ReplicaStatus {
    /** It has no records yet. */
    NEW,

    /** It may have a log, but others have all records. */
    BEHIND,

    /** It is in the ISR and may be the only one with all records. */
    IN_SYNC,

    /** No replica leads: an unclean election may choose this one, and the others would truncate their logs to match. */
    WITHOUT_LEADER,
    /** It is the only replica of a partition without a leader, so no other has the records. */
    ALONE
}
