package io.moldau.consumer.group;

import io.moldau.protocol.api.ErrorCode;

/**
 * An error of a group request that is not retriable, or that persisted through the retries.
 *
 * @param message one sentence for the user
 */
public record GroupFailure(ErrorCode error, String message) {

    static GroupFailure of(String what, ErrorCode error) {
        return new GroupFailure(error, what + ": " + error.message());
    }
}
