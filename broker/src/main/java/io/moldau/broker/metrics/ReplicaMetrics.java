package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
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
import org.jspecify.annotations.Nullable;

/**
 * The metrics of replicas: {@code ReplicaManager} sums them up, {@code Partition} and {@code Log} describe each of
 * them. On the metrics thread.
 */
public final class ReplicaMetrics {

    private record ReplicaGauge(String domain, String type, String name, Function<ReplicaRow, Number> value) {}

    private static final List<ReplicaGauge> GAUGES = List.of(
            ofPartition("UnderReplicated", replica -> flag(replica.isUnderReplicated())),
            ofPartition("UnderMinIsr", replica -> flag(replica.isUnderMinIsr())),
            ofPartition("AtMinIsr", replica -> flag(replica.isAtMinIsr())),
            ofPartition("InSyncReplicasCount", replica -> replica.isr().size()),
            ofPartition("ReplicasCount", replica -> replica.replicas().size()),
            ofPartition("LastStableOffsetLag", replica -> replica.highWatermark() - replica.lastStableOffset()),
            ofLog("Size", ReplicaRow::sizeInBytes),
            ofLog("NumLogSegments", ReplicaRow::segments),
            ofLog("LogStartOffset", ReplicaRow::logStartOffset),
            ofLog("LogEndOffset", ReplicaRow::endOffset));

    private final PartitionMetrics metrics;
    private final MetricTable table;

    /** The names of the metrics of each replica. */
    private final Map<TopicPartition, List<MetricName>> replicas = new HashMap<>();

    private long version;

    public ReplicaMetrics(PartitionMetrics metrics, MetricTable table) {
        this.metrics = metrics;
        this.table = table;
        MetricGroup manager = table.server("ReplicaManager");
        manager.gauge("LeaderCount", count(ReplicaRow::isLeader));
        manager.gauge("PartitionCount", count(replica -> true));
        manager.gauge("ReassigningPartitions", count(ReplicaRow::isReassigning));
        manager.gauge("OfflineReplicaCount", count(replica -> !replica.isOnline()));
        manager.gauge("UnderReplicatedPartitions", count(ReplicaRow::isUnderReplicated));
        manager.gauge("UnderMinIsrPartitionCount", count(ReplicaRow::isUnderMinIsr));
        manager.gauge("AtMinIsrPartitionCount", count(ReplicaRow::isAtMinIsr));
        manager.gauge(
                "ProducerIdCount",
                () -> table.snapshot().replicas().values().stream()
                        .mapToInt(ReplicaRow::producers)
                        .sum());
        for (IsrMetric metric : IsrMetric.values()) {
            manager.meter(metric.metricName(), () -> metrics.isr().get(metric));
        }
    }

    private Gauge<Integer> count(Predicate<ReplicaRow> which) {
        return () -> (int)
                table.snapshot().replicas().values().stream().filter(which).count();
    }

    /** Adds the metrics of new replicas, and removes those of replicas that are gone. */
    public void update() {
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
        List<MetricName> names = replicas.remove(partition);
        if (names != null) {
            names.forEach(table::remove);
        }
    }

    private List<MetricName> add(TopicPartition id) {
        // One list for all names of a replica, because there are many.
        List<String> tags = List.of("topic", id.topic(), "partition", Integer.toString(id.partition()));
        return GAUGES.stream()
                .map(each -> {
                    MetricName name = new MetricName(each.domain(), each.type(), each.name(), tags);
                    Gauge<Number> gauge =
                            () -> valueOf(table.snapshot().replicas().get(id), each.value());
                    table.add(name, gauge);
                    return name;
                })
                .toList();
    }

    private static ReplicaGauge ofPartition(String name, Function<ReplicaRow, Number> value) {
        return new ReplicaGauge("kafka.cluster", "Partition", name, value);
    }

    private static ReplicaGauge ofLog(String name, Function<ReplicaRow, Number> value) {
        return new ReplicaGauge("kafka.log", "Log", name, value);
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    /** A replica that has just been removed counts as 0, until its metrics are removed as well. */
    private static Number valueOf(@Nullable ReplicaRow replica, Function<ReplicaRow, ? extends Number> value) {
        return replica == null ? 0 : value.apply(replica);
    }
}
