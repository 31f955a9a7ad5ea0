package io.moldau.broker.partition;

import io.moldau.protocol.api.ErrorCode;

/** Receives the outcome of a deletion of records. */
@FunctionalInterface
public interface DeletionReply {

    /** The offset that accompanies an error. */
    long NONE = -1;

    /**
     * Called once, on the partition's loop.
     *
     * @param firstOffset the first offset that remains, or {@link #NONE} with an error
     */
    void accept(ErrorCode error, long firstOffset);
}
