package io.moldau.protocol.security;

import org.jspecify.annotations.Nullable;

/**
 * One end of a connection has refused the other, and would refuse the same credentials again. A broker sends the
 * message to the client, so it has no secret and does not reveal whether a user exists; the cause is for the log alone.
 */
public final class AuthenticationException extends Exception {
    public AuthenticationException(String message) {
        this(message, null);
    }

    public AuthenticationException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
