package io.moldau.broker.metrics;

import io.moldau.broker.metrics.ApiMetrics.Summary;
import io.moldau.broker.network.ConnectionStatus;
import io.moldau.broker.network.DeprecatedRequests.Kind;
import io.moldau.broker.network.ListenerMetrics;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.TopicMetric;
import io.moldau.broker.security.acl.Permission;
import io.moldau.broker.snapshot.Source;
import io.moldau.broker.snapshot.Source.Scope;
import io.moldau.protocol.api.RequestHeader;
import io.moldau.protocol.relations.View;
import io.moldau.protocol.runtime.Loop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The relations over this broker's connections and requests. Rates and times are those of the MBeans. Any thread. */
public record TrafficRelations(
        int brokerId, SocketServer server, ApiMetrics apis, TopicMetrics topics, Loop controllerLoop) {
    public List<Source<?>> sources() {
        return List.of(
                // No API of Kafka tells a client who else is connected, so only administrators see that.
                new Source<>(connections(), Scope.EACH_BROKER, this::describeConnections)
                        .requiring(Permission.ALTER_CLUSTER),
                ofMetrics(requests(), apis::summaries),
                ofMetrics(deprecatedRequests(), this::deprecatedCounts),
                ofMetrics(traffic(), () -> topics.names().stream()));
    }

    private static <T> Source<T> ofMetrics(View<T> view, Supplier<Stream<T>> items) {
        return Source.derived(view, Scope.EACH_BROKER, () -> CompletableFuture.completedFuture(items), Supplier::get);
    }

    private CompletableFuture<List<ConnectionStatus>> describeConnections() {
        CompletableFuture<List<ConnectionStatus>> all = new CompletableFuture<>();
        server.describeConnections(controllerLoop, all::complete);
        return all;
    }

    private View<ConnectionStatus> connections() {
        return View.<ConnectionStatus>named("connections", "An open connection of a client, or of another broker")
                .integer("broker", "The broker that accepted it", row -> brokerId)
                .text("listener", "The name of the listener", ConnectionStatus::listener)
                .text(
                        "host",
                        "The address of the client",
                        row -> row.peer().getAddress().getHostAddress())
                .integer("port", "The port of the client", row -> row.peer().getPort())
                .text("principal", "Who the client is; null until it has authenticated", ConnectionStatus::principal)
                .text("client_id", "The client.id of its last request", ofLastRequest(RequestHeader::clientId))
                .text(
                        "software",
                        "The name of its library (KIP-511), or unknown",
                        row -> row.software().name())
                .text(
                        "software_version",
                        "The version of that library, or unknown",
                        row -> row.software().version())
                .text(
                        "last_api",
                        "The API of its last request",
                        ofLastRequest(header -> header.apiKey().apiName()))
                .integer("last_api_version", "The version of that request", ofLastRequest(RequestHeader::apiVersion))
                .integer(
                        "highest_api_version",
                        "The highest version of that API",
                        ofLastRequest(header -> header.apiKey().highestVersion()))
                .timestamp("opened_at", "When the broker accepted it", ConnectionStatus::openedMs);
    }

    private static <V> View.Getter<ConnectionStatus, V> ofLastRequest(View.Getter<RequestHeader, V> getter) {
        return row -> row.lastRequest() == null ? null : getter.get(row.lastRequest());
    }

    private View<Summary> requests() {
        return View.<Summary>named("requests", "The requests of one of Kafka's APIs to one broker")
                .integer("broker", "The broker that received them", row -> brokerId)
                .text("api", "The API; Fetch also appears split into FetchConsumer and FetchFollower", Summary::request)
                .integer("total", "How many the broker has answered since its start", Summary::count)
                .integer("errors", "How many error codes those responses had", Summary::errors)
                .integer("parked", "How many are parked now", Summary::parked)
                .real("per_sec", "Their rate in about the last minute", Summary::perSecond)
                .real(
                        "p50_ms",
                        "The median time to the response in about the last minute",
                        row -> row.times().getMedian())
                .real(
                        "p99_ms",
                        "The 99th percentile of that time",
                        row -> row.times().get99thPercentile())
                .real(
                        "local_p99_ms",
                        "The same, without the time that requests are queued or parked",
                        row -> row.localTimes().get99thPercentile());
    }

    private View<Map.Entry<Kind, Long>> deprecatedRequests() {
        return View.<Map.Entry<Kind, Long>>named(
                        "deprecated_requests", "Requests in a version that Apache Kafka 4.0 refuses (KIP-896)")
                .integer("broker", "The broker that received them", row -> brokerId)
                .text("api", "The API", row -> row.getKey().api().apiName())
                .integer(
                        "api_version",
                        "The version of the requests",
                        row -> row.getKey().version())
                .text(
                        "software",
                        "The name of the client's library, or unknown",
                        row -> row.getKey().software().name())
                .text(
                        "software_version",
                        "The version of that library, or unknown",
                        row -> row.getKey().software().version())
                .integer("total", "How many the broker has answered since its start", Map.Entry::getValue);
    }

    private Stream<Map.Entry<Kind, Long>> deprecatedCounts() {
        Map<Kind, Long> sums = new HashMap<>();
        for (ListenerMetrics listener : server.metrics()) {
            listener.deprecated().counts().forEach((kind, count) -> sums.merge(kind, count.get(), Long::sum));
        }
        return sums.entrySet().stream();
    }

    private View<String> traffic() {
        return View.<String>named("traffic", "The traffic of a topic at one broker in about the last minute")
                .integer("broker", "The id of the broker", topic -> brokerId)
                .text("topic", "The name of the topic", topic -> topic)
                .real(
                        "records_in_per_sec",
                        "Records from producers",
                        topic -> topics.rate(topic, TopicMetric.MESSAGES_IN))
                .real("bytes_in_per_sec", "Bytes from producers", topic -> topics.rate(topic, TopicMetric.BYTES_IN))
                .real("bytes_out_per_sec", "Bytes to consumers", topic -> topics.rate(topic, TopicMetric.BYTES_OUT))
                .integer(
                        "records_in",
                        "All records from producers since the broker started or got the topic",
                        topic -> topics.count(topic, TopicMetric.MESSAGES_IN))
                .integer(
                        "bytes_in",
                        "All bytes from producers in that time",
                        topic -> topics.count(topic, TopicMetric.BYTES_IN));
    }
}
