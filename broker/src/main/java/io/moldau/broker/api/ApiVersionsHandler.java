package io.moldau.broker.api;

import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.Request;
import io.moldau.config.Feature;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.ApiVersionsResponse.ApiVersion;
import io.moldau.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;
import io.moldau.protocol.message.ApiVersionsResponse.SupportedFeatureKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists the versions of each API that clients may use: those that have a handler, and none that the broker would
 * refuse. The one exception is in {@link #advertisedFrom}.
 *
 * <p>A client may send ApiVersions in a version that this broker does not know. The response is then encoded as version
 * 0, which every client can read, and lists the versions of ApiVersions alone (KIP-511).
 */
final class ApiVersionsHandler implements ApiHandler<ApiVersionsRequest> {

    private static final int FALLBACK_VERSION = 0;

    /** Clients that ask in an earlier version fail on a feature whose lowest level is 0. */
    private static final int KNOWS_LEVEL_0 = 4;

    private final Supplier<FinalizedFeatures> features;
    private final List<ApiVersion> offer;
    private final List<ApiVersion> offerToMoldau;
    private final ApiVersionsResponse refusal;

    /** @param features the cluster's finalized features; any thread */
    ApiVersionsHandler(Collection<? extends ApiHandler<?>> handlers, Supplier<FinalizedFeatures> features) {
        this.features = features;
        ApiVersion own = new ApiVersion(api().id(), (short) lowestVersion(), (short) highestVersion());
        this.offer = offer(own, handlers.stream().filter(handler -> !handler.isOurs()));
        this.offerToMoldau = offer(own, handlers.stream());
        this.refusal = ApiVersionsResponse.builder()
                .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                .apiKeys(List.of(own))
                .build();
    }

    private static List<ApiVersion> offer(ApiVersion own, Stream<? extends ApiHandler<?>> handlers) {
        Stream<ApiVersion> others = handlers.map(handler ->
                new ApiVersion(handler.api().id(), advertisedFrom(handler), (short) handler.highestVersion()));
        return Stream.concat(Stream.of(own), others)
                .sorted(Comparator.comparingInt(ApiVersion::apiKey))
                .toList();
    }

    /**
     * Produce is advertised from version 0 although the handler does not accept the oldest versions: librdkafka before
     * 2.11.1 sends uncompressed batches to a broker without version 0, and with it uses a version that the handler
     * accepts (KAFKA-18659).
     */
    private static short advertisedFrom(ApiHandler<?> handler) {
        return handler.api() == ApiKey.PRODUCE ? 0 : (short) handler.lowestVersion();
    }

    @Override
    public ApiKey api() {
        return ApiKey.API_VERSIONS;
    }

    @Override
    public void handle(Request request, ApiVersionsRequest message) {
        request.identifyClient(message.clientSoftwareName(), message.clientSoftwareVersion());
        FinalizedFeatures now = features.get();
        ApiVersionsResponse.Builder response = ApiVersionsResponse.builder()
                .apiKeys(message.clientSoftwareName().equals(ClientSoftware.NAME) ? offerToMoldau : offer)
                .finalizedFeaturesEpoch(now.epoch());
        if (now.epoch() >= 0) {
            short lowest = (short) (request.header().apiVersion() < KNOWS_LEVEL_0 ? 1 : 0);
            response.supportedFeatures(Feature.all().stream()
                    .map(feature -> new SupportedFeatureKey(feature.name(), lowest, (short) feature.highest()))
                    .toList());
            response.finalizedFeatures(Feature.all().stream()
                    .filter(feature -> now.level(feature) > 0)
                    .map(feature -> new FinalizedFeatureKey(
                            feature.name(), (short) now.level(feature), (short) now.level(feature)))
                    .toList());
        }
        request.respond(response.build());
    }

    /** Answers a request in a version that is not offered, whose body cannot be read. */
    void refuse(Request request) {
        request.respond(refusal, FALLBACK_VERSION);
    }
}
