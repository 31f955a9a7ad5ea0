package io.moldau.broker.partition;

import io.moldau.broker.log.AppendResult;
import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a producer about one batch.
 *
 * @param message explains the error, or null
 * @param badRecords the indexes of the invalid records within the batch; empty if there are none, or if the whole batch
 *     is invalid
 * @param baseOffset the first record's offset, or −1 with an error
 * @param logAppendTimeMs the timestamp that the broker gave the records, or −1 if they keep the producer's
 * @param logStartOffset of the partition, or −1 with an error
 * @param endOffset the batch's exclusive end, which the high watermark must reach for acks=all, or −1 with an error
 */
public record AppendReply(
        ErrorCode error,
        @Nullable String message,
        List<Integer> badRecords,
        long baseOffset,
        long logAppendTimeMs,
        long logStartOffset,
        long endOffset) {

    private static final int NONE = -1;

    static AppendReply appended(AppendResult result, long logStartOffset) {
        return new AppendReply(
                result.baseOffset() < 0 ? ErrorCode.DUPLICATE_SEQUENCE_NUMBER : ErrorCode.NONE,
                null,
                List.of(),
                result.baseOffset(),
                result.logAppendTimeMs(),
                logStartOffset,
                result.lastOffset() + 1);
    }

    /**
     * Whether the batch is in the log. If the log had it already, so long ago that its offset is forgotten, the reply
     * is DUPLICATE_SEQUENCE_NUMBER, which producers treat as success.
     */
    boolean isInLog() {
        return error == ErrorCode.NONE || error == ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
    }

    public static AppendReply failed(ErrorCode error, @Nullable String message) {
        return refused(error, message, List.of());
    }

    static AppendReply refused(ErrorCode error, @Nullable String message, List<Integer> badRecords) {
        return new AppendReply(error, message, badRecords, NONE, NONE, NONE, NONE);
    }

    /** This reply if the wait for replicas has succeeded, and otherwise its error. */
    AppendReply after(ErrorCode waitError) {
        return waitError == ErrorCode.NONE ? this : failed(waitError, null);
    }
}
