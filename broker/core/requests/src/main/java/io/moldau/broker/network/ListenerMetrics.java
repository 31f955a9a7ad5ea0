package io.moldau.broker.network;

import io.moldau.protocol.api.ApiKey;
import io.moldau.protocol.metrics.Counters;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of the connections of one listener on one loop: what Kafka calls a network processor. That loop
 * counts; any thread reads.
 */
public final class ListenerMetrics {

    private final String listener;
    private final int loop;
    private final Counters<ConnectionMetric> connections = new Counters<>(ConnectionMetric.class);

    private final DeprecatedRequests deprecated = new DeprecatedRequests();

    /** For the loop alone. */
    private final Map<ApiKey, RequestMetrics> byApi = new EnumMap<>(ApiKey.class);

    private final Map<String, RequestMetrics> byVariant = new HashMap<>();

    /** For readers. */
    private final ConcurrentMap<String, RequestMetrics> byName = new ConcurrentHashMap<>();

    /** @param loop the number of the loop */
    ListenerMetrics(String listener, int loop) {
        this.listener = listener;
        this.loop = loop;
    }

    public String listener() {
        return listener;
    }

    /** The number of the loop, from 0 on. */
    public int loop() {
        return loop;
    }

    public Counters<ConnectionMetric> connections() {
        return connections;
    }

    public DeprecatedRequests deprecated() {
        return deprecated;
    }

    void countRequest(int frameBytes) {
        connections.increment(ConnectionMetric.REQUESTS);
        connections.add(ConnectionMetric.BYTES_IN, (long) Integer.BYTES + frameBytes);
    }

    void countResponse(long bytes) {
        connections.increment(ConnectionMetric.RESPONSES);
        connections.add(ConnectionMetric.BYTES_OUT, bytes);
    }

    /** The requests of an API; on the loop. */
    RequestMetrics of(ApiKey api) {
        RequestMetrics known = byApi.get(api);
        return known == null ? byApi.computeIfAbsent(api, added -> add(added.apiName())) : known;
    }

    /** The metrics of a variant of an API, such as follower fetches; on the loop. */
    RequestMetrics of(String variant) {
        RequestMetrics known = byVariant.get(variant);
        return known == null ? byVariant.computeIfAbsent(variant, this::add) : known;
    }

    private RequestMetrics add(String name) {
        RequestMetrics added = new RequestMetrics();
        byName.put(name, added);
        return added;
    }

    /**
     * The requests of an API or of a variant; null while there were none.
     *
     * @param name such as {@code Fetch} or {@code FetchFollower}
     */
    public @Nullable RequestMetrics named(String name) {
        return byName.get(name);
    }
}
