package io.moldau.broker.api.telemetry;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.telemetry.Client;
import io.moldau.broker.telemetry.Telemetry;
import io.moldau.broker.telemetry.Terms;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.PushTelemetryRequest;
import io.moldau.protocol.message.PushTelemetryResponse;
import io.moldau.protocol.wire.Uuid;
import java.util.Set;

/** Takes the metrics of a client (KIP-714). */
public final class PushTelemetryHandler implements ApiHandler<PushTelemetryRequest> {

    /** The ids that Kafka gives to nothing. */
    private static final Set<Uuid> RESERVED = Set.of(Uuid.ZERO, new Uuid(0, 1));

    private final Telemetry telemetry;

    public PushTelemetryHandler(Telemetry telemetry) {
        this.telemetry = telemetry;
    }

    @Override
    public void handle(Request request, PushTelemetryRequest message) {
        if (RESERVED.contains(message.clientInstanceId())) {
            request.respond(answer(ErrorCode.INVALID_REQUEST));
            return;
        }
        Client client = Client.of(request, message.clientInstanceId());
        Terms terms = telemetry.termsOf(client);
        request.on(telemetry.loop())
                .run(() -> telemetry.push(client, terms, message, error -> request.respond(answer(error))));
    }

    /** No failure of the broker may silence the client: see {@link Telemetry}. */
    @Override
    public ApiMessage failure(PushTelemetryRequest message, ApiException error) {
        return answer(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    }

    private static ApiMessage answer(ErrorCode error) {
        return PushTelemetryResponse.builder().errorCode(error.code()).build();
    }
}
