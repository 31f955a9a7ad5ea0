package io.moldau.producer;

import io.moldau.protocol.api.ErrorCode;
import org.jspecify.annotations.Nullable;

/** Why a record was not delivered, or why the producer does not know whether it was. */
public final class ProduceException extends RuntimeException {

    /** The reasons that an application may want to distinguish. */
    public enum Reason {
        /** Larger than {@code max.request.size}, than {@code buffer.memory}, or than the broker's limit. */
        TOO_LARGE,
        /** No memory within {@code max.block.ms}: records come faster than they can be sent. */
        BUFFER_FULL,
        /** The topic or the partition was not found within {@code max.block.ms}. */
        NO_METADATA,
        /** No result within {@code delivery.timeout.ms}. The record may have been written nevertheless. */
        TIMED_OUT,
        /** A serializer threw, or the {@link Partitioner} threw or chose a partition that does not exist. */
        SERIALIZATION,
        /** The broker returned an error that is not retriable, or {@code retries} are exhausted. */
        REFUSED,
        /** The record's transaction was aborted, or cannot be committed as another record of it failed. */
        ABORTED,
        /** A newer producer has the same {@code transactional.id}: this one cannot go on. */
        FENCED,
        /** The producer was closed before the record was sent. */
        CLOSED
    }

    private final Reason reason;
    private final @Nullable ErrorCode errorCode;

    ProduceException(Reason reason, String message, @Nullable ErrorCode errorCode, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
        this.errorCode = errorCode;
    }

    static ProduceException of(Reason reason, String message) {
        return new ProduceException(reason, message, null, null);
    }

    static ProduceException refused(ErrorCode code, String message) {
        Reason reason = code == ErrorCode.MESSAGE_TOO_LARGE ? Reason.TOO_LARGE : Reason.REFUSED;
        return new ProduceException(reason, message, code, null);
    }

    /** For an error whose own message says enough. */
    static ProduceException refused(String what, ErrorCode error) {
        return refused(error, what + ": " + error + ": " + error.message());
    }

    /** The answer to every call in a transaction of which a part has failed. */
    static ProduceException aborted(ProduceException cause) {
        return new ProduceException(
                Reason.ABORTED, "the transaction can only be aborted: " + cause.getMessage(), cause.errorCode(), cause);
    }

    static ProduceException fenced() {
        return of(
                Reason.FENCED,
                "a newer producer uses the same transactional.id, or the transaction took longer than"
                        + " transaction.timeout.ms: close this producer");
    }

    public Reason reason() {
        return reason;
    }

    /** The last error from the broker, if there was one. */
    public @Nullable ErrorCode errorCode() {
        return errorCode;
    }
}
