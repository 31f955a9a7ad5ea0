package io.moldau.broker.network;

import io.moldau.broker.network.DeprecatedRequests.Software;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.security.Principal;
import org.jspecify.annotations.Nullable;

/** What a client has said about itself on one connection, for monitoring. On the connection's loop. */
final class ClientDetails {
    private final long openedMs;
    private Software software = Software.UNKNOWN;
    private @Nullable RequestHeader lastRequest;

    /** @param openedMs wall time */
    ClientDetails(long openedMs) {
        this.openedMs = openedMs;
    }

    Software software() {
        return software;
    }

    void identify(Software known) {
        software = known;
    }

    /** Notes a request of the authenticated client. */
    void onRequest(RequestHeader header) {
        lastRequest = header;
    }

    ConnectionStatus status(ClientConnection connection) {
        Authenticator authenticator = connection.authenticator();
        Principal principal =
                authenticator.isAuthenticated() ? authenticator.identity().principal() : null;
        return new ConnectionStatus(
                connection.metrics().listener(), connection.peer(), principal, software, openedMs, lastRequest);
    }
}
