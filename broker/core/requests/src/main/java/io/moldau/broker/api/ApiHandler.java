package io.moldau.broker.api;

import io.moldau.broker.network.Request;
import io.moldau.broker.network.RequestHandler;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.Messages;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of one API; one class per API, without state of its own. Everything runs on the loop of the
 * request's connection unless the handler posts to another loop.
 *
 * @param <Q> the request's message
 */
public interface ApiHandler<Q extends ApiMessage> {

    /** The API that this handler serves: by default the one that its class is named after, as in {@code ProduceHandler}. */
    default ApiKey api() {
        return HandlerApis.BY_NAME.get(getClass());
    }

    /** The lowest version offered to clients. */
    default int lowestVersion() {
        return api().lowestVersion();
    }

    /** The highest version offered to clients. */
    default int highestVersion() {
        return api().highestVersion();
    }

    /**
     * The highest version offered while a live broker is Kafka 3.9 or a Moldau before 0.5.0, or −1 for none.
     * The versions above it are served all the same, because a connection keeps what it has negotiated.
     */
    default int highestBesideOlderBrokers() {
        return Math.min(highestVersion(), Messages.highestBesideOlderBrokers(api()));
    }

    /** Whether only Moldau's own clients see the API in ApiVersions. */
    default boolean isOurs() {
        return api().isOwn();
    }

    /**
     * Whether the message's record data is read after {@link #handle} returns: then the frame is held until the request
     * completes or {@link Request#releaseFrame} is called. Otherwise the frame is released before {@code handle} is
     * called.
     */
    default boolean keepsFrame() {
        return false;
    }

    /**
     * Whether requests of this API may begin while earlier requests of such APIs on the same connection wait for their
     * responses. Not for an API that reports the broker's state: see {@link RequestHandler#isPipelined}.
     */
    default boolean isPipelined() {
        return false;
    }

    /** See {@link PermittingHandler}. Other handlers need only what the row of their API in {@code ApiPermissions} checks. */
    default Object permit(Access access, Request request, Q message) {
        return message;
    }

    /**
     * Answers one request, now or later, by completing {@code request} exactly once.
     *
     * @throws ApiException to answer with {@link #failure}; only before the request is completed
     */
    void handle(Request request, Q message);

    /**
     * The response that reports the failure of a whole request. By default it has only the error. Null closes the
     * connection, for an API whose response has no field for that.
     */
    default @Nullable ApiMessage failure(Q message, ApiException error) {
        return Messages.failure(api(), error.error().code(), error.getMessage());
    }
}
