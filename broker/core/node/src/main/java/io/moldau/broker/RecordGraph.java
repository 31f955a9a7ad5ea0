package io.moldau.broker;

import io.moldau.broker.api.ApiHandler;
import io.moldau.broker.api.fetch.FetchHandler;
import io.moldau.broker.api.fetch.FetchMetric;
import io.moldau.broker.api.fetch.FetchSessionCache;
import io.moldau.broker.api.fetch.ReplicaSelections;
import io.moldau.broker.api.fetch.ReplicaSelectorPort;
import io.moldau.broker.api.produce.ProduceHandler;
import io.moldau.broker.api.records.DeleteRecordsHandler;
import io.moldau.broker.api.records.DescribeProducersHandler;
import io.moldau.broker.api.records.ListOffsetsHandler;
import io.moldau.broker.api.records.OffsetForLeaderEpochHandler;
import io.moldau.broker.api.records.WriteTxnMarkersHandler;
import io.moldau.broker.metrics.MetricGroup;
import io.moldau.broker.metrics.MetricTable;
import io.moldau.broker.partition.Partitions;
import io.moldau.broker.plugin.Plugin;
import io.moldau.config.BrokerConfig;
import io.moldau.protocol.metrics.Counters;
import java.util.List;

/** The part of a broker's graph that takes records from producers, and serves them to consumers and followers. */
final class RecordGraph implements Part {

    private final FetchSessionCache sessions;
    private final List<ApiHandler<?>> handlers;

    RecordGraph(BrokerContext broker, ReplicationGraph replication, TransactionGraph transactions, GroupGraph groups) {
        BrokerConfig config = broker.config();
        BrokerPorts ports = broker.ports();
        Partitions partitions = replication.partitions();
        this.sessions = new FetchSessionCache(
                ports.threads().networkLoops(),
                config.network().maxFetchSessions(),
                ports.machine().heapBytes(),
                ports.clock(),
                ports.random());
        Plugin<ReplicaSelectorPort> selector = ports.plugins().find(ReplicaSelectorPort.class);
        this.handlers = List.of(
                new ProduceHandler(partitions, broker::image, transactions.verifier()),
                new FetchHandler(
                        partitions,
                        sessions,
                        broker::image,
                        replication.quotas().leaders(),
                        config.network(),
                        ports.threads().conversionThreads(),
                        ports.threads().readThreads(),
                        selector == null
                                ? null
                                : new ReplicaSelections(
                                        selector, broker::image, ports.threads().partitionLoops())),
                new ListOffsetsHandler(partitions, ports.threads().readThreads()),
                new OffsetForLeaderEpochHandler(partitions),
                new DeleteRecordsHandler(partitions),
                new WriteTxnMarkersHandler(
                        partitions, groups.shards(), config.coordinator().appendTimeoutMs()),
                new DescribeProducersHandler(partitions));
    }

    @Override
    public List<ApiHandler<?>> handlers() {
        return handlers;
    }

    @Override
    public void addMetrics(MetricTable table) {
        Counters<FetchMetric> counts = sessions.metrics();
        MetricGroup cache = table.server("FetchSessionCache");
        cache.gauge("NumIncrementalFetchSessions", () -> counts.get(FetchMetric.SESSIONS));
        cache.gauge("NumIncrementalFetchPartitionsCached", () -> counts.get(FetchMetric.PARTITIONS));
        cache.meter("IncrementalFetchSessionEvictionsPerSec", () -> counts.get(FetchMetric.EVICTIONS));
        MetricGroup parked = table.server("DelayedFetchMetrics");
        parked.meter("ExpiresPerSec", () -> counts.get(FetchMetric.EXPIRED_CONSUMERS), "fetcherType", "consumer");
        parked.meter("ExpiresPerSec", () -> counts.get(FetchMetric.EXPIRED_FOLLOWERS), "fetcherType", "follower");
    }
}
