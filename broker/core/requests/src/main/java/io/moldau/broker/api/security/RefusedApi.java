package io.moldau.broker.api.security;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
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

    /** The refused APIs: of SASL, on a listener without it. */
    public static List<ApiHandler<?>> all() {

        return List.of(
                new RefusedApi<>(
                        ApiKey.SASL_HANDSHAKE,
                        request -> new SaslHandshakeResponse(ErrorCode.ILLEGAL_SASL_STATE.code(), List.of())),
                new RefusedApi<>(
                        ApiKey.SASL_AUTHENTICATE,
                        request -> SaslAuthenticateResponse.builder()
                                .errorCode(ErrorCode.ILLEGAL_SASL_STATE.code())
                                .errorMessage("this listener does not use SASL")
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
