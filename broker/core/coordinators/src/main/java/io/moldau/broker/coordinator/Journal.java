package io.moldau.broker.coordinator;

import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.function.Consumer;

/**
 * A coordinator's access to its log, and the only way to change its state. Belongs to one active coordinator; every
 * method runs on the partition's loop.
 *
 * @param <R> the coordinator's records
 */
public interface Journal<R> {

    /**
     * Appends records as one batch, all or none. When this method returns, either the leader's log has the records and
     * {@link CoordinatorState#replay} has applied each of them, or the log refused them, nothing has changed and
     * {@code onReplicated} has the error.
     *
     * @param records at least one
     * @param onReplicated runs on the loop, once, now or later: NONE when every in-sync replica has the records;
     *     otherwise COORDINATOR_NOT_AVAILABLE when too few replicas have them in time (they may still be committed
     *     later), NOT_COORDINATOR when this broker no longer leads the partition, MESSAGE_TOO_LARGE or another error
     *     when the log refused them
     */
    void append(List<R> records, Consumer<ErrorCode> onReplicated);

    /**
     * Appends records of a producer's transaction, which are applied only when the transaction commits.
     *
     * @param onReplicated as for {@link #append}; also INVALID_PRODUCER_EPOCH if a newer epoch has fenced the producer
     */
    void appendInTransaction(TransactionalProducer producer, List<R> records, Consumer<ErrorCode> onReplicated);

    /**
     * Waits until every in-sync replica has all records that were appended or loaded so far. A coordinator calls this
     * before it shows its state to a reader, because records that are not replicated yet may be lost in a failover.
     *
     * @param onReplicated as for {@link #append}
     */
    void awaitReplicated(Consumer<ErrorCode> onReplicated);

    /** The epoch under which this broker leads the log; it may rise while the coordinator is active. */
    int leaderEpoch();
}
