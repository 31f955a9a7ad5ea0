package io.moldau.broker.metrics;

import io.moldau.broker.api.fetch.FetchMetric;
import io.moldau.broker.coordinator.group.GroupMetric;
import io.moldau.broker.coordinator.txn.TransactionMarkerSender;
import io.moldau.broker.coordinator.txn.TransactionVerifier;
import io.moldau.broker.inspect.snapshot.BrokerSnapshot;
import io.moldau.broker.log.store.CleanerState;
import io.moldau.broker.maintenance.audit.AuditMetric;
import io.moldau.broker.metadata.MetadataImage;
import io.moldau.broker.network.SocketServer;
import io.moldau.broker.partition.PartitionMetrics;
import io.moldau.broker.replication.FetcherMetrics;
import io.moldau.config.HostPort;
import io.moldau.controller.active.ControllerMetrics;
import io.moldau.controller.publish.ChannelMetrics;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.protocol.metrics.Counters;
import io.moldau.protocol.metrics.Distribution;
import io.moldau.protocol.runtime.Clock;
import io.moldau.protocol.runtime.Loop;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where the metrics of a broker come from.
 *
 * @param snapshot of the broker; may block, and is called by the threads that read the metrics
 * @param image the cluster's metadata
 * @param addresses the inter-broker address of the broker with this id, or null while it is not registered; any thread
 * @param loops the network loops
 * @param flushes how long flushes of logs took, in microseconds
 * @param maxTransactionMs the longest timeout that a transaction may have
 * @param stopping whether the broker is being stopped
 * @param logDirs as in {@code log.dirs}
 */
public record MetricSources(
        int brokerId,
        String clusterId,
        Clock clock,
        Supplier<BrokerSnapshot> snapshot,
        Supplier<MetadataImage> image,
        PartitionMetrics partitions,
        FetcherMetrics fetchers,
        IntFunction<@Nullable HostPort> addresses,
        SocketServer server,
        List<? extends Loop> loops,
        Counters<FetchMetric> fetches,
        ControllerMetrics controller,
        ChannelMetrics channels,
        StoreMetrics store,
        Distribution flushes,
        Counters<AuditMetric> audits,
        IntSupplier damagedReplicas,
        Counters<GroupMetric> groups,
        Supplier<CleanerState> cleaner,
        TransactionVerifier verifier,
        TransactionMarkerSender markers,
        long maxTransactionMs,
        BooleanSupplier stopping,
        List<String> logDirs) {}
