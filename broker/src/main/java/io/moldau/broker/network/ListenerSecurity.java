package io.moldau.broker.network;

import io.moldau.config.SecurityProtocol;
import io.moldau.protocol.runtime.Background;
import io.moldau.protocol.security.ServerMechanism;
import io.moldau.protocol.security.SslPrincipalRules;
import io.moldau.protocol.security.Tls;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How one listener encrypts its connections and authenticates its clients. Immutable.
 *
 * @param tls null if the protocol has no TLS
 * @param principalRules map client certificates to user names
 * @param mechanisms by name; none if the protocol has no SASL
 */
public record ListenerSecurity(
        SecurityProtocol protocol,
        @Nullable Tls tls,
        SslPrincipalRules principalRules,
        Map<String, Mechanism> mechanisms,
        Limits limits) {

    /** Every client is anonymous. */
    public static final ListenerSecurity PLAINTEXT = new ListenerSecurity(
            SecurityProtocol.PLAINTEXT, null, new SslPrincipalRules(""), Map.of(), new Limits(0, 0, 0));

    /**
     * An enabled SASL mechanism.
     *
     * @param threads dedicated to its messages, so that it cannot delay other mechanisms
     * @param maxSessionMs after which a client has to authenticate again; less than 1 for never
     */
    public record Mechanism(ServerMechanism server, Background threads, long maxSessionMs) {}

    /**
     * The limits on a client that has not authenticated.
     *
     * @param timeoutMs for the TLS handshake and SASL together
     * @param failureDelayMs before a client learns that it is refused (KIP-306)
     */
    public record Limits(int maxFrameBytes, long timeoutMs, long failureDelayMs) {}
}
