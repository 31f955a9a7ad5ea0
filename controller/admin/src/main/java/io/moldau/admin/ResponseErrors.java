package io.moldau.admin;

import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import org.jspecify.annotations.Nullable;

/** Turns error codes of responses into exceptions. */
final class ResponseErrors {

    private ResponseErrors() {}

    /**
     * Does nothing for the code of success.
     *
     * @throws ApiException for any other
     */
    static void check(short code) {
        check(code, null);
    }

    /** Like {@link #check(short)}, with the broker's error message, if it sent one. */
    static void check(short code, @Nullable String message) {
        ErrorCode error = ErrorCode.of(code);
        if (error != ErrorCode.NONE) {
            throw message == null || message.isBlank() ? new ApiException(error) : new ApiException(error, message);
        }
    }
}
