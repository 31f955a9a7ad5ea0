package io.moldau.protocol.transport.client;

import io.moldau.protocol.security.AuthenticationException;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a call got no response. An error code in a response is not a failure of the call.
 *
 * @param message a readable description
 */
public record RpcFailure(
        Kind kind, String message, @Nullable Throwable cause) {

    /** The types of failure that callers distinguish. */
    public enum Kind {
        /** No response in time. The broker may have executed the request. */
        TIMEOUT,
        /** The connection could not be opened, or was lost. The broker may have executed a request that was sent. */
        DISCONNECTED,
        /** The broker supports no version of the request that the caller can use. The request was not sent. */
        UNSUPPORTED_VERSION,
        /** The request has a value that its version cannot contain, such as an overlong string. It was not sent. */
        INVALID_REQUEST,
        /** Too many calls wait for this broker. The request was not sent. */
        OVERLOADED,
        /** The broker is unknown, or the client is closed. The request was not sent. */
        NO_BROKER,
        /** The broker sent an invalid response. */
        MALFORMED_RESPONSE
    }

    RpcFailure(Kind kind, String message) {
        this(kind, message, null);
    }

    /** Whether a retry, at this broker or another, may succeed. */
    public boolean retriable() {
        return kind != Kind.UNSUPPORTED_VERSION && kind != Kind.INVALID_REQUEST;
    }

    /** Whether the connection has failed its authentication. The credentials have to change for a retry to succeed. */
    public boolean isAuthenticationFailure() {
        return cause instanceof AuthenticationException;
    }

    @Override
    public String toString() {
        return cause == null ? message : message + ": " + cause.getMessage();
    }
}
