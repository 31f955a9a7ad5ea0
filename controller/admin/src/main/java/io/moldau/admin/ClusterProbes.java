package io.moldau.admin;

import io.moldau.admin.ClusterDescription.BrokerDescription;
import io.moldau.admin.Probe.Answered;
import io.moldau.admin.Probe.Failed;
import io.moldau.admin.Probe.Reason;
import io.moldau.admin.Probe.Versions;
import io.moldau.config.ClientConfig;
import io.moldau.config.HostPort;
import io.moldau.protocol.api.ApiException;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.message.ApiVersionsRequest;
import io.moldau.protocol.message.ApiVersionsResponse;
import io.moldau.protocol.message.DescribeBrokerRequest;
import io.moldau.protocol.message.DescribeBrokerResponse;
import io.moldau.protocol.message.DescribeConfigsRequest;
import io.moldau.protocol.message.DescribeConfigsRequest.DescribeConfigsResource;
import io.moldau.protocol.message.DescribeConfigsResponse;
import io.moldau.protocol.message.DescribeConfigsResponse.DescribeConfigsResult;
import io.moldau.protocol.message.MetadataRequest;
import io.moldau.protocol.message.MetadataResponse;
import io.moldau.protocol.runtime.Alarm;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.transport.ConnectionRefusedException;
import io.moldau.protocol.transport.client.ClientRuntime;
import io.moldau.protocol.transport.client.ClusterClient;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** {@link ProbeAdmin} over Kafka's protocol: each probe has a client of its own, which knows one address only. */
final class ClusterProbes implements ProbeAdmin {

    private static final String TIMEOUT_MS = "5000";
    private static final byte BROKER = 4;

    /** A feature that only clusters without ZooKeeper have. */
    private static final String KRAFT = "metadata.version";

    /** Kafka names the id of the broker that answers only in the error for another id. */
    private static final Pattern OTHER_ID = Pattern.compile("expected (\\d+)");

    /** The broker cannot tell of its own alarms while its authorizer does not decide who may see them. */
    private static final Alarm AUTHORIZER_FAILS = new Alarm(
            "plugin-failing",
            Alarm.Level.WARNING,
            "its authorizer has failed on this request",
            "Look for the plug-in's errors in the server.log.");

    private record Identity(
            @Nullable Integer broker,
            @Nullable Long aheadMs,
            long roundTripMs,
            List<Alarm> alarms,
            List<BrokerDescription> formerBrokers) {}

    private final ClientRuntime runtime;

    private final List<HostPort> bootstrap;

    ClusterProbes(ClientRuntime runtime, List<HostPort> bootstrap) {
        this.runtime = runtime;
        this.bootstrap = bootstrap;
    }

    @Override
    public List<BrokerDescription> bootstrapServers() {
        return bootstrap.stream()
                .map(server -> new BrokerDescription(-1, server.host(), server.port(), null))
                .toList();
    }

    @Override
    public CompletableFuture<Probe> probe(BrokerDescription broker) {
        ClientConfig config = ClientConfig.of(Map.of(
                "bootstrap.servers",
                new HostPort(broker.host(), broker.port()).toString(),
                "client.id",
                "moldau-probe",
                "request.timeout.ms",
                TIMEOUT_MS,
                "socket.connection.setup.timeout.ms",
                TIMEOUT_MS));
        ClusterClient client = runtime.newClient(config, false);
        RequestRouter router = new RequestRouter(client, runtime.clock(), config);
        long startMs = runtime.clock().monotonicMs();
        return query(router, broker.id())
                .exceptionally(failure ->
                        failed(failure, runtime.clock().monotonicMs() - startMs >= config.requestTimeoutMs()))
                .whenComplete((probe, failure) -> runtime.loop().execute(client::close));
    }

    /** Metadata comes last: a broker that is cut off from its cluster closes the connection, and its alarms say why. */
    private CompletableFuture<Probe> query(RequestRouter router, int expectedId) {
        MetadataRequest cluster = MetadataRequest.builder().topics(List.of()).build();
        // Kafka lists no APIs for a client without a name.
        ApiVersionsRequest offered = ApiVersionsRequest.builder()
                .clientSoftwareName(ClientSoftware.NAME)
                .clientSoftwareVersion(ClientSoftware.VERSION)
                .build();
        return router.sendToAny(offered, ApiVersionsResponse.class)
                .thenCompose(versions -> identity(router, expectedId)
                        .thenCompose(identity -> router.sendToAny(cluster, MetadataResponse.class)
                                .thenApply(metadata -> toProbe(versions, metadata, identity))
                                .exceptionallyCompose(failure -> identity.alarms()
                                                .isEmpty()
                                        ? CompletableFuture.failedFuture(failure)
                                        : CompletableFuture.completedFuture(toProbe(versions, null, identity)))));
    }

