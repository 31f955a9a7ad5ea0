package io.moldau.sim.check;

import java.util.List;

/** The log of a replica. */
public interface ReplicaLog {

    /** Whether no order explains the start of a tiered log, and the replica has yet to look for older records in the bucket. */
    default boolean awaitsStart() {
        return false;
    }

    /** The batches from the one that holds {@code fromOffset} to the one before {@code endOffset}, in offset order. */
    List<BatchMark> marks(long fromOffset, long endOffset);

    /** The log of a tiered topic has no batches below this offset, although it may start there. */
    default long localStartOffset() {
        return 0;
    }

    /** Exclusive end of what read_committed consumers may read. */
    long lastStableOffset();

    /** The records with keys from {@code fromOffset} to the one before {@code endOffset}, in offset order. */
    List<KeyMark> keys(long fromOffset, long endOffset);
}
