package io.moldau.broker.metrics;

import com.codahale.metrics.Gauge;
import io.moldau.broker.metrics.MetricTable.Named;
import io.moldau.broker.partition.IsrMetric;
import io.moldau.broker.partition.PartitionMetrics;
import io.moldau.broker.snapshot.ReplicaRow;
import io.moldau.protocol.api.TopicPartition;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of replicas: {@code ReplicaManager} sums them up, {@code Partition} and {@code Log} describe each of
 * them. Any thread.
 */
public final class ReplicaMetrics implements MetricTable.Details {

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

    /** Adds the metrics to a table. */
    public static void addTo(MetricTable table, PartitionMetrics metrics) {
        table.add(new ReplicaMetrics(metrics, table));
    }

    private ReplicaMetrics(PartitionMetrics metrics, MetricTable table) {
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

    @Override
    public long version() {
        return metrics.version();
    }

    @Override
    public void forEach(Consumer<Named> action) {
        for (TopicPartition id : new TreeSet<>(metrics.replicas())) {
            // One list for all names of a replica, because there are many.
            List<String> tags = List.of("topic", id.topic(), "partition", Integer.toString(id.partition()));
            for (ReplicaGauge each : GAUGES) {
                Gauge<Number> gauge = () -> valueOf(table.snapshot().replicas().get(id), each.value());
                action.accept(new Named(new MetricName(each.domain(), each.type(), each.name(), tags), gauge));
            }
        }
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
