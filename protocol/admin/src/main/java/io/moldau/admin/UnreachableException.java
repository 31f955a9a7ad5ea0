package io.moldau.admin;

import org.jspecify.annotations.Nullable;

/** No broker answered at the given addresses; the message has the addresses and the reason. */
public final class UnreachableException extends RuntimeException {

    /** No response from {@code addresses}, because of {@code reason}. */
    public UnreachableException(String addresses, String reason, @Nullable Throwable cause) {
        super("no broker answers at " + addresses + ": " + reason, cause);
    }

    /**
     * The constructor of version 0.1.0.
     *
     * @deprecated pass the cause, or null
     */
    @Deprecated(since = "0.3.0")
    @SuppressWarnings("InlineMeSuggester") // its annotation would be one more dependency
    public UnreachableException(String addresses, String reason) {
        this(addresses, reason, null);
    }
}
