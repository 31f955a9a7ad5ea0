package io.moldau.admin;

import org.jspecify.annotations.Nullable;

/** No broker answered at the given addresses; the message has the addresses and the reason. */
public final class UnreachableException extends RuntimeException {

    private final boolean isAccepted;

    /** No response from {@code addresses}, because of {@code reason}. */
    public UnreachableException(String addresses, String reason, @Nullable Throwable cause) {
        this("no broker answers at " + addresses + ": " + reason, cause, false);
    }

    UnreachableException(String message, @Nullable Throwable cause, boolean isAccepted) {
        super(message, cause);
        this.isAccepted = isAccepted;
    }

    /** Whether a process has accepted the connection and not served it, as with a wrong {@code security.protocol}. */
    public boolean isAccepted() {
        return isAccepted;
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
