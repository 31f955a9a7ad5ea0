package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import io.moldau.broker.network.ConnectionMetric;
import io.moldau.broker.network.ListenerMetrics;
import io.moldau.broker.network.RequestMetrics;
import io.moldau.broker.network.SocketServer;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.runtime.Loop;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;

/** The metrics of listeners, connections, parked requests and network threads. */
public final class NetworkMetrics {

    /** Kafka's purgatories, each with the APIs whose parked requests it counts. */
    private static final Map<String, List<String>> PURGATORIES = Map.of(
            "Produce", List.of("Produce"),
            "Fetch", List.of("Fetch"),
            "Rebalance", List.of("JoinGroup", "SyncGroup"),
            "DeleteRecords", List.of("DeleteRecords"),
            "topic", List.of("CreateTopics", "DeleteTopics", "CreatePartitions"),
            "ElectLeader", List.of("ElectLeaders"),
            "Heartbeat", List.of(),
            "AlterAcls", List.of(),
            "RemoteFetch", List.of());

    private NetworkMetrics() {}

    public static void register(SocketServer server, List<? extends Loop> loops, MetricTable table) {
        parkedRequests(server, table);
        IdleLoops idle = new IdleLoops(loops, table.clock().nanos());
        table.addTicking(idle);
        MetricGroup sockets = table.group("kafka.network", "SocketServer");
        sockets.gauge("NetworkProcessorAvgIdlePercent", idle::share);
        sockets.gauge("ExpiredConnectionsKilledCount", () -> (double) sum(server, ConnectionMetric.EXPIRED));
        sockets.gauge("MemoryPoolUsed", server::requestMemoryBytes);
        sockets.gauge("MemoryPoolAvailable", server::availableMemoryBytes);
        MetricGroup processors = table.group("kafka.network", "Processor");
        for (int i = 0; i < loops.size(); i++) {
            int loop = i;
            processors.gauge("IdlePercent", () -> idle.share(loop), "networkProcessor", Integer.toString(i));
        }
        // Requests are handled on the threads that receive them.
        table.addShare(table.server("KafkaRequestHandlerPool").name("RequestHandlerAvgIdlePercent"), idle::idleNs);
        noQueues(table.group("kafka.network", "RequestChannel"), loops.size());
        MetricGroup connections = table.server("socket-server-metrics");
        Set<List<Object>> added = new HashSet<>();
        Runnable addListeners = () -> server.metrics().stream()
                .filter(each -> added.add(List.of(each.listener(), each.loop())))
                .forEach(each -> connections.attributes(
                        connections(each, idle, table),
                        "listener",
                        each.listener(),
                        "networkProcessor",
                        Integer.toString(each.loop())));
        addListeners.run();
        table.onTick(addListeners);
    }

    private static void parkedRequests(SocketServer server, MetricTable table) {
        MetricGroup parked = table.server("DelayedOperationPurgatory");
        PURGATORIES.forEach((operation, apis) -> {
            Gauge<Long> now = () -> apis.stream()
                    .mapToLong(api -> sum(server, api, RequestMetrics::parked))
                    .sum();
            parked.gauge("PurgatorySize", now, "delayedOperation", operation);
            parked.gauge("NumDelayedOperations", now, "delayedOperation", operation);
        });
        table.server("DelayedProduceMetrics").meter("ExpiresPerSec", () -> timeouts(server, "Produce"));
        table.server("DelayedDeleteRecordsMetrics").meter("ExpiresPerSec", () -> timeouts(server, "DeleteRecords"));
    }

    private static long timeouts(SocketServer server, String api) {
        return sum(server, api, requests -> requests.error(ErrorCode.REQUEST_TIMED_OUT));
    }

    private static long sum(SocketServer server, String api, ToLongFunction<RequestMetrics> value) {
        long sum = 0;
        for (ListenerMetrics listener : server.metrics()) {
            RequestMetrics requests = listener.named(api);
            sum += requests == null ? 0 : value.applyAsLong(requests);
        }
        return sum;
    }

    private static long sum(SocketServer server, ConnectionMetric metric) {
        return server.metrics().stream()
                .mapToLong(each -> each.connections().get(metric))
                .sum();
    }

    /** Kafka's queues between threads do not exist here. */
    private static void noQueues(MetricGroup channel, int loops) {
        channel.gauge("RequestQueueSize", () -> 0);
        channel.gauge("ResponseQueueSize", () -> 0);
        for (int i = 0; i < loops; i++) {
            channel.gauge("ResponseQueueSize", () -> 0, "processor", Integer.toString(i));
        }
    }

    private static Attributes connections(ListenerMetrics listener, IdleLoops idle, MetricTable table) {
        return new Attributes(table.clock())
                .value("connection-count", () ->
                        (double) (count(listener, ConnectionMetric.CREATED) - count(listener, ConnectionMetric.CLOSED)))
                .rate("connection-creation", counter(listener, ConnectionMetric.CREATED))
                .rate("connection-close", counter(listener, ConnectionMetric.CLOSED))
                .rate("successful-authentication", counter(listener, ConnectionMetric.AUTHENTICATED))
                .rate("failed-authentication", counter(listener, ConnectionMetric.AUTHENTICATION_FAILED))
                .rate("successful-reauthentication", counter(listener, ConnectionMetric.REAUTHENTICATED))
                .rate("failed-reauthentication", counter(listener, ConnectionMetric.REAUTHENTICATION_FAILED))
                .rate("incoming-byte", counter(listener, ConnectionMetric.BYTES_IN))
                .rate("outgoing-byte", counter(listener, ConnectionMetric.BYTES_OUT))
                .rate("request", counter(listener, ConnectionMetric.REQUESTS))
                .rate("response", counter(listener, ConnectionMetric.RESPONSES))
                .rate(
                        "network-io",
                        () -> count(listener, ConnectionMetric.REQUESTS) + count(listener, ConnectionMetric.RESPONSES))
                .value("request-size-avg", () -> averageRequest(listener))
                .value("io-ratio", () -> 1 - idle.share(listener.loop()))
                .value("io-wait-ratio", () -> idle.share(listener.loop()))
                .value("expired-connections-killed-count", () -> (double) count(listener, ConnectionMetric.EXPIRED));
    }

    private static double averageRequest(ListenerMetrics listener) {
        long requests = count(listener, ConnectionMetric.REQUESTS);
        return requests == 0 ? Double.NaN : (double) count(listener, ConnectionMetric.BYTES_IN) / requests;
    }

    private static long count(ListenerMetrics listener, ConnectionMetric metric) {
        return listener.connections().get(metric);
    }

    private static LongSupplier counter(ListenerMetrics listener, ConnectionMetric metric) {
        return () -> count(listener, metric);
    }
}
