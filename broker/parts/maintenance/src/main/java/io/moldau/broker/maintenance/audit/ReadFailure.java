package io.moldau.broker.maintenance.audit;

import io.moldau.protocol.api.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Why a replica provides no batches at an offset. Not a defect, so it has no stack trace. */
final class ReadFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode error;
    private final long nextOffset;

    ReadFailure(ErrorCode error, String message) {
        this(error, message, Long.MAX_VALUE);
    }

    ReadFailure(ErrorCode error, String message, long nextOffset) {
        super(message, null, false, false);
        this.error = error;
        this.nextOffset = nextOffset;
    }

    /** The failure that ended a future; throws any other exception. */
    static ReadFailure of(Throwable error) {
        Throwable cause = AuditSteps.causeOf(error);
        if (cause instanceof ReadFailure failure) {
            return failure;
        }
        throw new CompletionException(cause);
    }

    /** The failure of all replicas together: it is transient if one of them is. */
    static ReadFailure ofAll(List<ReadFailure> failures) {
        return new ReadFailure(
                failures.stream().anyMatch(ReadFailure::isTransient)
                        ? ErrorCode.REPLICA_NOT_AVAILABLE
                        : ErrorCode.CORRUPT_MESSAGE,
                failures.isEmpty()
                        ? "there is no other replica"
                        : failures.stream().map(ReadFailure::reason).collect(Collectors.joining("; ")),
                failures.stream().mapToLong(ReadFailure::nextOffset).min().orElse(Long.MAX_VALUE));
    }

    /** The same failure, with the broker in its message. */
    ReadFailure at(int broker) {
        return new ReadFailure(error, "broker " + broker + ": " + reason(), nextOffset);
    }

    ErrorCode error() {
        return error;
    }

    String reason() {
        return String.valueOf(getMessage());
    }

    /** The offset from which the replica has batches again, or {@code MAX_VALUE}. */
    long nextOffset() {
        return nextOffset;
    }

    /** False only if the replica certainly lacks the batches: they are in its quarantine, or outside its log. */
    boolean isTransient() {
        return error != ErrorCode.CORRUPT_MESSAGE && error != ErrorCode.OFFSET_OUT_OF_RANGE;
    }
}
