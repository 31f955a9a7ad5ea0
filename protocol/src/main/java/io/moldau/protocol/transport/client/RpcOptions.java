package io.moldau.protocol.transport.client;

import io.moldau.protocol.security.ClientSecurity;
import io.moldau.protocol.transport.ConnectionOptions;

/**
 * The options of a client's connections.
 *
 * @param clientId shown in brokers' logs and metrics
 * @param dialTimeoutMs limit for opening a connection to one address
 * @param requestTimeoutMs limit for a response, unless a call has a timeout of its own
 * @param maxInFlight maximum calls in flight on one connection, at least 1
 */
public record RpcOptions(
        String clientId,
        int dialTimeoutMs,
        int requestTimeoutMs,
        int maxInFlight,
        ConnectionOptions connection,
        ClientSecurity security) {
    /** The options of connections without TLS and SASL. */
    public RpcOptions(
            String clientId, int dialTimeoutMs, int requestTimeoutMs, int maxInFlight, ConnectionOptions connection) {
        this(clientId, dialTimeoutMs, requestTimeoutMs, maxInFlight, connection, ClientSecurity.PLAINTEXT);
    }
}
