package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import io.moldau.broker.api.fetch.FetchMetric;
import io.moldau.broker.coordinator.CoordinatorStatus;
import io.moldau.broker.coordinator.Recovery;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupCounts;
import io.moldau.broker.coordinator.group.GroupMetric;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.broker.inspect.snapshot.LogDirRow;
import io.moldau.broker.inspect.snapshot.ReplicaRow;
import io.moldau.broker.log.clean.CleaningResult;
import io.moldau.broker.maintenance.audit.AuditMetric;
import io.moldau.broker.network.ListenerMetrics;
import io.moldau.broker.network.RequestMetrics;
import io.moldau.controller.store.StoreMetrics;
import io.moldau.controller.store.StoreMetrics.SessionCount;
import io.moldau.protocol.api.ClientSoftware;
import io.moldau.protocol.api.ErrorCode;
import io.moldau.protocol.metrics.Attributes;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The broker-wide metrics: state, parked requests, coordinators, logs, and ZooKeeper. */
final class ServerMetrics {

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

    /** Kafka's numbers for the states of a broker that has started. */
    private static final int RUNNING = 3;

    private static final int STOPPING = 6;

    private static final long MS_PER_SECOND = 1_000;
    private static final long LATE_AFTER_MS = 300_000;

    private final MetricSources sources;
    private final MetricTable table;

    private ServerMetrics(MetricSources sources, MetricTable table) {
        this.sources = sources;
        this.table = table;
    }

    static void register(MetricSources sources, MetricTable table) {
        ServerMetrics metrics = new ServerMetrics(sources, table);
        metrics.state();
        metrics.appInfo();
        metrics.parkedRequests();
        metrics.fetchSessions();
        metrics.zooKeeper();
        metrics.logs();
        metrics.coordinators();
    }

    private MetricGroup server(String type) {
        return new MetricGroup(table, "kafka.server", type);
    }

    private void state() {
        MetricGroup server = server("KafkaServer");
        server.gauge("BrokerState", () -> sources.stopping().getAsBoolean() ? STOPPING : RUNNING);
        server.gauge("ClusterId", sources::clusterId);
        server.gauge("yammer-metrics-count", () -> table.registry().getMetrics().size());
        server("MetadataLoader")
                .gauge("CurrentControllerId", () -> sources.image().get().controllerId());
    }

    private void appInfo() {
        long startMs = sources.clock().wallMs();
        server("app-info")
                .attributes(
                        new Attributes(table.clock())
                                .value("Version", () -> ClientSoftware.VERSION)
                                .value("StartTimeMs", () -> startMs),
                        "id",
                        Integer.toString(sources.brokerId()));
        server("app-info")
                .attributes(new Attributes(table.clock())
                        .value("version", () -> ClientSoftware.VERSION)
                        .value("start-time-ms", () -> startMs));
    }

    private void parkedRequests() {
        MetricGroup parked = server("DelayedOperationPurgatory");
        PURGATORIES.forEach((operation, apis) -> {
            Gauge<Long> now = () -> apis.stream()
                    .mapToLong(api -> sum(api, RequestMetrics::parked))
                    .sum();
            parked.gauge("PurgatorySize", now, "delayedOperation", operation);
            parked.gauge("NumDelayedOperations", now, "delayedOperation", operation);
        });
        MetricGroup fetches = server("DelayedFetchMetrics");
        fetches.meter(
                "ExpiresPerSec", () -> sources.fetches().get(FetchMetric.EXPIRED_CONSUMERS), "fetcherType", "consumer");
        fetches.meter(
                "ExpiresPerSec", () -> sources.fetches().get(FetchMetric.EXPIRED_FOLLOWERS), "fetcherType", "follower");
        server("DelayedProduceMetrics").meter("ExpiresPerSec", () -> timeouts("Produce"));
        server("DelayedDeleteRecordsMetrics").meter("ExpiresPerSec", () -> timeouts("DeleteRecords"));
    }

    private long timeouts(String api) {
        return sum(api, requests -> requests.error(ErrorCode.REQUEST_TIMED_OUT));
    }

