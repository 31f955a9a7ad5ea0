package io.moldau.consumer;

import io.moldau.consumer.group.GroupFailure;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.api.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A consumer cannot do what was asked. */
public final class ConsumeException extends RuntimeException {

    /** The reasons that a caller may want to distinguish. */
    public enum Reason {
        /** A partition has no position, and {@code auto.offset.reset} is none. */
        NO_POSITION,
        /** The position is outside the log, and {@code auto.offset.reset} is none. */
        OFFSET_OUT_OF_RANGE,
        /** Records are damaged. The consumer can seek past them. */
        CORRUPT,
        /** A deserializer failed. The consumer can seek past the record. */
        DESERIALIZATION,
        /** The broker refuses the request, and retrying it would not help. */
        REFUSED,
        /** This consumer is no longer a member of the group, and nothing was committed. The next poll joins again. */
        NOT_A_MEMBER,
        /** The group is rebalancing, and nothing was committed. Poll, then commit again what is still assigned. */
        REBALANCING,
        /** Another member uses the same {@code group.instance.id}. */
        FENCED,
        /** The coordinator of the group could not be reached. Trying again may succeed. */
        UNAVAILABLE,
        /** A {@link RebalanceListener} failed. The rebalance was completed. */
        LISTENER,
        /** There was no response in time. */
        TIMEOUT,
        /** A defect of the library: the consumer cannot be used any more. */
        DEFECT
    }

    private static final long serialVersionUID = 1L;

    private final Reason reason;
    private final transient @Nullable TopicPartition partition;

    /** Internal: applications do not call this. */
    public ConsumeException(
            Reason reason, @Nullable TopicPartition partition, String message, @Nullable Throwable cause) {
        super(partition == null ? message : partition + ": " + message, cause);
        this.reason = reason;
        this.partition = partition;
    }

    /** Internal: applications do not call this. */
    public ConsumeException(Reason reason, @Nullable TopicPartition partition, String message) {
        this(reason, partition, message, null);
    }

    /** Internal: applications do not call this. */
    public static ConsumeException of(GroupFailure failure) {
        ErrorCode error = failure.error();
        Reason reason = switch (error) {
            case UNKNOWN_MEMBER_ID, ILLEGAL_GENERATION, FENCED_MEMBER_EPOCH -> Reason.NOT_A_MEMBER;
            case REBALANCE_IN_PROGRESS, STALE_MEMBER_EPOCH -> Reason.REBALANCING;
            case FENCED_INSTANCE_ID, UNRELEASED_INSTANCE_ID -> Reason.FENCED;
            case UNKNOWN_TOPIC_OR_PARTITION -> Reason.REFUSED;
            default -> error.isRetriable() ? Reason.UNAVAILABLE : Reason.REFUSED;
        };
        return new ConsumeException(reason, null, failure.message());
    }

    public Reason reason() {
        return reason;
    }

    /** The partition that cannot be read any further, if the failure is about one. */
    public @Nullable TopicPartition partition() {
        return partition;
    }
}
