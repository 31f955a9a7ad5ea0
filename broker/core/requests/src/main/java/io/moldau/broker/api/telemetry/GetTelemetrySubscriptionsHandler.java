package io.moldau.broker.api.telemetry;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.network.Request;
import io.moldau.broker.telemetry.Client;
import io.moldau.broker.telemetry.Telemetry;
import io.moldau.broker.telemetry.Terms;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.message.GetTelemetrySubscriptionsRequest;
import io.moldau.protocol.message.GetTelemetrySubscriptionsResponse;
import io.moldau.protocol.record.CompressionType;
import io.moldau.protocol.wire.Uuid;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Gives a client an id, and tells it which of its metrics to push and how often (KIP-714). */
public final class GetTelemetrySubscriptionsHandler implements ApiHandler<GetTelemetrySubscriptionsRequest> {

    /** The preferred one first. */
    private static final List<Byte> CODECS = Stream.of(
                    CompressionType.ZSTD, CompressionType.LZ4, CompressionType.GZIP, CompressionType.SNAPPY)
            .map(type -> (byte) type.id())
            .toList();

    private final Telemetry telemetry;
    private final RandomGenerator random;

    /** @param random safe for any thread */
    public GetTelemetrySubscriptionsHandler(Telemetry telemetry, RandomGenerator random) {
        this.telemetry = telemetry;
        this.random = random;
    }

    @Override
    public void handle(Request request, GetTelemetrySubscriptionsRequest message) {
        // Without the sign bit, the text of an id does not begin with a dash.
        Uuid id = message.clientInstanceId().equals(Uuid.ZERO)
                ? new Uuid(random.nextLong(1, Long.MAX_VALUE), random.nextLong())
                : message.clientInstanceId();
        Client client = Client.of(request, id);
        Terms terms = telemetry.termsOf(client);
        request.on(telemetry.loop()).run(() -> {
            ErrorCode error = telemetry.ask(client, terms);
            request.respond(error == ErrorCode.NONE ? offer(id, terms) : refusal(error));
        });
    }

    /** Kafka asks for deltas. Only the latest value is kept here, so it has to be the total. */
    private ApiMessage offer(Uuid id, Terms terms) {
        return GetTelemetrySubscriptionsResponse.builder()
                .clientInstanceId(id)
                .subscriptionId(terms.id())
                .acceptedCompressionTypes(CODECS)
                .pushIntervalMs(terms.intervalMs())
                .telemetryMaxBytes(telemetry.config().maxPushBytes())
                .deltaTemporality(false)
                .requestedMetrics(terms.metrics())
                .build();
    }

    /** No failure of the broker may silence the client: see {@link Telemetry}. */
    @Override
    public ApiMessage failure(GetTelemetrySubscriptionsRequest message, ApiException error) {
        return refusal(ErrorCode.THROTTLING_QUOTA_EXCEEDED);
    }

    private static ApiMessage refusal(ErrorCode error) {
        return GetTelemetrySubscriptionsResponse.builder()
                .errorCode(error.code())
                .build();
    }
}