    private long sum(String api, ToLongFunction<RequestMetrics> value) {
        long sum = 0;
        for (ListenerMetrics listener : sources.server().metrics()) {
            RequestMetrics requests = listener.named(api);
            sum += requests == null ? 0 : value.applyAsLong(requests);
        }
        return sum;
    }

    private void fetchSessions() {
        MetricGroup cache = server("FetchSessionCache");
        cache.gauge("NumIncrementalFetchSessions", () -> sources.fetches().get(FetchMetric.SESSIONS));
        cache.gauge(
                "NumIncrementalFetchPartitionsCached", () -> sources.fetches().get(FetchMetric.PARTITIONS));
        cache.meter(
                "IncrementalFetchSessionEvictionsPerSec",
                () -> sources.fetches().get(FetchMetric.EVICTIONS));
    }

    /** As in Kafka: partitions with a transaction that its coordinator should have aborted five minutes ago. */
    private int lateTransactions() {
        long latestMs = sources.clock().wallMs() - sources.maxTransactionMs() - LATE_AFTER_MS;
        return (int) sources.snapshot().get().replicas().values().stream()
                .filter(replica -> replica.openSinceMs() < latestMs)
                .count();
    }

    private void zooKeeper() {
        StoreMetrics store = sources.store();
        MetricGroup session = server("SessionExpireListener");
        session.gauge("SessionState", () -> store.isConnected() ? "CONNECTED" : "CONNECTING");
        session.meter("ZooKeeperSyncConnectsPerSec", () -> store.sessions().get(SessionCount.CONNECTED));
        session.meter("ZooKeeperDisconnectsPerSec", () -> store.sessions().get(SessionCount.DISCONNECTED));
        session.meter("ZooKeeperExpiresPerSec", () -> store.sessions().get(SessionCount.EXPIRED));
        session.meter(
                "ZooKeeperSaslAuthenticationsPerSec", () -> store.sessions().get(SessionCount.AUTHENTICATED));
        session.meter("ZooKeeperAuthFailuresPerSec", () -> store.sessions().get(SessionCount.AUTHENTICATION_FAILED));
        session.meter("ZooKeeperReadOnlyConnectsPerSec", () -> 0);
        server("ZooKeeperClientMetrics").times("ZooKeeperRequestLatencyMs", () -> List.of(store.latencies()));
    }

    private void logs() {
        new MetricGroup(table, "kafka.log", "LogFlushStats")
                .timer("LogFlushRateAndTimeMs", () -> List.of(sources.flushes()));
        MetricGroup directories = new MetricGroup(table, "kafka.log", "LogManager");
        directories.gauge("OfflineLogDirectoryCount", () -> (int) sources.snapshot().get().logDirs().stream()
                .filter(directory -> !directory.isOnline())
                .count());
        MetricGroup cleaner = new MetricGroup(table, "kafka.log", "LogCleanerManager");
        cleaner.gauge("max-dirty-percent", () -> sources.cleaner().get().maxDirtyPercent());
        cleaner.gauge(
                "time-since-last-run-ms",
                () -> sources.clock().monotonicMs() - sources.cleaner().get().roundMs());
        cleanings();
        audits();
        for (String directory : sources.logDirs()) {
            directories.gauge("LogDirectoryOffline", () -> isOffline(directory) ? 1 : 0, "logDirectory", directory);
            cleaner.gauge(
                    "uncleanable-partitions-count", () -> damaged(directory).count(), "logDirectory", directory);
            cleaner.gauge(
                    "uncleanable-bytes",
                    () -> damaged(directory).mapToLong(ReplicaRow::sizeInBytes).sum(),
                    "logDirectory",
                    directory);
        }
    }

    private void audits() {
        MetricGroup audits = new MetricGroup(table, "kafka.log", "LogAudit");
        audits.gauge("DamagedReplicaCount", () -> sources.damagedReplicas().getAsInt());
        audits.meter("AuditedBytesPerSec", () -> sources.audits().get(AuditMetric.BYTES));
        audits.meter("RepairsPerSec", () -> sources.audits().get(AuditMetric.REPAIRS));
        audits.meter("UnresolvedFindingsPerSec", () -> sources.audits().get(AuditMetric.UNRESOLVED));
    }

