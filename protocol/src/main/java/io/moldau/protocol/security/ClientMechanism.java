package io.moldau.protocol.security;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The client's end of one SASL mechanism (RFC 4422), with the client's credentials. Safe from any thread. */
public interface ClientMechanism {
    /** The name in SaslHandshake, such as {@code SCRAM-SHA-512}. */
    String name();

    /**
     * For SCRAM, the credentials of the users whose passwords this mechanism is configured with: its own, and those in
     * JAAS options {@code user_NAME}. Brokers admit each other with these before their quorum runs. Takes milliseconds.
     */
    default Map<String, ScramCredential> configuredUsers() {
        return Map.of();
    }

    /** Begins an authentication at the broker on that host. Does not block. */
    Exchange begin(String host);

    /** One authentication. Used by one thread at a time; it may be dropped at any step. */
    @FunctionalInterface
    interface Exchange {
        /**
         * Evaluates the broker's answer to the last message; an empty one at first. May block: no loop calls it.
         *
         * @return the next message, which the broker answers; null when the authentication is complete
         * @throws AuthenticationException if the credentials are unusable, or the broker fails to prove its identity
         * @throws IOException if an identity provider cannot be reached: a later attempt may succeed
         */
        byte @Nullable [] evaluate(byte[] challenge) throws AuthenticationException, IOException;
    }
}
