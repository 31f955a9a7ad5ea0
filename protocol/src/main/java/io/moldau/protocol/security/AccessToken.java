package io.moldau.protocol.security;

import java.util.Set;

/**
 * An OAuth access token that the broker has verified.
 *
 * @param value as the client has sent it: a secret
 * @param issuedMs by the issuer's wall clock
 */
public record AccessToken(String value, Set<String> scopes, long issuedMs) {
    @Override
    public String toString() {
        return "an access token";
    }
}
