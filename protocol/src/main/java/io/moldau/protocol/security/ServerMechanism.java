package io.moldau.protocol.security;

import org.jspecify.annotations.Nullable;

/** The broker's end of one SASL mechanism (RFC 4422) on one listener. Safe from any thread. */
public interface ServerMechanism {
    /** Begins the authentication of one client. Does not block. */
    Exchange begin();

    /** One authentication. Used by one thread at a time; it may be dropped at any step. */
    @FunctionalInterface
    interface Exchange {
        /**
         * Evaluates the client's next message, which may be any bytes. May block: no loop calls it.
         *
         * @throws AuthenticationException if the client is refused
         */
        Step evaluate(byte[] response) throws AuthenticationException;

        /**
         * What a principal builder may see of a complete exchange beside the identity.
         *
         * @return a {@code javax.security.sasl.SaslServer}, an {@link AccessToken}, or null
         */
        default @Nullable Object evidence() {
            return null;
        }
    }

    /**
     * The result of one message.
     *
     * @param challenge for the client; may be empty
     * @param identity null while the client has to send another message
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Step(byte[] challenge, @Nullable Identity identity) {}
}
