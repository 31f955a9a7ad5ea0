package io.moldau.broker.api.control;

import io.moldau.broker.network.Request;
import io.moldau.broker.network.RequestHandler;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;
import java.net.InetAddress;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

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

    /** Of {@code moldau cluster health} and {@code doctor}, when they ask one broker about itself. */
    private static final String PROBE_ID = "moldau-probe";

    private final RequestHandler dispatcher;

    private final Predicate<RequestHeader> turnsAway;
    private final String reason;
    private final Predicate<InetAddress> admits;

    /** For a broker that starts. */
    public QuorumOnly(RequestHandler dispatcher) {
        this(dispatcher, header -> true, "the broker is starting", caller -> true);
    }

    /**
     * For a listener that never serves anything else.
     *
     * @param admits whether a host may send at all; called on the loops of the connections
     */
    public static QuorumOnly always(RequestHandler dispatcher, Predicate<InetAddress> admits) {
        return new QuorumOnly(dispatcher, header -> true, "this listener serves only the quorum", admits);
    }

    /**
     * For a broker that has started. It still tells the operator's probes of its alarms.
     *
     * @param isCutOff called on the loops of the connections
     */
    public static QuorumOnly whileCutOff(RequestHandler dispatcher, BooleanSupplier isCutOff) {
        return new QuorumOnly(
                dispatcher,
                header -> isCutOff.getAsBoolean() && !PROBE_ID.equals(header.clientId()),
                "the cluster may go on without this broker",
                caller -> true);
    }

    private QuorumOnly(
            RequestHandler dispatcher,
            Predicate<RequestHeader> turnsAway,
            String reason,
            Predicate<InetAddress> admits) {
        this.admits = admits;
        this.dispatcher = dispatcher;
        this.turnsAway = turnsAway;
        this.reason = reason;
    }

    @Override
    public void handle(Request request) {
        if (!admits.test(request.peer().getAddress())) {
            request.disconnect(
                    "its address is not known as a voter's; a moldau.quorum.listener with a fixed port admits every host");
        } else if (canAuthenticate(request.header())) {
            dispatcher.handle(request);
        } else {
            request.disconnect(reason);
        }
    }

    @Override
    public boolean canAuthenticate(RequestHeader header) {
        return !turnsAway.test(header) || CLIENT_ID.equals(header.clientId());
    }

    @Override
    public boolean isPipelined(ApiKey api) {
        return dispatcher.isPipelined(api);
    }
}