    private void cleanings() {
        MetricGroup cleaner = new MetricGroup(table, "kafka.log", "LogCleaner");
        cleaner.gauge("cleaner-recopy-percent", () -> cleaned().recopiedPercent());
        cleaner.gauge(
                "max-buffer-utilization-percent", () -> (int) (100 * cleaned().keyMemoryShare()));
        cleaner.gauge("max-clean-time-secs", () -> cleaned().longestMs() / MS_PER_SECOND);
        cleaner.gauge("max-compaction-delay-secs", () -> cleaned().overdueMs() / MS_PER_SECOND);
        cleaner.gauge("DeadThreadCount", () -> 0);
    }

    private CleaningResult cleaned() {
        return sources.cleaner().get().cleaned();
    }

    private Stream<ReplicaRow> damaged(String directory) {
        return sources.snapshot().get().replicas().values().stream()
                .filter(replica -> replica.isDamaged() && replica.logDir().equals(directory));
    }

    private boolean isOffline(String directory) {
        return sources.snapshot().get().logDirs().contains(new LogDirRow(directory, false));
    }

    private void coordinators() {
        MetricGroup groups = new MetricGroup(table, "kafka.coordinator.group", "GroupMetadataManager");
        groups.gauge("NumGroups", () -> groups().groups());
        groups.gauge("NumOffsets", () -> groups().offsets());
        for (String state : List.of("PreparingRebalance", "CompletingRebalance", "Stable", "Empty", "Dead")) {
            groups.gauge("NumGroups" + state, () -> groups().inState(state));
        }
        server("group-coordinator-metrics")
                .attributes(loading(GroupCoordinatorKind.TOPIC)
                        .rate("offset-commit-count", "offset-commit-rate", count(GroupMetric.OFFSETS_COMMITTED))
                        .rate("offset-expiration-count", "offset-expiration-rate", count(GroupMetric.OFFSETS_EXPIRED))
                        .rate("offset-deletion-count", "offset-deletion-rate", count(GroupMetric.OFFSETS_DELETED))
                        .rate(
                                "group-completed-rebalance-count",
                                "group-completed-rebalance-rate",
                                count(GroupMetric.REBALANCES_COMPLETED)));
        server("transaction-coordinator-metrics").attributes(loading(TransactionCoordinatorKind.TOPIC));
        MetricGroup markers =
                new MetricGroup(table, "kafka.coordinator.transaction", "TransactionMarkerChannelManager");
        markers.gauge("UnknownDestinationQueueSize", () -> sources.markers().waiting());
        // A coordinator appends the end of a transaction itself, without a queue.
        markers.gauge("LogAppendRetryQueueSize", () -> 0);
        MetricGroup verifications = server("AddPartitionsToTxnManager");
        verifications.meter("VerificationFailureRate", () -> sources.verifier().failures());
        verifications.times(
                "VerificationTimeMs", () -> List.of(sources.verifier().times()));
        server("ReplicaManager").gauge("PartitionsWithLateTransactionsCount", this::lateTransactions);
    }

    private LongSupplier count(GroupMetric metric) {
        return () -> sources.groups().get(metric);
    }

    /** How long it took to load the coordinators that run now. */
    private Attributes loading(String topic) {
        return new Attributes(table.clock())
                .value("partition-load-time-max", () -> loadTimes(topic).max().orElse(Double.NaN))
                .value(
                        "partition-load-time-avg",
                        () -> loadTimes(topic).average().orElse(Double.NaN));
    }

    private DoubleStream loadTimes(String topic) {
        return sources.snapshot().get().coordinators().stream()
                .filter(status ->
                        status.isActive() && status.partition().topic().equals(topic))
                .map(CoordinatorStatus::lastRecovery)
                .filter(Objects::nonNull)
                .mapToDouble(Recovery::durationMs);
    }

    private GroupCounts groups() {
        return sources.snapshot().get().groups();
    }
}
