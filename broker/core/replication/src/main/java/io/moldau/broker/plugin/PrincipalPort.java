package io.moldau.broker.plugin;

import io.moldau.protocol.security.Identity;
import io.moldau.protocol.security.ServerMechanism;
import java.net.InetAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The plug-in that names the clients of one listener. Several threads call it at once; it may block and throw. */
@FunctionalInterface
public interface PrincipalPort {

    /**
     * A client that has passed the authentication of its listener.
     *
     * @param tls null without TLS
     * @param sasl null without SASL
     */
    record Client(
            InetAddress address,
            @Nullable SSLSession tls,
            @Nullable Sasl sasl) {}

    /** A complete SASL exchange, and whom its mechanism has found. */
    record Sasl(String mechanism, ServerMechanism.Exchange exchange, Identity identity) {}

    /** The client with the plug-in's principal. Its credential stays a token or none, and keeps its expiry. */
    Identity build(Client client);
}
