package io.moldau.controller.policy;

import io.moldau.protocol.api.ErrorCode;
import org.jspecify.annotations.Nullable;

/**
 * The result of one item of a request.
 *
 * @param value null when the item was rejected
 * @param rejection null when it was not
 */
public record Result<T>(@Nullable T value, @Nullable Rejection rejection) {

    public static <T> Result<T> of(T value) {
        return new Result<>(value, null);
    }

    public static <T> Result<T> rejected(ErrorCode error, String message) {
        return new Result<>(null, new Rejection(error, message));
    }

    /** NONE unless the item was rejected. */
    public ErrorCode error() {
        return rejection == null ? ErrorCode.NONE : rejection.error();
    }

    /** The error message; null unless the item was rejected. */
    public @Nullable String message() {
        return rejection == null ? null : rejection.message();
    }
}
