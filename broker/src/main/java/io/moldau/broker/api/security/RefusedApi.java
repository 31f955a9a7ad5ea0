package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.CreateDelegationTokenResponse;
import io.moldau.protocol.message.DescribeDelegationTokenResponse;
import io.moldau.protocol.message.ExpireDelegationTokenResponse;
import io.moldau.protocol.message.RenewDelegationTokenResponse;
import io.moldau.protocol.message.SaslAuthenticateResponse;
import io.moldau.protocol.message.SaslHandshakeResponse;
import java.util.List;
import java.util.function.Function;

/**
 * An API that this broker refuses with the error that Kafka gives where the feature is switched off. A client learns
 * the reason from that error; from a broker that did not offer the API, it would conclude that the broker is too old.
 *
 * @param <Q> the request's message
 */
public final class RefusedApi<Q extends ApiMessage> implements ApiHandler<Q> {

    private final ApiKey api;
    private final Function<Q, ApiMessage> refusal;

    private RefusedApi(ApiKey api, Function<Q, ApiMessage> refusal) {
        this.api = api;
        this.refusal = refusal;
    }

    /** The refused APIs: of delegation tokens. */
    public static List<ApiHandler<?>> all() {
        short noTokens = ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED.code();
        return List.of(
                new RefusedApi<>(
                        ApiKey.SASL_HANDSHAKE,
                        request -> new SaslHandshakeResponse(ErrorCode.ILLEGAL_SASL_STATE.code(), List.of())),
                new RefusedApi<>(
                        ApiKey.SASL_AUTHENTICATE,
                        request -> SaslAuthenticateResponse.builder()
                                .errorCode(ErrorCode.ILLEGAL_SASL_STATE.code())
                                .errorMessage("this listener does not use SASL")
                                .build()),
                new RefusedApi<>(
                        ApiKey.CREATE_DELEGATION_TOKEN,
                        request -> CreateDelegationTokenResponse.builder()
                                .errorCode(noTokens)
                                .build()),
                new RefusedApi<>(
                        ApiKey.RENEW_DELEGATION_TOKEN,
                        request -> RenewDelegationTokenResponse.builder()
                                .errorCode(noTokens)
                                .build()),
                new RefusedApi<>(
                        ApiKey.EXPIRE_DELEGATION_TOKEN,
                        request -> ExpireDelegationTokenResponse.builder()
                                .errorCode(noTokens)
                                .build()),
                new RefusedApi<>(
                        ApiKey.DESCRIBE_DELEGATION_TOKEN,
                        request -> DescribeDelegationTokenResponse.builder()
                                .errorCode(noTokens)
                                .build()));
    }

    @Override
    public ApiKey api() {
        return api;
    }

    @Override
    public void handle(Request request, Q message) {
        request.respond(refusal.apply(message));
    }
}
