package io.moldau.protocol.api;

/**
 * A request failed with an error for its sender. Code below the handlers throws it, and the dispatcher converts it to
 * an {@link ErrorCode} in the response; clients throw it to their callers. It is not a defect, so it has no stack
 * trace.
 */
public final class ApiException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ErrorCode error;

    /** Fails with the error's own message. */
    public ApiException(ErrorCode error) {
        this(error, error.message());
    }

    /** Fails with a more specific message, for example with the topic or the limit. */
    public ApiException(ErrorCode error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    public ErrorCode error() {
        return error;
    }
}
