package io.moldau.broker.api.control;

import io.moldau.broker.network.Request;
import io.moldau.broker.network.RequestHandler;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import java.util.function.BooleanSupplier;

/**
 * Serves the quorum alone for a time, and disconnects all other clients, which then try again or ask another broker.
 * While the broker starts, they would give up on one that offers so few APIs, or that refuses their password because it
 * has not read the credentials yet. While it is cut off, they would stay with one that answers anything, ApiVersions
 * included: a Kafka client asks for metadata where it has a connection.
 * The client id only tells them apart; it grants nothing.
 */
public final class QuorumOnly implements RequestHandler {

    /** Of the connections between the members of a quorum. */
    public static final String CLIENT_ID = "moldau-quorum";

    private final RequestHandler dispatcher;

    private final BooleanSupplier applies;
    private final String reason;

    /** For a broker that starts. */
    public QuorumOnly(RequestHandler dispatcher) {
        this(dispatcher, () -> true, "the broker is starting");
    }

    /**
     * @param applies whether that time is now; called on the loops of the connections
     * @param reason for the log
     */
    public QuorumOnly(RequestHandler dispatcher, BooleanSupplier applies, String reason) {
        this.dispatcher = dispatcher;
        this.applies = applies;
        this.reason = reason;
    }

    @Override
    public void handle(Request request) {
        if (canAuthenticate(request.header())) {
            dispatcher.handle(request);
        } else {
            request.disconnect(reason);
        }
    }

    @Override
    public boolean canAuthenticate(RequestHeader header) {
        return !applies.getAsBoolean() || CLIENT_ID.equals(header.clientId());
    }

    @Override
    public boolean isPipelined(ApiKey api) {
        return dispatcher.isPipelined(api);
    }
}
