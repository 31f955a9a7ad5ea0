package io.moldau.protocol.security;

/**
 * The result of a client's authentication.
 *
 * @param isToken whether the client used a delegation token; {@code principal} is then the token's owner
 * @param expiresMs when the client's credential expires, by the wall clock; {@link #NEVER} if it does not
 */
public record Identity(Principal principal, boolean isToken, long expiresMs) {
    /** The expiry of a credential that does not expire. */
    public static final long NEVER = Long.MAX_VALUE;

    /** A client that has not authenticated. */
    public static final Identity ANONYMOUS = of(Principal.ANONYMOUS);

    /** A client with a credential of its own that does not expire. */
    public static Identity of(Principal principal) {
        return new Identity(principal, false, NEVER);
    }
}
