package io.moldau.report;

/** What a user has asked for cannot be done. The user sees only the message, which says why and how to fix it. */
public class RefusalException extends RuntimeException {

    /** A refusal explained by {@code message}, one sentence or several lines. */
    public RefusalException(String message) {
        super(message);
    }

    /** A refusal with a cause, for debuggers. */
    public RefusalException(String message, Throwable cause) {
        super(message, cause);
    }
}