    private static Probe toProbe(ApiVersionsResponse versions, @Nullable MetadataResponse metadata, Identity identity) {
        boolean kraft = versions.finalizedFeatures().stream()
                .anyMatch(feature -> feature.name().equals(KRAFT));
        return new Answered(
                identity.broker(),
                metadata == null ? null : metadata.clusterId(),
                kraft || metadata == null ? null : metadata.controllerId(),
                versions.apiKeys().stream()
                        .collect(Collectors.toMap(
                                api -> (int) api.apiKey(), api -> new Versions(api.minVersion(), api.maxVersion()))),
                identity.aheadMs(),
                identity.roundTripMs(),
                identity.alarms(),
                identity.formerBrokers(),
                versions.supportedFeatures().stream()
                        .collect(Collectors.toMap(
                                feature -> feature.name(), feature -> (int) feature.maxVersion(), Math::max)));
    }

    /**
     * Asks a Moldau broker for its id and its time; identifies a Kafka broker with DescribeConfigs, which succeeds only
     * for the broker's own id.
     */
    private CompletableFuture<Identity> identity(RequestRouter router, int expectedId) {
        Clock clock = runtime.clock();
        long sentMs = clock.monotonicMs();
        return router.sendToAny(DescribeBrokerRequest.builder().build(), DescribeBrokerResponse.class)
                .thenApply(answer -> {
                    if (answer.errorCode() == ErrorCode.BROKER_NOT_AVAILABLE.code()) {
                        return new Identity(null, null, 0, List.of(AUTHORIZER_FAILS), List.of());
                    } else if (answer.errorCode() != ErrorCode.NONE.code()) {
                        throw new ApiException(ErrorCode.of(answer.errorCode()));
                    }
                    long roundTripMs = clock.monotonicMs() - sentMs;
                    return new Identity(
                            answer.brokerId(),
                            answer.wallClockMs() - (clock.wallMs() - roundTripMs / 2),
                            roundTripMs,
                            answer.alarms().stream()
                                    .map(alarm -> new Alarm(
                                            alarm.name(),
                                            Alarm.Level.of(alarm.level()),
                                            alarm.problem(),
                                            alarm.remedy()))
                                    .toList(),
                            answer.formerBrokers().stream()
                                    .map(former -> new BrokerDescription(
                                            former.brokerId(), former.host(), former.port(), null))
                                    .toList());
                })
                .exceptionallyCompose(isKafkaOrDenies -> idFromSettings(router, expectedId)
                        .thenApply(id -> new Identity(id, null, 0, List.of(), List.of())));
    }

    private static CompletableFuture<@Nullable Integer> idFromSettings(RequestRouter router, int expectedId) {
        DescribeConfigsRequest request = DescribeConfigsRequest.builder()
                .resources(List.of(
                        new DescribeConfigsResource(BROKER, Integer.toString(expectedId), List.of("broker.id"))))
                .build();
        return router.sendToAny(request, DescribeConfigsResponse.class).thenApply(answer -> {
            DescribeConfigsResult result = answer.results().get(0);
            if (result.errorCode() == ErrorCode.NONE.code()) {
                return expectedId;
            }
            Matcher other = OTHER_ID.matcher(String.valueOf(result.errorMessage()));
            return other.find() ? Integer.valueOf(other.group(1)) : null;
        });
    }

    private static Probe failed(Throwable failure, boolean timedOut) {
        Throwable reason = Futures.unwrap(failure);
        String message = String.valueOf(reason.getMessage());
        if (reason instanceof ApiException refused && refused.error() == ErrorCode.REQUEST_TIMED_OUT) {
            return new Failed(Reason.TIMEOUT, message);
        }
        for (Throwable cause = reason; cause != null; cause = cause.getCause()) {
            if (cause instanceof UnknownHostException) {
                return new Failed(Reason.UNKNOWN_HOST, message);
            } else if (cause instanceof ConnectionRefusedException) {
                return new Failed(Reason.REFUSED, message);
            } else if (cause instanceof SocketTimeoutException || cause instanceof ConnectException) {
                return new Failed(Reason.TIMEOUT, message); // Netty's ConnectTimeoutException is a ConnectException
            }
        }
        return new Failed(timedOut ? Reason.TIMEOUT : Reason.NO_BROKER, message);
    }
}
