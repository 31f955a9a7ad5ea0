package io.moldau.protocol.security;

import io.moldau.protocol.runtime.Background;
import org.jspecify.annotations.Nullable;

/**
 * How a client, or a broker as the client of another, secures the connections that it opens.
 *
 * @param tls null for plain text
 * @param sasl null without SASL
 */
public record ClientSecurity(@Nullable Tls tls, @Nullable Sasl sasl) {
    /** Neither encryption nor authentication. */
    public static final ClientSecurity PLAINTEXT = new ClientSecurity(null, null);

    /**
     * How the client authenticates.
     *
     * @param logins evaluates the messages of the mechanism, which may block
     */
    public record Sasl(ClientMechanism mechanism, Background logins) {}
}
