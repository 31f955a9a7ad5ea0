package io.moldau.protocol.transport.client;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.message.ApiMessage;
import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.metrics.Distribution;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/** The metrics of a client's connections to one broker or to all. One loop writes; any thread reads. */
public final class CallMetrics {

    private static final double MILLIS = 1e-3;

    private enum Count {
        OPENED,
        CLOSED,
        REQUESTS,
        RESPONSES,
        BYTES_OUT,
        BYTES_IN
    }

    private final @Nullable CallMetrics total;
    private final Counters<Count> counts;
    private final Distribution requestBytes = new Distribution();
    private final Distribution latencies = new Distribution();
    private final Distribution throttleTimesMs = new Distribution();
    private final ConcurrentMap<ApiKey, Distribution> apis = new ConcurrentHashMap<>();

    /** Creates the totals for all connections. */
    public CallMetrics() {
        this.total = null;
        this.counts = new Counters<>(Count.class);
    }

    /** Creates the metrics for one broker, which add to {@code total} as well. */
    CallMetrics(CallMetrics total) {
        this.total = total;
        this.counts = new Counters<>(Count.class, total.counts);
    }

    void opened() {
        counts.increment(Count.OPENED);
    }

    void closed() {
        counts.increment(Count.CLOSED);
    }

    void requested(int bytes) {
        counts.increment(Count.REQUESTS);
        counts.add(Count.BYTES_OUT, bytes);
        requestBytes.record(bytes);
        if (total != null) {
            total.requestBytes.record(bytes);
        }
    }

    void responded(ApiMessage response, int bytes, long latencyNs) {
        counts.increment(Count.RESPONSES);
        counts.add(Count.BYTES_IN, bytes);
        latencies.record(latencyNs / 1_000);
        if (total != null) {
            total.latencies.record(latencyNs / 1_000);
            total.latencies(response.apiKey()).record(latencyNs / 1_000);
            total.throttleTimesMs.record(Math.max(0, response.throttleTimeMs()));
        }
    }

    /** How long the brokers took to answer requests of one API, in microseconds; recorded in the totals only. */
    public Distribution latencies(ApiKey api) {
        return apis.computeIfAbsent(api, any -> new Distribution());
    }

    /** The throttle times in responses; recorded in the totals only. */
    public Distribution throttleTimesMs() {
        return throttleTimesMs;
    }

    /** Adds the per-broker attributes of Kafka's clients. */
    Attributes describe(Attributes broker) {
        return broker.rate("request", () -> counts.get(Count.REQUESTS))
                .rate("response", () -> counts.get(Count.RESPONSES))
                .rate("outgoing-byte", () -> counts.get(Count.BYTES_OUT))
                .rate("incoming-byte", () -> counts.get(Count.BYTES_IN))
                .recent("request-size", requestBytes, 1)
                .recent("request-latency", latencies, MILLIS);
    }

    /** Adds the client-wide attributes of Kafka's clients. */
    void describeAll(Attributes client) {
        describe(client)
                .value("connection-count", () -> (double) (counts.get(Count.OPENED) - counts.get(Count.CLOSED)))
                .rate("connection-creation", () -> counts.get(Count.OPENED))
                .rate("connection-close", () -> counts.get(Count.CLOSED))
                .rate("network-io", () -> counts.get(Count.REQUESTS) + counts.get(Count.RESPONSES));
    }
}
