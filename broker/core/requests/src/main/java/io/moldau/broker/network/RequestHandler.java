package io.moldau.broker.network;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.RequestHeader;

/** Handles requests. This package knows nothing else of their meaning. */
@FunctionalInterface
public interface RequestHandler {

    /**
     * Handles a request, on its connection's loop. Completes it exactly once, now or later, on any thread, by one of
     * the methods of {@link Request}. An exception that escapes is answered as {@link Request} describes.
     */
    void handle(Request request);

    /**
     * Whether a request of this API may begin while earlier requests of its connection are unanswered, provided that
     * they are of a pipelined API as well. Any other request begins when all before it are answered.
     */
    default boolean isPipelined(ApiKey api) {
        return true;
    }

    /** Whether the credentials of this client are known yet. If not, SASL disconnects it, so that it tries again. */
    default boolean canAuthenticate(RequestHeader header) {
        return true;
    }
}
