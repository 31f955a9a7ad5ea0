package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.protocol.api.ErrorCode;
import java.util.function.Consumer;

/**
 * Replies to producers whose records are in the log of one partition, but not yet as safe as the producer requires.
 * Owned by the partition's loop.
 */
final class Acknowledgements {

    private final Log log;
    private final OffsetWaiters replicationWaiters = new OffsetWaiters();
    private final OffsetWaiters flushWaiters = new OffsetWaiters();

    Acknowledgements(Log log) {
        this.log = log;
    }

    /**
     * Replies once the log is flushed as far as {@code flush.messages} demands and, if {@code all} is set, every
     * in-sync replica has the records.
     *
     * @param success the reply on success
     * @param reply runs on this loop, once, now or later
     * @return whether the reply waits
     */
    boolean await(AppendReply success, boolean all, long deadlineMs, Consumer<AppendReply> reply) {
        long replicated = all ? success.endOffset() : log.logStartOffset();
        long flushTarget = log.syncedBefore(success.endOffset());
        if (replicated <= log.highWatermark() && flushTarget <= log.recoveryPoint()) {
            reply.accept(success);
            return false;
        }
        replicationWaiters.await(log.highWatermark(), replicated, deadlineMs, error -> {
            if (error == ErrorCode.NONE) {
                flushWaiters.await(
                        log.recoveryPoint(), flushTarget, deadlineMs, then -> reply.accept(success.after(then)));
            } else {
                reply.accept(success.after(error));
            }
        });
        return true;
    }

    /**
     * Replies when every in-sync replica has all records of the log.
     *
     * @return whether the reply waits
     */
    boolean awaitReplicated(long deadlineMs, Consumer<ErrorCode> reply) {
        boolean waits = log.endOffset() > log.highWatermark();
        replicationWaiters.await(log.highWatermark(), log.endOffset(), deadlineMs, reply);
        return waits;
    }

    /** Called when the high watermark has risen. */
    void replicated() {
        replicationWaiters.completeUpTo(log.highWatermark());
    }

    /** Called when a flush has ended. */
    void flushed() {
        if (log.dir().isOnline()) {
            flushWaiters.completeUpTo(log.recoveryPoint());
        } else {
            flushWaiters.failAll(ErrorCode.KAFKA_STORAGE_ERROR);
        }
    }

    /** Answers every request that waits for replicas with this error. */
    void failReplicating(ErrorCode error) {
        replicationWaiters.failAll(error);
    }

    /** Answers every waiting request with this error. */
    void failAll(ErrorCode error) {
        replicationWaiters.failAll(error);
        flushWaiters.failAll(error);
    }

    /** Answers the requests whose deadline has passed. */
    void expire(long nowMs) {
        replicationWaiters.expire(nowMs);
        flushWaiters.expire(nowMs);
    }

    boolean isEmpty() {
        return replicationWaiters.isEmpty() && flushWaiters.isEmpty();
    }
}
