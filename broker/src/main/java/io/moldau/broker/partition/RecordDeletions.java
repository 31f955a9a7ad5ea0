package io.moldau.broker.partition;

import io.moldau.broker.log.Log;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import java.util.function.Consumer;

/**
 * Deletions of the first records of a partition that wait until every live replica has deleted them (KIP-107). Owned by
 * the partition's loop.
 */
final class RecordDeletions {

    private static final long ALL_REPLICATED = -1;

    private final Log log;
    private final OffsetWaiters waiting = new OffsetWaiters();

    RecordDeletions(Log log) {
        this.log = log;
    }

    /**
     * Deletes the records before {@code offset} from the leader's log.
     *
     * @param offset −1 for the high watermark
     * @return the first offset that remains
     * @throws ApiException with the error for the response
     */
    long deleteBefore(long offset) {
        if (log.config().compaction().enabled() && !log.config().retention().enabled()) {
            throw new ApiException(
                    ErrorCode.POLICY_VIOLATION,
                    log.partition() + " is compacted only: cleanup.policy has to include delete");
        }
        long target = offset == ALL_REPLICATED ? log.highWatermark() : offset;
        if (target < 0 || target > log.highWatermark()) {
            throw new ApiException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "%s: offset %d is not between 0 and the high watermark %d"
                            .formatted(log.partition(), offset, log.highWatermark()));
        }
        log.advanceLogStartOffset(target);
        return target;
    }

    /** Replies when the low watermark, now {@code lowWatermark}, reaches {@code target}. */
    void await(long lowWatermark, long target, long deadlineMs, Consumer<ErrorCode> reply) {
        waiting.await(lowWatermark, target, deadlineMs, reply);
    }

    /** To be called when the low watermark may have risen. */
    void reached(long lowWatermark) {
        waiting.completeUpTo(lowWatermark);
    }

    void failAll(ErrorCode error) {
        waiting.failAll(error);
    }

    void expire(long nowMs) {
        waiting.expire(nowMs);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }
}
