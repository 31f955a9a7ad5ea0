package io.moldau.broker.api;

import io.moldau.broker.network.Request;
import io.moldau.broker.security.acl.Access;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Wraps another handler, and decides when and where that handler gets a request.
 *
 * @param <Q> the request's message, which must not refer to the frame: the frame is released before a parked request
 *     resumes
 */
public abstract class GuardedHandler<Q extends ApiMessage> implements ApiHandler<Q> {

    /** The wrapped handler. */
    protected final ApiHandler<Q> guarded;

    protected GuardedHandler(ApiHandler<Q> guarded) {
        this.guarded = guarded;
    }

    @Override
    public final ApiKey api() {
        return guarded.api();
    }

    @Override
    public final int lowestVersion() {
        return guarded.lowestVersion();
    }

    @Override
    public final int highestVersion() {
        return guarded.highestVersion();
    }

    @Override
    public final boolean isOurs() {
        return guarded.isOurs();
    }

    @Override
    public final @Nullable ApiMessage failure(Q message, ApiException error) {
        return guarded.failure(message, error);
    }

    @Override
    public final Object permit(Access access, Request request, Q message) {
        return guarded.permit(access, request, message);
    }

    /** Resumes a parked request: the wrapped handler answers, or refuses. Any thread. */
    protected final void resume(Request request, Q message) {
        request.loop()
                .run(() -> request.decideInOrder(
                        access -> access.isPlugin() ? permit(access, request, message) : message,
                        () -> guarded.handle(request, message)));
    }
}
