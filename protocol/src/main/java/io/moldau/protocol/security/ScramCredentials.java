package io.moldau.protocol.security;

import org.jspecify.annotations.Nullable;

/** The credentials against which a broker checks SCRAM clients. Safe from any thread; does not block. */
public interface ScramCredentials {
    /** The credential of a user; null if the user has none for this mechanism. */
    @Nullable
    ScramCredential ofUser(ScramMechanism mechanism, String user);

    /** The delegation token with that id; null if there is none, or if it has expired. */
    @Nullable
    Token ofToken(String tokenId);

    /**
     * A delegation token (KIP-48).
     *
     * @param password the token's HMAC in Base64
     * @param expiresMs by the wall clock
     */
    record Token(Principal owner, String password, long expiresMs) {
        @Override
        public String toString() {
            return "a token of " + owner;
        }
    }
}
