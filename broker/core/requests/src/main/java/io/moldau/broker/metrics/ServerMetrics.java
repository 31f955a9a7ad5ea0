package io.moldau.broker.metrics;

import io.moldau.broker.metadata.MetadataImage;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.controller.store.StoreMetrics.SessionCount;
import io.moldau.controller.store.raft.QuorumView;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.metrics.Attributes;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The metrics of the broker as a whole, and of its metadata store. */
public final class ServerMetrics {

    /** Kafka's numbers for the states of a broker that has started. */
    private static final int RUNNING = 3;

    private static final int STOPPING = 6;

    private ServerMetrics() {}

    public static void ofBroker(
            int id, String clusterId, BooleanSupplier stopping, Supplier<MetadataImage> image, MetricTable table) {
        MetricGroup server = table.server("KafkaServer");
        server.gauge("BrokerState", () -> stopping.getAsBoolean() ? STOPPING : RUNNING);
        server.gauge("ClusterId", () -> clusterId);
        server.gauge("yammer-metrics-count", () -> table.registry().getMetrics().size());
        table.server("MetadataLoader")
                .gauge("CurrentControllerId", () -> image.get().controllerId());
        long startMs = table.clock().wallMs();
        table.server("app-info")
                .attributes(
                        new Attributes(table.clock())
                                .value("Version", () -> ClientSoftware.VERSION)
                                .value("StartTimeMs", () -> startMs),
                        "id",
                        Integer.toString(id));
        table.server("app-info")
                .attributes(new Attributes(table.clock())
                        .value("version", () -> ClientSoftware.VERSION)
                        .value("start-time-ms", () -> startMs));
    }

    public static void ofStore(StoreMetrics store, MetricTable table) {
        MetricGroup session = table.server("SessionExpireListener");
        session.gauge("SessionState", () -> store.isConnected() ? "CONNECTED" : "CONNECTING");
        session.meter("ZooKeeperSyncConnectsPerSec", () -> store.sessions().get(SessionCount.CONNECTED));
        session.meter("ZooKeeperDisconnectsPerSec", () -> store.sessions().get(SessionCount.DISCONNECTED));
        session.meter("ZooKeeperExpiresPerSec", () -> store.sessions().get(SessionCount.EXPIRED));
        session.meter(
                "ZooKeeperSaslAuthenticationsPerSec", () -> store.sessions().get(SessionCount.AUTHENTICATED));
        session.meter("ZooKeeperAuthFailuresPerSec", () -> store.sessions().get(SessionCount.AUTHENTICATION_FAILED));
        session.meter("ZooKeeperReadOnlyConnectsPerSec", () -> 0);
        table.server("ZooKeeperClientMetrics").times("ZooKeeperRequestLatencyMs", () -> List.of(store.latencies()));
    }

    /** Under the names that Kafka has in KRaft mode. */
    public static void ofQuorum(Supplier<QuorumView> view, MetricTable table) {
        table.server("raft-metrics")
                .attributes(new Attributes(table.clock())
                        .value("current-state", () -> view.get().role())
                        .value("current-leader", () -> (double) view.get().leaderId())
                        .value("current-epoch", () -> (double) view.get().term())
                        .value("high-watermark", () -> (double) view.get().appliedIndex())
                        .value("number-of-voters", () -> (double) view.get().voters())
                        .value("number-of-offline-voters", () ->
                                (double) view.get().offlineVoters()));
    }
}
