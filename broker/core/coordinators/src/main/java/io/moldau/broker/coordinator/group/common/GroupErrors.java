package io.moldau.broker.coordinator.group.common;

import io.moldau.protocol.api.ErrorCode;

/** Translates the errors of a journal into errors that the clients of a group know. Stateless. */
public final class GroupErrors {

    private GroupErrors() {}

    /** For JoinGroup, SyncGroup and the deletion of groups and offsets. */
    public static ErrorCode ofStoring(ErrorCode error) {
        return isTooLarge(error) ? ErrorCode.UNKNOWN_SERVER_ERROR : error;
    }

    /** For OffsetCommit. */
    public static ErrorCode ofCommit(ErrorCode error) {
        return isTooLarge(error) ? ErrorCode.INVALID_COMMIT_OFFSET_SIZE : error;
    }

    /**
     * For reads: old consumers fail on any error except NOT_COORDINATOR, after which they look for the coordinator
     * again.
     */
    public static ErrorCode ofReading(ErrorCode error) {
        return error == ErrorCode.NONE ? error : ErrorCode.NOT_COORDINATOR;
    }

    /** Whether the log has refused a batch for its size. */
    public static boolean isTooLarge(ErrorCode error) {
        return error == ErrorCode.MESSAGE_TOO_LARGE || error == ErrorCode.RECORD_LIST_TOO_LARGE;
    }
}
