package io.moldau.broker.api;

import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.message.ApiMessage;

/**
 * A handler whose permissions depend on what a request names. For what it learns later, it uses {@link Request#decide}.
 *
 * @param <Q> the request's message
 * @param <P> what the client may do, or may not
 */
public interface PermittingHandler<Q extends ApiMessage, P> extends ApiHandler<Q> {

    /**
     * Checks the permissions, and changes nothing: the dispatcher repeats it until a plug-in has answered every question.
     *
     * @throws io.moldau.protocol.api.ApiException to answer with {@link #failure}
     */
    @Override
    P permit(Access access, Request request, Q message);

    /** Like {@link ApiHandler#handle}, with the result of {@link #permit}. */
    void handle(Request request, Q message, P permitted);

    @Override
    default void handle(Request request, Q message) {
        handle(request, message, permit(request.access(), request, message));
    }
}
