package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.security.credentials.TokenWriter;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.message.RenewDelegationTokenRequest;
import io.moldau.protocol.message.RenewDelegationTokenResponse;

/** Renews a delegation token, for its owner or a renewer. */
final class RenewDelegationTokenHandler implements ApiHandler<RenewDelegationTokenRequest> {
    private final TokenWriter writer;

    RenewDelegationTokenHandler(TokenWriter writer) {
        this.writer = writer;
    }

    @Override
    public void handle(Request request, RenewDelegationTokenRequest message) {
        writer.renew(
                request.identity().principal(),
                message.hmac(),
                message.renewPeriodMs(),
                result -> request.respond(
                        new RenewDelegationTokenResponse(result.error().code(), result.expiryMs(), 0)));
    }

    @Override
    public RenewDelegationTokenResponse failure(RenewDelegationTokenRequest message, ApiException error) {
        return new RenewDelegationTokenResponse(error.error().code(), -1, 0);
    }
}
