package io.moldau.broker.network;

import io.moldau.broker.plugin.Plugin;
import io.moldau.broker.plugin.PrincipalPort;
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
 * @param builder names the clients in place of the rules and the mechanisms; null without such a plug-in
 */
public record ListenerSecurity(
        SecurityProtocol protocol,
        @Nullable Tls tls,
        SslPrincipalRules principalRules,
        Map<String, Mechanism> mechanisms,
        Limits limits,
        @Nullable Plugin<PrincipalPort> builder) {

    /** Every client is anonymous. */
    public static final ListenerSecurity PLAINTEXT = new ListenerSecurity(
            SecurityProtocol.PLAINTEXT, null, new SslPrincipalRules(""), Map.of(), new Limits(0, 0, 0));

    /** A listener without a principal builder. */
    public ListenerSecurity(
            SecurityProtocol protocol,
            @Nullable Tls tls,
            SslPrincipalRules principalRules,
            Map<String, Mechanism> mechanisms,
            Limits limits) {
        this(protocol, tls, principalRules, mechanisms, limits, null);
    }

    /**
     * An enabled SASL mechanism.
     *
     * @param threads dedicated to its messages, so that it cannot delay other mechanisms
     * @param maxSessionMs after which a client has to authenticate again; less than 1 for never
     * @param plugin evaluates the messages in place of {@code threads}; null if the mechanism is built in
     */
    public record Mechanism(
            ServerMechanism server,
            Background threads,
            long maxSessionMs,
            @Nullable Plugin<?> plugin) {
        /** A mechanism that is built in. */
        public Mechanism(ServerMechanism server, Background threads, long maxSessionMs) {
            this(server, threads, maxSessionMs, null);
        }
    }

    /**
     * The limits on a client that has not authenticated.
     *
     * @param timeoutMs for the TLS handshake and SASL together
     * @param failureDelayMs before a client learns that it is refused (KIP-306)
     */
    public record Limits(int maxFrameBytes, long timeoutMs, long failureDelayMs) {}
}
