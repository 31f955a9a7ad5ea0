package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import io.moldau.broker.inspect.snapshot.BrokerSnapshot;
import io.moldau.broker.inspect.snapshot.ReplicaRow;
import io.moldau.broker.partition.IsrMetric;
import io.moldau.broker.partition.PartitionMetrics;
import io.moldau.protocol.api.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of replicas: {@code ReplicaManager} sums them up, {@code Partition} and {@code Log} describe each of
 * them. On the metrics thread.
 */
final class ReplicaMetrics {

    private final PartitionMetrics metrics;
    private final Supplier<BrokerSnapshot> snapshot;
    private final MetricTable table;
    private final MetricGroup partitions;
    private final MetricGroup logs;

    /** The names of the metrics of each replica. */
    private final Map<TopicPartition, List<String>> replicas = new HashMap<>();

    private long version;

    /** @param snapshot may block */
    ReplicaMetrics(PartitionMetrics metrics, Supplier<BrokerSnapshot> snapshot, MetricTable table) {
        this.metrics = metrics;
        this.snapshot = snapshot;
        this.table = table;
        this.partitions = new MetricGroup(table, "kafka.cluster", "Partition");
        this.logs = new MetricGroup(table, "kafka.log", "Log");
        MetricGroup manager = new MetricGroup(table, "kafka.server", "ReplicaManager");
        manager.gauge("LeaderCount", count(ReplicaRow::isLeader));
        manager.gauge("PartitionCount", count(replica -> true));
        manager.gauge("ReassigningPartitions", count(ReplicaRow::isReassigning));
        manager.gauge("OfflineReplicaCount", count(replica -> !replica.isOnline()));
        manager.gauge("UnderReplicatedPartitions", count(ReplicaRow::isUnderReplicated));
        manager.gauge("UnderMinIsrPartitionCount", count(ReplicaRow::isUnderMinIsr));
        manager.gauge("AtMinIsrPartitionCount", count(ReplicaRow::isAtMinIsr));
        manager.gauge(
                "ProducerIdCount",
                () -> snapshot.get().replicas().values().stream()
                        .mapToInt(ReplicaRow::producers)
                        .sum());
        for (IsrMetric metric : IsrMetric.values()) {
            manager.meter(metric.metricName(), () -> metrics.isr().get(metric));
        }
    }

    private Gauge<Integer> count(Predicate<ReplicaRow> which) {
        return () ->
                (int) snapshot.get().replicas().values().stream().filter(which).count();
    }

    /** Adds the metrics of new replicas, and removes those of replicas that are gone. */
    void update() {
        long now = metrics.version();
        if (now == version) {
            return;
        }
        // Many partitions share a hash code, and the immutable sets are slow with these.
        Set<TopicPartition> current = new HashSet<>(metrics.replicas());
        Set<TopicPartition> gone = new HashSet<>(replicas.keySet());
        gone.removeAll(current);
        gone.forEach(this::remove);
        current.forEach(partition -> replicas.computeIfAbsent(partition, this::add));
        version = now;
    }

    private void remove(TopicPartition partition) {
        List<String> names = replicas.remove(partition);
        if (names != null) {
            names.forEach(table::remove);
        }
    }

    private List<String> add(TopicPartition id) {
        return List.of(
                add(partitions, id, "UnderReplicated", replica -> flag(replica.isUnderReplicated())),
                add(partitions, id, "UnderMinIsr", replica -> flag(replica.isUnderMinIsr())),
                add(partitions, id, "AtMinIsr", replica -> flag(replica.isAtMinIsr())),
                add(
                        partitions,
                        id,
                        "InSyncReplicasCount",
                        replica -> replica.isr().size()),
                add(
                        partitions,
                        id,
                        "ReplicasCount",
                        replica -> replica.replicas().size()),
                add(
                        partitions,
                        id,
                        "LastStableOffsetLag",
                        replica -> replica.highWatermark() - replica.lastStableOffset()),
                add(logs, id, "Size", ReplicaRow::sizeInBytes),
                add(logs, id, "NumLogSegments", ReplicaRow::segments),
                add(logs, id, "LogStartOffset", ReplicaRow::logStartOffset),
                add(logs, id, "LogEndOffset", ReplicaRow::endOffset));
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    private String add(
            MetricGroup group, TopicPartition id, String metric, Function<ReplicaRow, ? extends Number> value) {
        String name = group.name(metric, "topic", id.topic(), "partition", Integer.toString(id.partition()));
        Gauge<Number> gauge = () -> valueOf(snapshot.get().replicas().get(id), value);
        table.add(name, gauge);
        return name;
    }

    /** A replica that has just been removed counts as 0, until its metrics are removed as well. */
    private static Number valueOf(@Nullable ReplicaRow replica, Function<ReplicaRow, ? extends Number> value) {
        return replica == null ? 0 : value.apply(replica);
    }
}
