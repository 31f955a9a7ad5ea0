package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.GuardedHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.credentials.TokenFeed;
import io.moldau.broker.security.credentials.TokenWriter;
import io.moldau.config.TokenConfig;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.security.Principal;
import java.util.List;
import java.util.stream.Stream;

/**
 * Offers an API of delegation tokens only to clients that have authenticated with a credential of their own: a token
 * must not renew itself (KIP-48).
 *
 * @param <Q> the request's message
 */
public final class TokenGuard<Q extends ApiMessage> extends GuardedHandler<Q> {
    private final boolean enabled;

    private TokenGuard(ApiHandler<Q> guarded, boolean enabled) {
        super(guarded);
        this.enabled = enabled;
    }

    /** The handlers of the four APIs. */
    public static List<ApiHandler<?>> handlers(TokenConfig config, TokenFeed feed, TokenWriter writer) {
        return Stream.of(
                        new CreateDelegationTokenHandler(writer, feed),
                        new RenewDelegationTokenHandler(writer),
                        new ExpireDelegationTokenHandler(writer),
                        new DescribeDelegationTokenHandler(feed))
                .<ApiHandler<?>>map(handler -> new TokenGuard<>(handler, config.isEnabled()))
                .toList();
    }

    @Override
    public void handle(Request request, Q message) {
        // Clients are anonymous over PLAINTEXT, and over TLS without a certificate.
        if (request.identity().isToken() || request.identity().principal().equals(Principal.ANONYMOUS)) {
            throw new ApiException(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
        }
        if (!enabled) {
            throw new ApiException(ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
        }
        guarded.handle(request, message);
    }
}
