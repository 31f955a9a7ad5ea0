package io.moldau.broker.metrics;

import io.moldau.broker.coordinator.CoordinatorStatus;
import io.moldau.broker.coordinator.Recovery;
import io.moldau.broker.coordinator.group.GroupCoordinatorKind;
import io.moldau.broker.coordinator.group.GroupCounts;
import io.moldau.broker.coordinator.group.common.GroupMetric;
import io.moldau.broker.coordinator.txn.TransactionCoordinatorKind;
import io.moldau.broker.coordinator.txn.TransactionMarkerSender;
import io.moldau.broker.coordinator.txn.TransactionVerifier;
import io.moldau.protocol.metrics.Attributes;
import io.moldau.protocol.metrics.Counters;
import java.util.List;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;

/** The metrics of each kind of coordinator. */
public record CoordinatorMetrics(MetricTable table) {

    private static final long LATE_AFTER_MS = 300_000;

    public void ofGroups(Counters<GroupMetric> counts) {
        MetricGroup groups = table.group("kafka.coordinator.group", "GroupMetadataManager");
        groups.gauge("NumGroups", () -> table.snapshot().groups().groups());
        groups.gauge("NumOffsets", () -> table.snapshot().groups().offsets());
        for (String state : List.of("PreparingRebalance", "CompletingRebalance", "Stable", "Empty", "Dead")) {
            groups.gauge("NumGroups" + state, () -> table.snapshot().groups().inState("classic", state));
        }
        MetricGroup coordinator = table.server("group-coordinator-metrics");
        count(coordinator, "group-count", GroupCounts::groups, "protocol", "classic");
        count(coordinator, "group-count", all -> all.ofType("consumer"), "protocol", "consumer");
        count(coordinator, "group-count", all -> all.ofType("share"), "protocol", "share");
        for (String state : List.of("Empty", "Assigning", "Reconciling", "Stable", "Dead")) {
            Attributes inState = new Attributes(table.clock()).value("consumer-group-count", () ->
                    (long) table.snapshot().groups().inState("consumer", state));
            if (!state.equals("Assigning") && !state.equals("Reconciling")) {
                inState.value("share-group-count", () ->
                        (long) table.snapshot().groups().inState("share", state));
            }
            coordinator.attributes(inState, "state", state);
        }

        coordinator.attributes(loading(GroupCoordinatorKind.TOPIC)
                .rate("offset-commit-count", "offset-commit-rate", () -> counts.get(GroupMetric.OFFSETS_COMMITTED))
                .rate(
                        "offset-expiration-count",
                        "offset-expiration-rate",
                        () -> counts.get(GroupMetric.OFFSETS_EXPIRED))
                .rate("offset-deletion-count", "offset-deletion-rate", () -> counts.get(GroupMetric.OFFSETS_DELETED))
                .rate(
                        "group-completed-rebalance-count",
                        "group-completed-rebalance-rate",
                        () -> counts.get(GroupMetric.REBALANCES_COMPLETED))
                .rate(
                        "consumer-group-rebalance-count",
                        "consumer-group-rebalance-rate",
                        () -> counts.get(GroupMetric.CONSUMER_REBALANCES))
                .rate(
                        "share-group-rebalance-count",
                        "share-group-rebalance-rate",
                        () -> counts.get(GroupMetric.SHARE_REBALANCES)));
    }

    private void count(MetricGroup type, String attribute, ToLongFunction<GroupCounts> count, String... tags) {
        type.attributes(
                new Attributes(table.clock())
                        .value(
                                attribute,
                                () -> count.applyAsLong(table.snapshot().groups())),
                tags);
    }

    /** Adds the metrics of transactions, whose timeout is at most {@code maxTimeoutMs}. */
    public void ofTransactions(TransactionMarkerSender sender, TransactionVerifier verifier, long maxTimeoutMs) {
        table.server("transaction-coordinator-metrics").attributes(loading(TransactionCoordinatorKind.TOPIC));
        MetricGroup markers = table.group("kafka.coordinator.transaction", "TransactionMarkerChannelManager");
        markers.gauge("UnknownDestinationQueueSize", sender::waiting);
        // A coordinator appends the end of a transaction itself, without a queue.
        markers.gauge("LogAppendRetryQueueSize", () -> 0);
        MetricGroup verifications = table.server("AddPartitionsToTxnManager");
        verifications.meter("VerificationFailureRate", verifier::failures);
        verifications.times("VerificationTimeMs", () -> List.of(verifier.times()));
        table.server("ReplicaManager")
                .gauge("PartitionsWithLateTransactionsCount", () -> lateTransactions(maxTimeoutMs));
    }

    /** How long it took to load the coordinators that run now. */
    public Attributes loading(String topic) {
        return new Attributes(table.clock())
                .value("partition-load-time-max", () -> loadTimes(topic).max().orElse(Double.NaN))
                .value(
                        "partition-load-time-avg",
                        () -> loadTimes(topic).average().orElse(Double.NaN));
    }

    private DoubleStream loadTimes(String topic) {
        return table.snapshot().coordinators().stream()
                .filter(status ->
                        status.isActive() && status.partition().topic().equals(topic))
                .map(CoordinatorStatus::lastRecovery)
                .filter(Objects::nonNull)
                .mapToDouble(Recovery::durationMs);
    }

    /** As in Kafka: partitions with a transaction that its coordinator should have aborted five minutes ago. */
    private int lateTransactions(long maxTimeoutMs) {
        long latestMs = table.clock().wallMs() - maxTimeoutMs - LATE_AFTER_MS;
        return (int) table.snapshot().replicas().values().stream()
                .filter(replica -> replica.openSinceMs() < latestMs)
                .count();
    }
}
