package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.credentials.TokenWriter;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.ExpireDelegationTokenRequest;
import io.moldau.protocol.message.ExpireDelegationTokenResponse;

/** Deletes a delegation token or sets its expiry, for its owner or a renewer. */
final class ExpireDelegationTokenHandler implements ApiHandler<ExpireDelegationTokenRequest> {
    private final TokenWriter writer;

    ExpireDelegationTokenHandler(TokenWriter writer) {
        this.writer = writer;
    }

    @Override
    public void handle(Request request, ExpireDelegationTokenRequest message) {
        writer.expire(
                request.identity().principal(),
                message.hmac(),
                message.expiryTimePeriodMs(),
                result -> request.respond(
                        new ExpireDelegationTokenResponse(result.error().code(), result.expiryMs(), 0)));
    }

    @Override
    public ExpireDelegationTokenResponse failure(ExpireDelegationTokenRequest message, ApiException error) {
        return new ExpireDelegationTokenResponse(error.error().code(), -1, 0);
    }
}
