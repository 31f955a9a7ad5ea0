package io.moldau.broker.api;

import io.moldau.broker.metadata.FinalizedFeatures;
import io.moldau.broker.network.Request;
import io.moldau.config.Feature;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.ApiVersionsResponse.ApiVersion;
import io.moldau.protocol.message.ApiVersionsResponse.FinalizedFeatureKey;
import io.moldau.protocol.message.ApiVersionsResponse.SupportedFeatureKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the versions of each API that clients may use: those that have a handler, and none that the broker would
 * refuse. The one exception is in {@link #advertisedFrom}. Beside older brokers the list is shorter: see
 * {@link ApiHandler#highestBesideOlderBrokers}.
 *
 * <p>A client may send ApiVersions in a version that this broker does not know. The response is then encoded as version
 * 0, which every client can read, and lists the versions of ApiVersions alone (KIP-511).
 */
final class ApiVersionsHandler implements ApiHandler<ApiVersionsRequest> {

    private static final int FALLBACK_VERSION = 0;

    /** Clients that ask in an earlier version fail on a feature whose lowest level is 0. */
    private static final int KNOWS_LEVEL_0 = 4;

    /**
     * The highest epoch for those clients. librdkafka 2.0 skips a byte too few of each tagged field, takes the first
     * byte of the epoch for a length, and cannot connect unless that is 0.
     */
    private static final long MAX_EPOCH_FOR_OLDER = Long.MAX_VALUE >>> Byte.SIZE;

    /** A name or version of a client's software (KIP-511). */
    private static final Pattern SOFTWARE = Pattern.compile("[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?");

    private static final int NO_NODE = -1;

    private final Supplier<FinalizedFeatures> features;
    private final RequestDispatcher.@Nullable Node self;
    private final Offer whole;
    private final Offer besideOlderBrokers;

    /** @param refusal the answer to an unknown version of ApiVersions */
    private record Offer(List<ApiVersion> toAll, List<ApiVersion> toMoldau, ApiVersionsResponse refusal) {}

    /**
     * @param features the cluster's finalized features; any thread
     * @param self null to accept a client whichever broker it expects
     */
    ApiVersionsHandler(
            Collection<? extends ApiHandler<?>> handlers,
            Supplier<FinalizedFeatures> features,
            RequestDispatcher.@Nullable Node self) {
        this.self = self;
        this.features = features;
        this.whole = offer(handlers, ApiHandler::highestVersion);
        this.besideOlderBrokers = offer(handlers, ApiHandler::highestBesideOlderBrokers);
    }

    private Offer offer(Collection<? extends ApiHandler<?>> others, ToIntFunction<ApiHandler<?>> highest) {
        List<ApiHandler<?>> handlers = new ArrayList<>(others);
        handlers.add(this);
        return new Offer(
                versions(handlers.stream().filter(handler -> !handler.isOurs()), highest),
                versions(handlers.stream(), highest),
                ApiVersionsResponse.builder()
                        .errorCode(ErrorCode.UNSUPPORTED_VERSION.code())
                        .apiKeys(versions(Stream.of(this), highest))
                        .build());
    }

    private static List<ApiVersion> versions(Stream<ApiHandler<?>> handlers, ToIntFunction<ApiHandler<?>> highest) {
        return handlers.filter(handler -> highest.applyAsInt(handler) >= 0)
                .map(handler -> new ApiVersion(
                        handler.api().id(), advertisedFrom(handler), (short) highest.applyAsInt(handler)))
                .sorted(Comparator.comparingInt(ApiVersion::apiKey))
                .toList();
    }

    private Offer offerWith(FinalizedFeatures now) {
        return now.offersKafka4() ? whole : besideOlderBrokers;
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
    public void handle(Request request, ApiVersionsRequest message) {
        // Moldau's libraries up to 0.3.0 name themselves only in the first request of a connection.
        if (request.header().apiVersion() >= ApiVersionsRequest.CLIENT_SOFTWARE_NAME_SINCE
                && !request.software().name().equals(ClientSoftware.NAME)
                && !(SOFTWARE.matcher(message.clientSoftwareName()).matches()
                        && SOFTWARE.matcher(message.clientSoftwareVersion()).matches())) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "the name or version of the software is malformed");
        }
        if (!message.clientSoftwareName().isEmpty()) {
            request.identifyClient(message.clientSoftwareName(), message.clientSoftwareVersion());
        }
        checkDestination(message);
        FinalizedFeatures now = features.get();
        Offer offer = offerWith(now);
        boolean isOlder = request.header().apiVersion() < KNOWS_LEVEL_0;
        ApiVersionsResponse.Builder response = ApiVersionsResponse.builder()
                .apiKeys(message.clientSoftwareName().equals(ClientSoftware.NAME) ? offer.toMoldau() : offer.toAll())
                .finalizedFeaturesEpoch(isOlder ? Math.min(now.epoch(), MAX_EPOCH_FOR_OLDER) : now.epoch());
        if (now.epoch() >= 0) {
            short lowest = (short) (isOlder ? 1 : 0);
            response.supportedFeatures(Feature.supported(now.hasBucket()).stream()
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

    /** An address that a client remembers may belong to another broker by now, even of another cluster (KIP-1242). */
    private void checkDestination(ApiVersionsRequest message) {
        String clusterId = message.clusterId();
        if ((clusterId == null) != (message.nodeId() == NO_NODE)) {
            throw new ApiException(ErrorCode.INVALID_REQUEST, "a cluster id and a node id come only together");
        } else if (clusterId != null
                && self != null
                && !self.equals(new RequestDispatcher.Node(clusterId, message.nodeId()))) {
            throw new ApiException(ErrorCode.REBOOTSTRAP_REQUIRED);
        }
    }

    /** Answers a request in a version that is not offered, whose body cannot be read. */
    void refuse(Request request) {
        request.respond(offerWith(features.get()).refusal(), FALLBACK_VERSION);
    }
}
