package io.moldau.broker.metrics;

import com.codahale.metrics.Histogram;
import com.codahale.metrics.Snapshot;
import io.moldau.broker.network.DeprecatedRequests.Kind;
import io.moldau.broker.network.ListenerMetrics;
import io.moldau.broker.network.RequestMetric;
import io.moldau.broker.network.RequestMetrics;
import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.metrics.Distribution;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * {@code RequestMetrics}: the times and sizes of each API are registered at startup, the meter of a version or an error
 * when it first occurs. On the metrics thread.
 */
public final class ApiMetrics {

    /** Kinds of requests that have metrics of their own. */
    private static final List<String> VARIANTS =
            List.of("FetchConsumer", "FetchFollower", "AddPartitionsToTxnVerification");

    /** The last API that Kafka's brokers with ZooKeeper have; later APIs get no metrics. */
    private static final int LAST_API = ApiKey.CONSUMER_GROUP_DESCRIBE.id();

    private static final Set<String> WITH_RECORDS = Set.of("Produce", "Fetch");

    private final List<ListenerMetrics> listeners;
    private final MetricGroup group;
    private final Set<String> registeredMeters = new HashSet<>();
    private final Set<Kind> deprecated = new HashSet<>();

    public ApiMetrics(List<ListenerMetrics> listeners, MetricTable table) {
        this.listeners = listeners;
        this.group = table.group("kafka.network", "RequestMetrics");
        names().forEach(this::measure);
    }

    private static Stream<String> names() {
        return Stream.concat(
                Arrays.stream(ApiKey.values())
                        .filter(api -> api.id() <= LAST_API)
                        .map(ApiKey::apiName),
                VARIANTS.stream());
    }

    private void measure(String request) {
        for (RequestMetric metric : RequestMetric.values()) {
            if (metric == RequestMetric.REQUEST_BYTES) {
                group.histogram(metric.metricName(), () -> values(request, metric), "request", request);
            } else {
                group.times(metric.metricName(), () -> values(request, metric), "request", request);
            }
        }
        if (WITH_RECORDS.contains(request)) {
            // Records are neither converted nor copied: as many zeros as there were requests.
            for (String unused : List.of("TemporaryMemoryBytes", "MessageConversionsTimeMs")) {
                group.zeros(unused, () -> values(request, RequestMetric.THROTTLE_TIME), "request", request);
            }
        }
    }

    private Stream<RequestMetrics> of(String request) {
        return listeners.stream().map(listener -> listener.named(request)).filter(Objects::nonNull);
    }

    private List<Distribution> values(String request, RequestMetric metric) {
        return of(request).map(requests -> requests.of(metric)).toList();
    }

    /**
     * The requests of one API, or of a variant of it.
     *
     * @param times of whole requests, in milliseconds
     */
    record Summary(
            String request,
            long count,
            double perSecond,
            long errors,
            long parked,
            Snapshot times,
            Snapshot localTimes) {}

    /** Reads the metrics of the APIs that had requests. Any thread. */
    Stream<Summary> summaries() {
        return names().filter(request -> of(request).findAny().isPresent()).map(this::summary);
    }

    private Summary summary(String request) {
        Histogram total = times(request, RequestMetric.TOTAL_TIME);
        double perSecond = IntStream.range(0, RequestMetrics.VERSIONS)
                .mapToDouble(version -> group.rate("RequestsPerSec", "request", request, "version", "" + version))
                .sum();
        long errors = Arrays.stream(ErrorCode.values())
                .filter(error -> error != ErrorCode.NONE)
                .flatMapToLong(error -> of(request).mapToLong(requests -> requests.error(error)))
                .sum();
        return new Summary(
                request,
                total.getCount(),
                perSecond,
                errors,
                of(request).mapToLong(RequestMetrics::parked).sum(),
                total.getSnapshot(),
                times(request, RequestMetric.LOCAL_TIME).getSnapshot());
    }

    private Histogram times(String request, RequestMetric metric) {
        return (Histogram) Objects.requireNonNull(group.find(metric.metricName(), "request", request));
    }

    /** Adds the meters of versions and errors that have occurred since the last call. */
    public void update() {
        listeners.forEach(listener -> listener.deprecated().counts().keySet().forEach(kind -> {
            if (deprecated.add(kind)) {
                addDeprecated(kind);
            }
        }));
        names().forEach(request -> of(request).forEach(counted -> addMeters(request, counted)));
    }

    /** Reads the counters directly: all APIs together have tens of thousands, and nearly all of them stay 0. */
    private void addMeters(String request, RequestMetrics counted) {
        for (int i = 0; i < RequestMetrics.VERSIONS; i++) {
            int version = i;
            if (counted.version(version) > 0) {
                count(request, requests -> requests.version(version), "RequestsPerSec", "version", "" + version);
            }
        }
        for (ErrorCode error : ErrorCode.values()) {
            if (counted.error(error) > 0) {
                count(request, requests -> requests.error(error), "ErrorsPerSec", "error", error.name());
            }
        }
    }

    private void addDeprecated(Kind kind) {
        group.meter(
                "DeprecatedRequestsPerSec",
                () -> listeners.stream()
                        .map(listener -> listener.deprecated().counts().get(kind))
                        .filter(Objects::nonNull)
                        .mapToLong(AtomicLong::get)
                        .sum(),
                "request",
                kind.api().apiName(),
                "version",
                "" + kind.version(),
                "clientSoftwareName",
                kind.software().name(),
                "clientSoftwareVersion",
                kind.software().version());
    }

    private void count(String request, ToLongFunction<RequestMetrics> count, String metric, String tag, String value) {
        if (registeredMeters.add(request + metric + value)) {
            group.meter(metric, () -> of(request).mapToLong(count).sum(), "request", request, tag, value);
        }
    }
}
