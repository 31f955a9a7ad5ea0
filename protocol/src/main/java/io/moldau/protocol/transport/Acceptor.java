package io.moldau.protocol.transport;

import io.moldau.protocol.runtime.Loop;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Accepts or refuses connections that peers open. Called on the loop that will own the connection. */
@FunctionalInterface
public interface Acceptor {

    /**
     * Accepts or refuses a connection.
     *
     * @return the connection's handler, or null to close the connection before a byte is read
     */
    @Nullable
    ConnectionHandler accept(InetSocketAddress peer, Loop loop);

    /**
     * Decides about a socket before it has a loop or costs a TLS handshake, and before {@link #accept}. Called on the
     * thread that accepts sockets; transports without sockets do not call it.
     */
    default Admission admit(InetSocketAddress peer) {
        return Admission.AT_ONCE;
    }
}
