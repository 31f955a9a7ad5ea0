package io.moldau.broker.coordinator;

/**
 * The state that results from replaying a coordinator's log, and nothing else: no timers and no parked requests. One
 * thread loads it and then hands it to the partition's loop.
 *
 * @param <R> the coordinator's records
 */
public interface CoordinatorState<R> {

    /** Applies a record of the log. Records arrive in log order; after a restart one may arrive a second time. */
    void replay(R record);

    /** Keeps a record of an open transaction aside, until {@link #endTransaction} commits or aborts it. */
    void replayPending(long producerId, R record);

    /** Applies the producer's pending records if its transaction was committed, and drops them if it was aborted. */
    void endTransaction(long producerId, boolean committed);
}
