package io.moldau.broker.api.control;

import io.moldau.broker.network.Request;
import io.moldau.broker.network.RequestHandler;
import io.moldau.protocol.api.RequestHeader;

/**
 * Serves the quorum while the broker starts, and disconnects all other clients, which then try again. They would give
 * up on a broker that offers so few APIs, or that refuses their password because it has not read the credentials yet.
 * The client id only tells them apart; it grants nothing.
 */
public final class QuorumOnly implements RequestHandler {

    /** Of the connections between the members of a quorum. */
    public static final String CLIENT_ID = "moldau-quorum";

    private final RequestHandler dispatcher;

    public QuorumOnly(RequestHandler dispatcher) {
        this.dispatcher = dispatcher;
    }

    @Override
    public void handle(Request request) {
        if (canAuthenticate(request.header())) {
            dispatcher.handle(request);
        } else {
            request.disconnect("the broker is starting");
        }
    }

    @Override
    public boolean canAuthenticate(RequestHeader header) {
        return CLIENT_ID.equals(header.clientId());
    }
}
