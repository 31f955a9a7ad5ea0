package io.moldau.protocol.security;

import org.jspecify.annotations.Nullable;

/**
 * The result of a client's authentication.
 *
 * @param isToken whether the client used a delegation token; {@code principal} is then the token's owner
 * @param expiresMs when the client's credential expires, by the wall clock; {@link #NEVER} if it does not
 * @param original what a principal builder has returned for this authentication; null without such a plug-in
 */
public record Identity(
        Principal principal,
        boolean isToken,
        long expiresMs,
        @Nullable Opaque original) {
    /** The expiry of a credential that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** A client that has not authenticated. */
    public static final Identity ANONYMOUS = of(Principal.ANONYMOUS);

    /** A client that no plug-in has named. */
    public Identity(Principal principal, boolean isToken, long expiresMs) {
        this(principal, isToken, expiresMs, null);
    }

    /** A client with a credential of its own that does not expire. */
    public static Identity of(Principal principal) {
        return new Identity(principal, false, NEVER);
    }
}
